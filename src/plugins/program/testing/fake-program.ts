/**
 * @module Generates fake plug-ins for tests. They are scripts with a bare HTTP/2 server, so they can violate the
 * protocol in any way.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

export function writeProgram(path: string, text: string): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { mode: 0o755 });
  return path;
}

export interface FakeOptions {
  readonly version?: string;
  /**
   * A JavaScript expression for the TLS server options, which can use Conn3x's `cert` and `key`. If it is unset, the
   * plug-in listens on a Unix socket.
   */
  readonly tls?: string;
}

/**
 * Returns the source code of a fake plug-in.
 *
 * @param onCall JavaScript that handles each call, and can use `method`, `request`, `stream`, `respond(message)` and
 *   `respondRaw(frames)`
 */
export const fakeProgram = (
  onCall: string,
  { version = "1.0.0", tls }: FakeOptions = {},
): string => `#!${process.execPath}
const http2 = require("node:http2");
const { CONN3X_PLUGIN_CERTIFICATE: cert, CONN3X_PLUGIN_KEY: key } = process.env;
const server = ${tls === undefined ? "http2.createServer()" : `http2.createSecureServer(${tls})`};
server.on("stream", (stream, headers) => {
  const chunks = [];
  const method = headers[":path"].split("/").pop();
  const respondRaw = (frames) => {
    stream.respond({ "content-type": "application/grpc" }, { waitForTrailers: true });
    stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": 0 })).end(frames);
  };
  const respond = (message) => {
    const frame = Buffer.concat([Buffer.alloc(5), Buffer.from(message)]);
    frame.writeUInt32BE(frame.length - 5, 1);
    respondRaw(frame);
  };
  stream.on("error", () => {}).on("data", (chunk) => chunks.push(chunk)).on("end", () => {
    const request = Buffer.concat(chunks).subarray(5);
    ${onCall}
  });
});
${
  tls === undefined
    ? `server.listen("s", () => console.log("conn3x|1|${version}|unix|s"));`
    : `server.listen(0, "127.0.0.1", () => console.log("conn3x|1|${version}|tcp|127.0.0.1:" + server.address().port));`
}
`;

/**
 * Checks whether a process is running. Zombies count as stopped, because a container may have no init process to reap
 * them.
 */
export function isRunning(pid: number): boolean {
  try {
    return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, "utf8"));
  } catch {
    return false;
  }
}
