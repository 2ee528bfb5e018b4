/** @module Sends one HTTP request, directly or through a proxy, and reads the response. */

import { type ClientRequest, Agent as HttpAgent, request as httpRequest } from "node:http";
import { Agent as HttpsAgent, request as httpsRequest } from "node:https";
import { isIP } from "node:net";
import { unescape as percentDecode } from "node:querystring";
import { describeConnectionError, HttpError } from "./http-error.ts";
import { basicAuthorization, type HttpOptions, type HttpRequest, type HttpResponse } from "./http-message.ts";
import { bareHostName, readProxySettings, selectProxy } from "./proxy-settings.ts";
import { trustSystemAuthorities } from "./system-authorities.ts";

const defaultIdleTimeout = 60_000;

const reusingAgents = {
  http: new HttpAgent({ keepAlive: true }),
  https: new HttpsAgent({ keepAlive: true }),
};

/**
 * Sends a request without following redirects.
 *
 * @param deadline the time by which the response must be complete, in milliseconds since the epoch
 * @throws HttpError
 */
export async function exchange(
  request: HttpRequest,
  options: HttpOptions,
  deadline: number,
): Promise<HttpResponse> {
  const proxy = selectProxy(request.url, options.proxy ?? readProxySettings(process.env));
  const finished = new AbortController();
  try {
    const sent = openRequest(request, options, proxy, finished.signal);
    return await readResponse(sent, request, options, deadline, proxy, finished.signal);
  } catch (error) {
    const [first] = error instanceof AggregateError ? (error.errors as readonly unknown[]) : [];
    const { code = "" } = (first ?? error) as NodeJS.ErrnoException;
    if (code.startsWith("PROXY_")) throw error;
    const route = proxy === undefined ? "" : ` (through the proxy ${proxy.origin})`;
    throw new HttpError(`${describeConnectionError(error)}${route}`, code);
  } finally {
    finished.abort();
  }
}

/** Returns the header that carries the login of a URL, if it has one. */
const loginHeader = (name: string, { username, password }: URL): Record<string, string> =>
  username === "" && password === ""
    ? {}
    : { [name]: basicAuthorization(percentDecode(username), percentDecode(password)) };

/** Starts a request. Aborting `finished` closes the connection to a proxy that has not yet opened the tunnel. */
function openRequest(
  { method, url, headers: given, body }: HttpRequest,
  { tls = {}, idleTimeout: timeout = defaultIdleTimeout, reusesConnections }: HttpOptions,
  proxy: URL | undefined,
  finished: AbortSignal,
): ClientRequest {
  // Node treats header names as case-insensitive, so a later entry replaces an earlier one.
  const headers = {
    Host: url.host,
    ...loginHeader("Authorization", url),
    ...given,
    ...(body === undefined ? {} : { "Content-Length": String(body.length) }),
  };
  if (url.protocol === "https:" || proxy?.protocol === "https:") trustSystemAuthorities();
  const common = { method, headers, timeout, path: `${url.pathname}${url.search}` };
  if (url.protocol === "https:") {
    const direct = reusesConnections ? reusingAgents.https : false;
    return httpsRequest(url.origin, {
      ...common,
      agent: proxy === undefined ? direct : createTunnelAgent(proxy, finished),
      rejectUnauthorized: !tls.skipsVerification,
      ca: tls.ca,
      cert: tls.certificate,
      key: tls.privateKey,
      ...(tls.serverName === undefined ? {} : { servername: tls.serverName }),
    });
  }
  if (proxy === undefined)
    return httpRequest(url.origin, { ...common, agent: reusesConnections ? reusingAgents.http : false });
  // An unencrypted request needs no tunnel. The proxy receives the whole URL (RFC 9112, section 3.2.2).
  const forwarded = {
    ...common,
    agent: false,
    path: `${url.origin}${common.path}`,
    headers: { ...headers, ...loginHeader("Proxy-Authorization", proxy) },
  };
  if (proxy.protocol === "http:") return httpRequest(proxy.origin, forwarded);
  // Node would otherwise verify the proxy's certificate against the Host header.
  const proxyName = bareHostName(proxy);
  return httpsRequest(proxy.origin, { ...forwarded, servername: isIP(proxyName) === 0 ? proxyName : "" });
}

