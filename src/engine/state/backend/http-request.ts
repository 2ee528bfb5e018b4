/**
 * @module Sends an HTTP request to a state server. Like OpenTofu, it retries after connection failures, status 429 and
 * any 5xx status except 501, and it honours `Retry-After`.
 */
import { type ClientRequest, request as httpRequest, type IncomingMessage } from "node:http";
import { request as httpsRequest } from "node:https";
import { setTimeout as delay } from "node:timers/promises";
import { describeConnectionError } from "./connection-problem.ts";
import { basicAuthHeader, type HttpConnectionOptions } from "./http-settings.ts";

export interface HttpRequest {
  /**
   * The HTTP method. Requests other than `GET` may contain the state, so they never follow redirects to another origin.
   */
  readonly method: string;
  readonly url: URL;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
}

export interface HttpResponse {
  readonly status: number;
  readonly headers: IncomingMessage["headers"];
  readonly body: Buffer;
}

/** The maximum number of redirects to follow for one request. */
const maxRedirects = 5;

/**
 * The maximum response sizes in bytes: one for downloading the state, and one for all other requests. Both are far
 * above realistic sizes.
 */
const maxStateBytes = 256 * 2 ** 20;
const maxMessageBytes = 2 ** 20;

/**
 * The longest `Retry-After` delay to wait for, in seconds. If the server requests a longer delay, the request is not
 * retried.
 */
const maxRetryAfterSeconds = 60;

/**
 * Sends a request, following redirects and retrying after temporary failures.
 *
 * @throws Error if no response arrives. Its message is a clause such as `the server refused the connection`.
 */
export async function sendRequest(
  request: HttpRequest,
  transport: HttpConnectionOptions,
): Promise<HttpResponse> {
  const deadline = Date.now() + transport.total;
  for (let failures = 0; ; failures += 1) {
    let wait = Math.min(transport.retryWait.shortest * 2 ** failures, transport.retryWait.longest);
    const isLast = () => failures >= transport.retries || Date.now() + wait >= deadline;
    try {
      const response = await sendWithRedirects(request, transport, deadline);
      if (!isRetryableStatus(response.status)) return response;
      wait = (parseRetryAfter(response) ?? wait / 1000) * 1000;
      if (isLast() || wait > maxRetryAfterSeconds * 1000) return response;
    } catch (error) {
      if (isPermanentError(error) || isLast())
        throw new Error(describeConnectionError(error), { cause: error });
    }
    await delay(wait);
  }
}

const isRetryableStatus = (status: number): boolean => status === 429 || (status >= 500 && status !== 501);

/**
 * Checks whether an error is permanent and should not be retried, such as an invalid certificate or an unknown host
 * name.
 */
const isPermanentError = (error: unknown): boolean =>
  /CERT|TLS|SSL|EPROTO|UNABLE_TO_|ALTNAME|SELF_SIGNED|ENOTFOUND|TOO_MANY|TOO_LONG|TOO_SLOW|ERR_INVALID/.test(
    String((error as NodeJS.ErrnoException).code),
  );

/**
 * Returns the delay in seconds from the `Retry-After` header (RFC 9110). Returns undefined if the header is missing or
 * contains a date instead of a number.
 */
export function parseRetryAfter({ headers }: Pick<HttpResponse, "headers">): number | undefined {
  const seconds = Number(headers["retry-after"]);
  return Number.isFinite(seconds) && seconds >= 0 ? seconds : undefined;
}

/**
 * Sends a request and follows redirects, except from HTTPS to HTTP. A request other than `GET` follows only 307 and 308
 * redirects within the same origin, so that the state is sent only to the configured server.
 */
