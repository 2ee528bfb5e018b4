/** Tests misbehaving SSH agents. The login must continue without the agent and must not hang. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type DemoHost, startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { script } from "../../../src/host/shell/script.ts";
import { HostError } from "../../../src/host/ssh/host-error.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";

let host: DemoHost;
const directory = mkdtempSync(join(tmpdir(), "conn3x-agents-"));
beforeAll(async () => {
  host = await startDemoHost();
});
afterAll(async () => {
  await host.close();
  rmSync(directory, { recursive: true });
});

const flood = (socket: Socket, start: Buffer): void => {
  const block = Buffer.alloc(64 * 1024);
  const more = (): void => {
    while (!socket.destroyed && socket.write(block));
  };
  socket.write(start);
  socket.on("drain", more);
  more();
};

const agents: Readonly<Record<string, (socket: Socket) => void>> = {
  "never responds": () => {},
  "closes the connection immediately": (socket) => socket.end(),
  "sends an endless response": (socket) => flood(socket, Buffer.from("ffffffff0c", "hex")),
  "sends an endless list of keys": (socket) => flood(socket, Buffer.from("fffffff00cffffffff", "hex")),
  "sends the wrong message type": (socket) => socket.write(Buffer.from("0000000501deadbeef", "hex")),
  "sends a malformed response": (socket) => socket.write(Buffer.from("0000000a0cffffffff00000000ff", "hex")),
};

test.concurrent.each(Object.keys(agents))("ignores an agent that %s", async (name) => {
  const path = join(directory, `${Object.keys(agents).indexOf(name)}`);
  const server = createServer((socket) => {
    socket.on("error", () => {});
    socket.once("data", () => agents[name]!(socket));
  });
  await new Promise<void>((resolve) => server.listen(path, resolve));
  const config = join(directory, `config-${Object.keys(agents).indexOf(name)}`);
  writeFileSync(config, `IdentityAgent ${path}\n`);
  const { privateKey, ...login } = host.login;
  const pool = createSessionPool();
  const ask = (more: object): Promise<unknown> =>
    pool
      .session(resolveLogin({ ...login, agent: true, sshConfigFile: config, ...more }))
      .query(script`echo in`)
      .catch((error: unknown) => error);
  // The login succeeds if it has its own key, and is refused otherwise.
  expect(await ask({ privateKey })).toMatchObject({ status: 0 });
  expect(await ask({})).toBeInstanceOf(HostError);
  await pool.close();
  server.close();
});
