/**
 * @module The HTTP client for all requests that the controller sends. It honours the proxy variables and limits the
 * duration and size of a response. It does not retry, because each protocol has its own rules for that.
 */
import { HttpError } from "./http-error.ts";
import type { HttpOptions, HttpRequest, HttpResponse } from "./http-message.ts";

const maxRedirects = 5;

/**
 * Sends a request and returns the response, whatever its status. A login in the URL is sent as basic authentication,
 * unless the request has an `Authorization` header.
 *
 * @throws HttpError if no complete response arrives within the limits
 */
export async function sendHttpRequest(request: HttpRequest, options: HttpOptions): Promise<HttpResponse> {
  // Most runs send no request, and do not need to load Node's HTTP and TLS modules.
  const { exchange } = await import("./exchange.ts");
  const deadline = Date.now() + options.timeLimit;
  const withoutCertificate = {
    ...options,
    tls: { ...options.tls, certificate: undefined, privateKey: undefined },
  };
  let { url } = request;
  for (let count = 0; ; count += 1) {
    const response =
      url.origin === request.url.origin
        ? await exchange({ ...request, url }, options, deadline)
        : await exchange({ method: request.method, url }, withoutCertificate, deadline);
    const next = options.followsRedirects ? findRedirectTarget(request, url, response) : undefined;
    if (next === undefined) return response;
    if (count === maxRedirects) throw new HttpError("the server redirected too many times", "TOO_MANY");
    if (next.protocol !== "https:" && next.protocol !== url.protocol)
      throw new HttpError(
        `the server redirected to an unencrypted ${next.protocol} address`,
        "ERR_INVALID_REDIRECT",
      );
    // An absolute location lacks the login that a relative one inherits.
    if (next.origin === url.origin && next.username === "")
      Object.assign(next, { username: url.username, password: url.password });
    url = next;
  }
}

/** Returns the URL to request next, or undefined if the response is not a redirect that may be followed. */
function findRedirectTarget(
  request: HttpRequest,
  current: URL,
  { status, headers: { location } }: HttpResponse,
): URL | undefined {
  if (status < 301 || status > 308 || status === 304) return undefined;
  if (location === undefined || !URL.canParse(location, current.href)) return undefined;
  const target = new URL(location, current);
  if (request.method === "GET") return target;
  return status >= 307 && target.origin === request.url.origin ? target : undefined;
}
