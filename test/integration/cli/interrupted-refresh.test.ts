/** Tests that ^C during a refresh exits without waiting for the connection timeout of an unresponsive host. */
import { spawn } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";

let program: Program;
let silent: Server;
let directory: string;
/** Called when a client connects to the unresponsive host. */
let connected = (): void => {};

beforeAll(async () => {
  program = await bundleProgram();
  silent = createServer((socket) => {
    socket.on("error", () => {}).resume();
    connected();
  });
  await new Promise<void>((resolve) => silent.listen(0, "127.0.0.1", resolve));
});

afterAll(async () => {
  await new Promise((resolve) => silent.close(resolve));
});

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-interrupted-"));
  writeFileSync(
    join(directory, "main.circuit.hcl"),
    `circuit "web" {
  hosts = { web1 = { address = "127.0.0.1", port = ${(silent.address() as AddressInfo).port} } }
  ssh {
    user            = "nobody"
    password        = "x"
    agent           = false
    connect_timeout = 600
  }
  step "config" {
    file {
      path    = "/etc/web.conf"
      content = "x"
    }
  }
}
`,
  );
  return () => rmSync(directory, { recursive: true });
});

test.each([["plan"], ["apply", "-auto-approve"]])(
  "%s exits immediately without making changes or leaving files behind",
  async (...args) => {
    const child = spawn(process.execPath, [program.file, ...args], { cwd: directory });
    let output = "";
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (output += chunk));
    connected = () => child.kill("SIGINT");
    const status = await new Promise((resolve) => child.on("close", resolve));
    expect([status, output]).toEqual([1, "\nStopping. Nothing was changed.\n"]);
    expect(readdirSync(directory)).toEqual(["main.circuit.hcl"]);
  },
  30_000,
);
