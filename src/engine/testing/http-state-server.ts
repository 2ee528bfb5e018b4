/** @module A loopback test server that implements the protocol of OpenTofu's `http` state backend. */
import { hash } from "node:crypto";
import { createServer, type IncomingMessage, type RequestListener } from "node:http";
import { createServer as createTlsServer, type ServerOptions } from "node:https";
import type { AddressInfo } from "node:net";

export interface RecordedRequest {
  readonly method: string;
  /** The request path, including the query string. */
  readonly path: string;
  readonly headers: IncomingMessage["headers"];
  readonly body: string;
}

export interface HttpStateServer {
  /** The URL of the state: `http://127.0.0.1:PORT/state`, or its `https` equivalent. */
  readonly address: string;
  readonly requests: RecordedRequest[];
  state: string | undefined;
  /** The lock information as the client sent it, or undefined if the state is unlocked. */
  lock: string | undefined;
  /** An optional hook that overrides the response to a request. It returns undefined to use the default response. */
  respond: ((request: RecordedRequest) => StubResponse | undefined) | undefined;
  /** The settings for a `backend "http"` block that uses this server. */
  readonly settings: string;
  close(): Promise<void>;
}

export interface StubResponse {
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** Whether to close the connection instead of responding. */
  readonly closesConnection?: true;
  /** Whether to leave the connection open without ever responding. */
  readonly hangs?: true;
}

/**
 * Starts a state server on a free port.
 *
 * @param tls the keys and certificates for HTTPS. Without them, the server uses plain HTTP.
 */
export async function startHttpStateServer(tls?: ServerOptions): Promise<HttpStateServer> {
  const listener: RequestListener = async (request, response) => {
    const parts: Buffer[] = [];
    for await (const part of request) parts.push(part);
    const { method = "", url = "", headers } = request;
    const recorded = { method, path: url, headers, body: Buffer.concat(parts).toString("utf8") };
    stateServer.requests.push(recorded);
    const {
      closesConnection: breaks,
      hangs: silent,
      status = 200,
      ...stub
    } = stateServer.respond?.(recorded) ?? handleRequest(stateServer, recorded);
    if (breaks) request.socket.destroy();
    else if (!silent) response.writeHead(status, stub.headers).end(stub.body);
  };
  const server = tls === undefined ? createServer(listener) : createTlsServer(tls, listener);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = `${tls === undefined ? "http" : "https"}://127.0.0.1:${(server.address() as AddressInfo).port}/state`;
  const stateServer: HttpStateServer = {
    address,
    requests: [],
    state: undefined,
    lock: undefined,
    respond: undefined,
    settings: `address = "${address}"\nlock_address = "${address}"\nunlock_address = "${address}"`,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
  return stateServer;
}

function handleRequest(
  stateServer: HttpStateServer,
  { method, path, headers, body }: RecordedRequest,
): StubResponse {
  const sum = headers["content-md5"];
  if (body !== "" && sum !== hash("md5", body, "base64")) return { status: 400 };
  const id = new URL(path, stateServer.address).searchParams.get("ID");
  const holder =
    stateServer.lock === undefined ? undefined : (JSON.parse(stateServer.lock) as { ID: string }).ID;
  const lockedResponse = (status: number): StubResponse => ({ status, body: stateServer.lock ?? "" });
  switch (method) {
    case "GET":
      return stateServer.state === undefined ? { status: 404 } : { body: stateServer.state };
    case "POST":
      if (holder !== undefined && id !== holder) return lockedResponse(409);
      stateServer.state = body;
      return {};
    case "LOCK":
      if (stateServer.lock !== undefined) return lockedResponse(423);
      stateServer.lock = body;
      return {};
    case "UNLOCK":
      // A forced unlock has no body and releases any lock.
      if (body !== "" && holder !== (JSON.parse(body) as { ID: string }).ID) return lockedResponse(409);
      stateServer.lock = undefined;
      return {};
    default:
      return { status: 405 };
  }
}
