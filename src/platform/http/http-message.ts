/** @module The requests, responses and options of the HTTP client. */
import type { IncomingHttpHeaders } from "node:http";
import type { ProxySettings } from "./proxy-settings.ts";

export interface HttpRequest {
  readonly method: string;
  /** An `http:` or `https:` URL. */
  readonly url: URL;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly body?: Uint8Array | undefined;
}

export interface HttpResponse {
  readonly status: number;
  /** The headers, by lower-case name. */
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/** The TLS settings for the server, with certificates and keys in PEM format. They do not apply to a proxy. */
export interface TlsOptions {
  /** The authorities to trust instead of the default ones. */
  readonly ca?: string | undefined;
  readonly certificate?: string | undefined;
  readonly privateKey?: string | undefined;
  /** The name that the server's certificate must have. It defaults to the host of the URL. */
  readonly serverName?: string | undefined;
  readonly skipsVerification?: boolean | undefined;
}

export interface HttpOptions {
  /** The time limit for the whole request including redirects, in milliseconds. */
  readonly timeLimit: number;
  /** The longest time without any data, in milliseconds. It defaults to one minute. */
  readonly idleTimeout?: number | undefined;
  /** The size limit of the response body. With `"discard"`, the body is not read and the result has an empty one. */
  readonly maxResponseBytes: number | "discard";
  readonly tls?: TlsOptions | undefined;
  /**
   * Whether to follow up to five redirects, but never from HTTPS to HTTP. Another origin receives neither the headers
   * nor the client certificate. A request other than `GET` follows only 307 and 308 within its origin.
   */
  readonly followsRedirects?: boolean | undefined;
  /** The proxies to use. They default to `readProxySettings(process.env)`. */
  readonly proxy?: ProxySettings | undefined;
  /**
   * Whether to keep a direct connection open for later requests. The caller must then retry after `ECONNRESET`, because
   * the server may close an idle connection at any time. An idle connection does not keep the process alive.
   */
  readonly reusesConnections?: boolean | undefined;
  /** Cancels the request when it is aborted. */
  readonly signal?: AbortSignal | undefined;
}

/** Returns the value of an `Authorization` header for basic authentication (RFC 7617). */
export const basicAuthorization = (username: string, password: string): string =>
  `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}`;
