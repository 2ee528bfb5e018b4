/** @module Starts a real Temporal server on the loopback interface. */
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";

export interface TemporalServer {
  /** The frontend as `HOST:PORT`. Its namespace is `default`. */
  readonly address: string;
  /** Runs Temporal's own CLI against the server, and returns its standard output. */
  run(...args: string[]): Promise<string>;
  /** Kills the server, and starts it again with the same address and database after `downtimeMs`. */
  restart(downtimeMs?: number): Promise<void>;
  close(): Promise<void>;
}

/** @param program the result of `findTestProgram("temporal")` */
export async function startTemporal(program: string): Promise<TemporalServer> {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-temporal-"));
  const env = { HOME: directory, TEMPORAL_VERSION_CHECK_DISABLED: "true" };
  const port = await findFreePort();
  const address = `127.0.0.1:${port}`;
  let server: ChildProcess;
  const start = async (): Promise<void> => {
    const options = [
      "--headless",
      "--ip=127.0.0.1",
      `--port=${port}`,
      `--db-filename=${join(directory, "db")}`,
    ];
    server = spawn(program, ["server", "start-dev", ...options, "--log-level=never"], { env });
    let output = "";
    await new Promise<void>((resolve, reject) => {
      for (const stream of [server.stdout!, server.stderr!])
        stream.on("data", (chunk) => {
          output += chunk;
          if (output.includes("Server:")) resolve();
        });
      server.on("error", reject).on("exit", () => reject(new Error(output)));
    });
  };
  const stop = async (): Promise<void> => {
    if (server.kill("SIGKILL")) await once(server, "exit");
  };
  await start();
  return {
    address,
    run: async (...args) =>
      (await promisify(execFile)(program, [...args, `--address=${address}`], { env, maxBuffer: 1e8 })).stdout,
    restart: (downtimeMs = 0) =>
      stop()
        .then(() => delay(downtimeMs))
        .then(start),
    close: () => stop().then(() => rmSync(directory, { recursive: true, force: true })),
  };
}

async function findFreePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}

/** Returns the text of a history from `temporal workflow show --output json`, followed by its decoded payloads. */
export const decodeHistory = (json: string): string =>
  [
    json,
    ...[...json.matchAll(/"data":\s*"([^"]*)"/g)].map(([, data]) => Buffer.from(data!, "base64").toString()),
  ].join("\n");
