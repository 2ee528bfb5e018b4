/** @module Converts the errors of the AWS SDK to messages that contain a next step and no secrets. */
import { HttpError } from "../../../../platform/http/http-error.ts";

/** A failure whose message is a clause for the user. */
export class S3Problem extends Error {}

/** The properties that the SDK adds to the error for a response. */
interface ServiceError extends Error {
  readonly $metadata?: { readonly httpStatusCode?: number };
  /** Set only if the response was an error document of the service. */
  readonly $fault?: string;
  readonly $response?: { readonly headers?: Readonly<Record<string, string>> };
}

/** Returns the HTTP status of the response that caused an error of the SDK. */
export const getErrorStatus = (error: unknown): number | undefined =>
  (error as ServiceError).$metadata?.httpStatusCode;

const checkKeys = "Check the AWS credentials";

const adviceByCode: Readonly<Record<string, string>> = {
  NoSuchBucket: 'Create the bucket, or check "bucket"',
  AccessDenied:
    "Check that the credentials have the permissions that the documentation of the s3 backend lists",
  InvalidAccessKeyId: checkKeys,
  InvalidClientTokenId: checkKeys,
  InvalidToken: checkKeys,
  SignatureDoesNotMatch: checkKeys,
  ExpiredToken: "Renew the AWS credentials",
  RequestTimeTooSkewed: "Correct the clock of this machine",
  NotImplemented: 'If the server does not support checksums, set "skip_s3_checksum"',
};

/**
 * Describes a failed request as a clause.
 *
 * @param secrets the values to mask, because a server may quote the request
 */
export function describeAwsError(error: unknown, secrets: Iterable<string>): string {
  if (error instanceof S3Problem || error instanceof HttpError) return error.message;
  const { name, message, $fault, $response } = error as ServiceError;
  const quote = (text: string): string =>
    [...secrets]
      .reduce((masked, secret) => masked.replaceAll(secret, "(sensitive value)"), text)
      .replace(/\s+/g, " ")
      .slice(0, 500)
      .replace(/[. ]+$/, "");
  const status = getErrorStatus(error);
  if (status === undefined) return quote(message);
  const region = $response?.headers?.["x-amz-bucket-region"];
  if (region !== undefined && (status === 301 || name === "AuthorizationHeaderMalformed"))
    return `the bucket is in the region ${quote(region)}. Correct "region"`;
  if ($fault === undefined || name === "Unknown" || name === "NotFound")
    return `the server returned HTTP status ${status} without a valid response. Check "endpoints" and "use_path_style"`;
  const advice = Object.hasOwn(adviceByCode, name) ? `. ${adviceByCode[name]}` : "";
  return `the server returned HTTP status ${status} (${quote(`${name}: ${message}`)})${advice}`;
}
