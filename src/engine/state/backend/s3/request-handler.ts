/** @module Sends the requests of the AWS SDK through Conn3x's HTTP client, which applies the proxy and the limits. */
import { Readable } from "node:stream";
import { sendHttpRequest } from "../../../../platform/http/http-client.ts";
import { HttpError } from "../../../../platform/http/http-error.ts";
import type { HttpOptions } from "../../../../platform/http/http-message.ts";
import { percentEncode } from "../../../../values/lexical-rules.ts";
import { maxStateResponseBytes } from "../../state-backend.ts";
import type { AwsConnectionSettings } from "./s3-settings.ts";

/** A signed request. The SDK has encoded its path, but not its query. */
interface SdkRequest {
  readonly method: string;
  readonly protocol: string;
  readonly hostname: string;
  readonly port?: number;
  readonly path: string;
  readonly query?: Readonly<Record<string, string | readonly string[] | null>>;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array;
}

/**
 * Creates the `requestHandler` of an SDK client. The SDK retries failed requests itself.
 *
 * @param ca the content of `custom_ca_bundle`
 * @param signal cancels all requests when it is aborted
 */
export function createRequestHandler(
  { proxy, isInsecure }: AwsConnectionSettings,
  ca: string | undefined,
  signal: AbortSignal,
) {
  const options: HttpOptions = {
    timeLimit: 10 * 60_000,
    idleTimeout: 30_000,
    maxResponseBytes: maxStateResponseBytes,
    reusesConnections: true,
    tls: { ca, skipsVerification: isInsecure },
    proxy,
    signal,
  };
  return {
    async handle(request: SdkRequest) {
      const { method, headers, body } = request;
      try {
        const response = await sendHttpRequest(
          { method, headers, url: toUrl(request), body: typeof body === "string" ? Buffer.from(body) : body },
          options,
        );
        const stream = Readable.from([response.body], { objectMode: false });
        return { response: { statusCode: response.status, headers: response.headers, body: stream } };
      } catch (error) {
        // The SDK retries an error that has this property.
        throw error instanceof HttpError && !error.isPermanent
          ? Object.assign(error, { $retryable: {} })
          : error;
      }
    },
  };
}

function toUrl({ protocol, hostname, port, path, query = {} }: SdkRequest): URL {
  const parameters = Object.entries(query).flatMap(([name, values]) =>
    [values]
      .flat()
      .map((value) =>
        value === null ? percentEncode(name) : `${percentEncode(name)}=${percentEncode(value)}`,
      ),
  );
  const search = parameters.length === 0 ? "" : `?${parameters.join("&")}`;
  return new URL(`${protocol}//${hostname}${port ? `:${port}` : ""}${path}${search}`);
}
