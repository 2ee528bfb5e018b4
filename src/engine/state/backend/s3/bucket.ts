/** @module Reads and writes whole objects in an S3 bucket, with the encryption and ACL of the backend's settings. */
import { createHash, hash } from "node:crypto";
import { setMaxListeners } from "node:events";
import type { ObjectCannedACL, PutObjectRequest } from "@aws-sdk/client-s3";
import type { DiagnosticCodeAndSummary } from "../../../../diagnostics/diagnostic.ts";
import { BackendError } from "../../state-backend.ts";
import type { AwsSession } from "./aws-session.ts";
import { describeAwsError, getErrorStatus, S3Problem } from "./s3-problem.ts";
import type { S3Settings, ServerSideEncryption } from "./s3-settings.ts";

export interface BucketObject {
  readonly body: Buffer;
  readonly etag: string | undefined;
}

export interface PutOptions {
  /** Writes the object only if it does not exist. */
  readonly ifAbsent?: boolean;
  /** Writes the object only if it has this entity tag. */
  readonly ifMatch?: string | undefined;
  readonly tags?: Readonly<Record<string, string>> | undefined;
}

/**
 * A client for one bucket. Each method retries temporary failures, and then throws a `BackendError` with the code and
 * summary of `failure`.
 */
export interface Bucket {
  /** Returns the name of an object in messages, such as `s3://bucket/key`. */
  describe(key: string): string;
  /** Returns an object, or undefined if it does not exist. A missing bucket is an error. */
  get(key: string, failure: DiagnosticCodeAndSummary): Promise<BucketObject | undefined>;
  /**
   * Writes an object, and returns false if a condition was not met. That also happens if an attempt succeeded but its
   * response was lost, so read the object to find out who wrote it.
   */
  put(
    key: string,
    body: Uint8Array,
    failure: DiagnosticCodeAndSummary,
    options?: PutOptions,
  ): Promise<boolean>;
  /** Writes an object like {@link put}, but returns its new entity tag, or undefined if a condition was not met. */
  putVersion(...parameters: Parameters<Bucket["put"]>): Promise<string | undefined>;
  /**
   * Deletes an object if it exists.
   * @param ifMatch leaves the object in place if it has another entity tag, provided that the server supports this
   */
  delete(key: string, failure: DiagnosticCodeAndSummary, ifMatch?: string): Promise<void>;
  /** Returns all keys that begin with a prefix, in ascending order. */
  list(prefix: string, failure: DiagnosticCodeAndSummary): Promise<readonly string[]>;
  /** Cancels the pending requests. The client can still be used afterwards. */
  close(): void;
}

/** Thrown if the credentials are valid but lack the permission for a request. */
export class AccessDeniedError extends BackendError {}

/** Creates the client. The first request loads the AWS SDK and obtains the credentials. */
export function createBucket(settings: S3Settings): Bucket {
  const { bucket: Bucket, encryption, connection } = settings;
  const secrets = new Set(encryption?.kind === "customer" ? [encryption.key] : []);
  let open: { readonly session: Promise<AwsSession>; readonly closing: AbortController } | undefined;
  const server =
    connection.s3Endpoint === undefined ? "" : ` at ${connection.s3Endpoint.href.replace(/\/$/, "")}`;
  const describe = (key: string): string => `s3://${Bucket}/${key}${server}`;

  function connect(): Promise<AwsSession> {
    if (open !== undefined) return open.session;
    const closing = new AbortController();
    setMaxListeners(0, closing.signal);
    const session = import("./aws-session.ts").then(({ openAwsSession }) =>
      openAwsSession(settings, secrets, closing.signal),
    );
    open = { session, closing };
    return session;
  }

  async function send<T>(
    key: string,
    { code, summary }: DiagnosticCodeAndSummary,
    request: (session: AwsSession) => Promise<T>,
  ): Promise<T> {
    try {
      return await request(await connect());
    } catch (error) {
      const Failure = (error as Error).name === "AccessDenied" ? AccessDeniedError : BackendError;
      throw new Failure(code, summary, `${describe(key)}: ${describeAwsError(error, secrets)}.`);
    }
  }

  const putVersion: Bucket["putVersion"] = (Key, body, failure, options = {}) =>
    send(Key, failure, (session) => putObject(session, settings, Key, body, options));
  return {
    describe,
    get: (Key, failure) => send(Key, failure, (session) => getObject(session, settings, Key)),
    put: async (...parameters) => (await putVersion(...parameters)) !== undefined,
    putVersion,
    delete: (Key, failure, ifMatch) =>
      send(Key, failure, (session) => deleteObject(session, settings, Key, ifMatch)),
    list: (Prefix, failure) => send(Prefix, failure, (session) => listKeys(session, settings, Prefix)),
    close() {
      open?.closing.abort();
      open = undefined;
    },
  };
}