/** An agent that opens one tunnel. Node's own would leave an unfinished tunnel open after its request has been destroyed. */
function createTunnelAgent(proxy: URL, finished: AbortSignal): HttpsAgent {
  const [username, password] = [proxy.username, proxy.password].map((part) =>
    encodeURIComponent(percentDecode(part)),
  );
  const agent = new HttpsAgent({
    proxyEnv: { https_proxy: Object.assign(new URL(proxy), { username, password }).href },
  });
  const connect = agent.createConnection.bind(agent);
  agent.createConnection = (...args) => {
    const socket = connect(...args);
    finished.addEventListener("abort", () => socket?.destroy());
    return socket;
  };
  return agent;
}

function readResponse(
  sent: ClientRequest,
  { body }: HttpRequest,
  { maxResponseBytes, signal }: HttpOptions,
  deadline: number,
  proxy: URL | undefined,
  finished: AbortSignal,
): Promise<HttpResponse> {
  return new Promise((resolve, reject) => {
    const fail = (error: HttpError): void => {
      reject(error);
      sent.destroy();
    };
    // The idle timeout never fires if a server keeps sending data slowly, so enforce the deadline as well.
    // A timer can fire just before the clock reaches the deadline, so this error has a code that prevents a retry.
    const timer = setTimeout(
      () => fail(new HttpError("the server did not respond in time", "TOO_SLOW")),
      Math.max(0, deadline - Date.now()),
    );
    const cancel = () => fail(new HttpError("the request was cancelled", "ABORTED"));
    signal?.addEventListener("abort", cancel);
    finished.addEventListener("abort", () => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", cancel);
    });
    sent.on("response", (response) => {
      const { statusCode: status = 0, headers } = response;
      response.on("error", reject);
      if (proxy !== undefined && status === 407) return fail(proxyError(proxy, status));
      if (maxResponseBytes === "discard") {
        resolve({ status, headers, body: Buffer.alloc(0) });
        return sent.destroy();
      }
      const parts: Buffer[] = [];
      let length = 0;
      response.on("data", (part: Buffer) => {
        length += part.length;
        if (length <= maxResponseBytes) parts.push(part);
        else fail(new HttpError(`the response is larger than ${formatSize(maxResponseBytes)}`, "TOO_LONG"));
      });
      return response.on("end", () => resolve({ status, headers, body: Buffer.concat(parts) }));
    });
    sent.on("timeout", () => fail(new HttpError("the server did not respond in time", "ETIMEDOUT")));
    // Node's message for a failed tunnel may contain the login of the proxy.
    sent.on("error", (error: NodeJS.ErrnoException & { statusCode?: number }) =>
      reject(error.code === "ERR_PROXY_TUNNEL" ? proxyError(proxy!, error.statusCode) : error),
    );
    if (signal?.aborted) cancel();
    else sent.end(body);
  });
}

const formatSize = (bytes: number): string =>
  bytes % 2 ** 20 === 0 ? `${bytes / 2 ** 20} MiB` : `${bytes} bytes`;

function proxyError({ origin }: URL, status: number | undefined): HttpError {
  if (!status)
    return new HttpError(`the proxy ${origin} did not open a connection to the server`, "PROXY_FAILED");
  if (status >= 500)
    return new HttpError(
      `the proxy ${origin} failed to reach the server (HTTP status ${status})`,
      "PROXY_FAILED",
    );
  const advice =
    status === 407 || status === 401
      ? "Check the user name and password in the proxy's address"
      : "Allow the server in the proxy, or add it to NO_PROXY";
  return new HttpError(
    `the proxy ${origin} refused the request (HTTP status ${status}). ${advice}`,
    "PROXY_REFUSED",
  );
}