async function sendWithRedirects(
  request: HttpRequest,
  transport: HttpConnectionOptions,
  deadline: number,
): Promise<HttpResponse> {
  let { url } = request;
  for (let count = 0; ; count += 1) {
    const response = await sendOnce(
      { ...request, url },
      withoutSecrets(transport, request.url, url),
      deadline,
    );
    const { location } = response.headers;
    const follows = response.status === 307 || response.status === 308 || request.method === "GET";
    if (response.status < 301 || response.status > 308 || response.status === 304) return response;
    if (location === undefined || !follows || !URL.canParse(location, url.href)) return response;
    const isSame = new URL(location, url).origin === request.url.origin;
    if (request.method !== "GET" && !isSame) return response;
    if (count === maxRedirects)
      throw Object.assign(new Error("the server redirected too many times"), { code: "TOO_MANY" });
    const next = new URL(location, url);
    if (url.protocol === "https:" && next.protocol !== "https:")
      throw Object.assign(new Error(`the server redirected to an unencrypted ${next.protocol} address`), {
        code: "ERR_INVALID_REDIRECT",
      });
    url = next;
  }
}

/** Removes the configured headers and the client certificate if a redirect leads to another origin. */
const withoutSecrets = (transport: HttpConnectionOptions, from: URL, to: URL): HttpConnectionOptions =>
  from.origin === to.origin
    ? transport
    : { ...transport, headers: {}, certificate: undefined, privateKey: undefined };

function sendOnce(
  { method, url, headers, body }: HttpRequest,
  transport: HttpConnectionOptions,
  deadline: number,
): Promise<HttpResponse> {
  const { timeout } = transport;
  return new Promise((resolve, reject) => {
    // The socket's idle timeout never fires if a server keeps sending data slowly, so enforce a deadline as well.
    // A timer can fire just before the clock reaches the deadline, so this error has a code that prevents a retry.
    const timer = setTimeout(
      () => fail("the server did not respond in time", "TOO_SLOW"),
      Math.max(0, deadline - Date.now()),
    );
    const options = {
      method,
      // Do not reuse connections, because an idle connection would keep the process alive.
      agent: false,
      headers: {
        ...(hasAuthorizationHeader(transport) ? {} : authHeaderFromUrl(url)),
        ...transport.headers,
        ...headers,
        ...(body === undefined ? {} : { "Content-Length": String(body.length) }),
      },
      timeout,
    } as const;
    const target = new URL(url);
    // The credentials are sent in the Authorization header instead.
    target.username = "";
    target.password = "";
    const sent: ClientRequest =
      target.protocol === "https:"
        ? httpsRequest(target, {
            ...options,
            rejectUnauthorized: !transport.skipCertVerification,
            ca: transport.ca,
            cert: transport.certificate,
            key: transport.privateKey,
          })
        : httpRequest(target, options);
    const longest = method === "GET" ? maxStateBytes : maxMessageBytes;
    const fail = (message: string, code: string): void => {
      reject(Object.assign(new Error(message), { code }));
      sent.destroy();
    };
    sent.on("response", (response) => {
      const parts: Buffer[] = [];
      let length = 0;
      response.on("data", (part: Buffer) => {
        length += part.length;
        if (length <= longest) parts.push(part);
        else fail(`the response is larger than ${longest / 2 ** 20} MiB`, "TOO_LONG");
      });
      response.on("error", reject);
      response.on("end", () =>
        resolve({ status: response.statusCode ?? 0, headers: response.headers, body: Buffer.concat(parts) }),
      );
    });
    sent.on("timeout", () => fail("timed out", "ETIMEDOUT"));
    sent.on("error", reject);
    sent.on("close", () => clearTimeout(timer));
    sent.end(body);
  });
}

const hasAuthorizationHeader = ({ headers }: HttpConnectionOptions): boolean =>
  Object.keys(headers).some((name) => /^authorization$/i.test(name));

/**
 * Returns the Authorization header for a URL of the form `https://user:password@host`. As in OpenTofu, credentials in
 * `address` are not reused for `lock_address` or `unlock_address`.
 */
const authHeaderFromUrl = ({ username, password }: URL): Readonly<Record<string, string>> =>
  username === "" ? {} : basicAuthHeader(decodeURIComponent(username), decodeURIComponent(password));