async function getObject(
  { aws, client }: AwsSession,
  { bucket: Bucket, encryption }: S3Settings,
  Key: string,
): Promise<BucketObject | undefined> {
  try {
    const { Body, ETag } = await client.send(
      new aws.GetObjectCommand({ Bucket, Key, ...customerKey(encryption) }),
    );
    return { body: Buffer.from(await Body!.transformToByteArray()), etag: ETag };
  } catch (error) {
    // Any other 404 response may come from a wrong endpoint, and must not pass for an empty state.
    if ((error as Error).name === "NoSuchKey") return undefined;
    throw error;
  }
}

async function putObject(
  { aws, client }: AwsSession,
  { bucket: Bucket, encryption, acl, skipsChecksum }: S3Settings,
  Key: string,
  Body: Uint8Array,
  { ifAbsent, ifMatch, tags }: PutOptions,
): Promise<string | undefined> {
  const command = new aws.PutObjectCommand({
    Bucket,
    Key,
    Body,
    ContentType: "application/json",
    ACL: acl as ObjectCannedACL | undefined,
    Tagging: tags && new URLSearchParams(tags).toString(),
    IfNoneMatch: ifAbsent ? "*" : undefined,
    IfMatch: ifMatch,
    ChecksumSHA256: skipsChecksum ? undefined : hash("sha256", Body, "base64"),
    ...encryptionParameters(encryption),
  });
  try {
    return (await client.send(command)).ETag ?? "";
  } catch (error) {
    // S3 returns 409 if another conditional write of the object is in progress.
    const isUnmet =
      getErrorStatus(error) === 412 ||
      /^(?:ConditionalRequestConflict|NoSuchKey)$/.test((error as Error).name);
    if (isUnmet && (ifAbsent || ifMatch !== undefined)) return undefined;
    throw error;
  }
}

async function deleteObject(
  session: AwsSession,
  settings: S3Settings,
  Key: string,
  IfMatch: string | undefined,
): Promise<void> {
  try {
    await session.client.send(new session.aws.DeleteObjectCommand({ Bucket: settings.bucket, Key, IfMatch }));
  } catch (error) {
    const status = getErrorStatus(error);
    if ((error as Error).name === "NoSuchKey" || (IfMatch !== undefined && status === 412)) return;
    if (IfMatch === undefined || (status !== 400 && status !== 501)) throw error;
    await deleteObject(session, settings, Key, undefined);
  }
}

/** The limits that end an endless listing. A full page has 1,000 keys. */
const maxListing = { pages: 1000, keys: 1_000_000 };

async function listKeys(
  { aws, client }: AwsSession,
  { bucket: Bucket }: S3Settings,
  Prefix: string,
): Promise<readonly string[]> {
  const keys: string[] = [];
  const tokens = new Set<string | undefined>([undefined]);
  for (const ContinuationToken of tokens) {
    const page = await client.send(new aws.ListObjectsV2Command({ Bucket, Prefix, ContinuationToken }));
    keys.push(...(page.Contents ?? []).flatMap(({ Key }) => Key ?? []));
    if (!page.IsTruncated) break;
    if (tokens.has(page.NextContinuationToken))
      throw new S3Problem("the server returned an incomplete list of objects");
    if (tokens.size >= maxListing.pages || keys.length >= maxListing.keys)
      throw new S3Problem(
        'the list of objects is too long. Move other objects out of this prefix, or check "workspace_key_prefix"',
      );
    tokens.add(page.NextContinuationToken);
  }
  return keys.sort();
}

/** Returns the parameters with which an object is read and written if the customer provides the key (SSE-C). */
const customerKey = (encryption: ServerSideEncryption | undefined) =>
  encryption?.kind === "customer"
    ? {
        SSECustomerAlgorithm: "AES256",
        SSECustomerKey: encryption.key,
        SSECustomerKeyMD5: createHash("md5").update(encryption.key, "base64").digest("base64"),
      }
    : {};

function encryptionParameters(
  encryption: ServerSideEncryption | undefined,
): Omit<Partial<PutObjectRequest>, "Body"> {
  if (encryption?.kind === "s3") return { ServerSideEncryption: "AES256" };
  if (encryption?.kind === "kms") return { ServerSideEncryption: "aws:kms", SSEKMSKeyId: encryption.keyId };
  return customerKey(encryption);
}
