/**
 * Tests that a connection to another machine is refused and fails its test. The target is a multicast address, which the
 * kernel rejects for TCP (RFC 1122, section 4.2.3.10), so no packet leaves the machine even if the guard is broken.
 */
import { execFile, execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect as connectTls } from "node:tls";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { root } from "../../scripts/ci/test-files.mjs";
import { takeRefusedConnections } from "../support/network-guard/network-guard.ts";

const target = "233.252.0.1";
const attempt = `require("node:net").connect(22, "${target}").on("error", () => {})`;
const waitForError = async (socket: NodeJS.EventEmitter) => (await once(socket, "error"))[0];
// The shell stands for an engine, which starts the provider.
const throughShell = ["-c", '"$0" -e "$1"', process.execPath, attempt];

test.each<[string, () => unknown]>([
  ["a socket", () => waitForError(connect(22, target))],
  ["TLS", () => waitForError(connectTls({ host: target, port: 22 }))],
  ["a child with its own environment", () => execFileSync(process.execPath, ["-e", attempt], { env: {} })],
  ["a child of another program", () => promisify(execFile)("/bin/sh", throughShell, { env: {} })],
])("records the attempt of %s", async (_, tryToConnect) => {
  await tryToConnect();
  expect(takeRefusedConnections()).toEqual([`${target}:22`]);
});

test("refuses a name without resolving it", async () => {
  const lookup = () => expect.unreachable();
  const error = await waitForError(connect({ host: "web.example.org", port: 22, lookup }));
  expect([error.code, takeRefusedConnections()]).toEqual(["ENETUNREACH", ["web.example.org:22"]]);
});

test("allows loopback", async () => {
  const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
  await once(socket, "connect");
  expect(socket.remoteAddress).toBe("127.0.0.1");
});

test("fails a test that ignores the error", () => {
  const cwd = mkdtempSync(join(tmpdir(), "conn3x-guard-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const settings = { globals: true, setupFiles: [join(root, "test/support/setup.ts")] };
  writeFileSync(join(cwd, "vitest.config.mjs"), `export default ${JSON.stringify({ test: settings })}`);
  writeFileSync(join(cwd, "a.test.js"), `test("a", () => { ${attempt} })`);
  const { status, stderr } = spawnSync(join(root, "node_modules/.bin/vitest"), ["run"], {
    cwd,
    encoding: "utf8",
  });
  takeRefusedConnections();
  expect(stderr).toContain(`The test tried to connect to ${target}:22.`);
  expect(status).toBe(1);
});
