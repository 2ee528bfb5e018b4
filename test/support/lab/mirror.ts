/** @module Serves the lab's apt repository over HTTP, with the latency and the bandwidth of a remote mirror. */
import { once } from "node:events";
import { createReadStream, statSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { basename, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { setTimeout as delay } from "node:timers/promises";
import type { LabHost } from "./host.ts";
import type { Lab } from "./lab.ts";

export interface MirrorOptions {
  /** The delay before each response, in milliseconds. */
  readonly latency?: number;
  /** The bandwidth of each host, which all its connections share. */
  readonly bytesPerSecond?: number;
  /** Receives the name of each requested file, and returns whether to serve it. Otherwise, the status is 404. */
  readonly admit?: (name: string) => boolean | Promise<boolean>;
}

export interface Mirror extends AsyncDisposable {
  /** A script that replaces a host's repository with the mirror. It does not update the package lists. */
  readonly enable: string;
}

/** Starts a mirror on the controller's end of the lab's bridge. Each host receives the files of its own `/srv/lab-apt`. */
export async function startMirror(
  lab: Pick<Lab, "prefix">,
  hosts: readonly LabHost[],
  { latency = 0, bytesPerSecond = Infinity, admit = () => true }: MirrorOptions,
): Promise<Mirror> {
  const busyUntil = new Map<LabHost, number>();

  async function* throttle(host: LabHost, chunks: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
    for await (const chunk of chunks) {
      // A late timer must not reduce the bandwidth, so a link may catch up by a few milliseconds.
      const start = Math.max(busyUntil.get(host) ?? 0, performance.now() - 20);
      const end = start + (1000 * chunk.length) / bytesPerSecond;
      busyUntil.set(host, end);
      await delay(Math.max(0, end - performance.now()));
      yield chunk;
    }
  }

  async function serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const host = hosts.find(({ address }) => address === request.socket.remoteAddress)!;
    const name = basename(decodeURIComponent(request.url!));
    const path = join(host.rootDirectory, "srv/lab-apt", name);
    // apt pipelines its requests, and a response receives the socket in its turn.
    const turn = response.socket ?? once(response, "socket");
    const [isAdmitted] = await Promise.all([admit(name), delay(latency), turn]);
    const size = statSync(path, { throwIfNoEntry: false })?.size;
    if (!isAdmitted || size === undefined) return void response.writeHead(404, { "Content-Length": 0 }).end();
    const offset = Number(/^bytes=(\d+)-$/.exec(request.headers.range ?? "")?.[1] ?? 0);
    const start = offset < size ? offset : 0;
    if (start > 0) response.setHeader("Content-Range", `bytes ${start}-${size - 1}/${size}`);
    response.writeHead(start > 0 ? 206 : 200, { "Content-Length": size - start });
    await pipeline(throttle(host, createReadStream(path, { start })), response);
  }

  const server = createServer((request, response) => {
    serve(request, response).catch(() => response.destroy());
  });
  server.listen(0, `${lab.prefix}.1`);
  await once(server, "listening");
  const { address, port } = server.address() as AddressInfo;
  return {
    enable: `echo 'deb [trusted=yes] http://${address}:${port}/ ./' >/etc/apt/sources.list.d/lab.list`,
    async [Symbol.asyncDispose]() {
      server.close();
      server.closeAllConnections();
      await once(server, "close");
    },
  };
}
