/**
 * @module A provider that does no work. It records the responses of the real provider and then repeats them, which shows
 * how long OpenTofu and the plugin protocol take by themselves.
 */
import { once } from "node:events";
import { connect, createServer, type ServerHttp2Stream } from "node:http2";
import { createConnection } from "node:net";
import { buffer } from "node:stream/consumers";

export interface ReplayProvider {
  /**
   * Forwards all requests to another provider while `work` runs, and records the responses.
   * @param getSocketPath returns the path of that provider's socket. It is called for each connection of the engine.
   */
  record<T>(getSocketPath: () => string, work: () => Promise<T>): Promise<T>;
  close(): Promise<void>;
}

/** Source: https://grpc.io/docs/guides/status-codes/ */
const grpcStatus = { ok: "0", unimplemented: "12" };

const contentType = { "content-type": "application/grpc" };

/** Starts to serve the provider on a Unix socket. A request that has not been recorded fails. */
export async function startReplayProvider(socketPath: string): Promise<ReplayProvider> {
  const responses = new Map<string, Buffer>();
  let getTarget: (() => string) | undefined;
  const server = createServer();
  server.on("session", (session) => {
    const target = getTarget?.();
    const upstream =
      target === undefined
        ? undefined
        : connect("http://localhost", { createConnection: () => createConnection(target) });
    // Either side may end its connection abruptly when the engine exits.
    for (const side of [session, upstream]) side?.on("error", ignore);
    session.on("close", () => upstream?.destroy());
    async function getResponse(path: string, stream: ServerHttp2Stream): Promise<Buffer | undefined> {
      // The other services are optional, and their streams never end.
      if (!path.startsWith("/tfplugin6.")) return undefined;
      const request = await buffer(stream);
      const key = path + request.toString("latin1");
      const forwarded = upstream?.request({
        ":method": "POST",
        ":path": path,
        te: "trailers",
        ...contentType,
      });
      if (forwarded !== undefined) responses.set(key, await buffer(forwarded.end(request)));
      return responses.get(key);
    }
    session.on("stream", (stream, headers) => {
      stream.on("error", ignore);
      getResponse(headers[":path"]!, stream)
        .then((response) => respond(stream, response))
        .catch(() => stream.destroy());
    });
  });
  await once(server.listen(socketPath), "listening");
  return {
    record(getSocketPath, work) {
      getTarget = getSocketPath;
      return work().finally(() => {
        getTarget = undefined;
      });
    },
    close: () => new Promise((resolve) => server.close(() => resolve())),
  };
}

function respond(stream: ServerHttp2Stream, response: Buffer | undefined): void {
  const status = response?.length ? grpcStatus.ok : grpcStatus.unimplemented;
  stream.respond(contentType, { waitForTrailers: true });
  stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": status }));
  stream.end(response);
}

const ignore = (): void => undefined;
