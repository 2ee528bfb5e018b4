import { existsSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { selfSignedCertificate } from "../../../src/platform/grpc/certificate.ts";
import { createMethod } from "../../../src/platform/grpc/protobuf.ts";
import { Test } from "../../../src/platform/grpc/testing/examples.generated.ts";
import {
  createLaunchOptions,
  type PluginLaunchOptions,
} from "../../../src/plugins/program/launch-options.ts";
import { startPlugin } from "../../../src/plugins/program/plugin-process.ts";
import { fakeProgram, isRunning, writeProgram } from "../../../src/plugins/program/testing/fake-program.ts";

vi.setConfig({ testTimeout: 60_000 });
const root = mkdtempSync(join(tmpdir(), "conn3x-plugin-"));
afterAll(() => rmSync(root, { recursive: true }));

const echo = createMethod(Test.method.echo);
const parentEnvironment = {
  PATH: process.env.PATH,
  HOME: "/home/a",
  SSH_AUTH_SOCK: "/agent",
  REGION: "north",
};

async function start(text: string, changes: Partial<PluginLaunchOptions> = {}) {
  const path = writeProgram(join(mkdtempSync(join(root, "case-")), "program"), text);
  const plugin = await startPlugin({
    ...createLaunchOptions("conn3x-resource-x", path, parentEnvironment, {
      environment: ["REGION", "UNSET"],
    }),
    ...changes,
  });
  onTestFinished(plugin.close);
  return plugin;
}

describe("starting a plug-in", () => {
  test.each([
    ["echo Welcome; echo more", /conn3x-resource-x violated the protocol: The first line .* is "Welcome"/],
    ["yes | tr -d '\\n'", /The first line .* is "y{200}"/],
    ["echo 'conn3x|2|whatever'", /uses protocol version 2, but this release of Conn3x uses version 1/],
    ["echo 'conn3x|1|2.0|unix|s'", /reports version 2.0, but the lock file requires version 1.0/],
    ["echo 'conn3x|1|1.0|unix|../s'", /listens on "..\/s"/],
    ["echo 'conn3x|1|1.0|tcp|192.0.2.1:80'", /listens on "192.0.2.1:80"/],
    ["echo 'conn3x|1|1.0|tcp|127.0.0.1:99999'", /listens on/],
    ["printf 'conn3x|1|1.0|unix|s\\r\\n'", /No gRPC server responded/],
    [
      "echo 'no module grpc' >&2; exit 3",
      /crashed: .* status 3 during startup. Check that it is built for .* Plug-in output:\n {2}no module grpc/,
    ],
  ])("fails with a specific error if the plug-in runs %s", async (script, error) => {
    await expect(start(`#!/bin/sh\n${script}\nsleep 60`, { version: "1.0" })).rejects.toThrow(error);
  });

  test("times out if the plug-in prints no handshake", async () => {
    await expect(start("#!/bin/sh\nsleep 60", { timeout: 0.05 })).rejects.toThrow(
      "0.05 s without a response during startup",
    );
  });

  test("reports a missing interpreter", async () => {
    await expect(start("#!/no/python")).rejects.toThrow(/failed to start: .* its interpreter/);
  });
});

describe("calling a plug-in", () => {
  test("transfers messages above gRPC's default limit of 4 MiB while the plug-in logs heavily", async () => {
    const plugin = await start(fakeProgram('process.stderr.write("x".repeat(1e6), () => respond(request))'));
    expect((await plugin.call(echo, { text: "é".repeat(6e6) })).text.length).toBe(6e6);
  });

  test.each([
    ['process.kill(process.pid, "SIGKILL")', /crashed: .* killed by SIGKILL during Echo/],
    ['console.log("debug")', /wrote to standard output during Echo/],
    ["respond([255, 255])", /Echo response could not be decoded/],
    ["respondRaw(Buffer.from([0, 6, 64, 0, 0, 1]))", /is 100 MiB, but the limit is 64/],
    ["respondRaw(Buffer.alloc(10))", /not a single uncompressed gRPC message/],
    ['stream.respond({ "grpc-status": 12 }, { endStream: true })', /gRPC status UNIMPLEMENTED/],
  ])("fails this call and the next if the plug-in runs %s", async (onCall, error) => {
    const plugin = await start(fakeProgram(onCall));
    await expect(plugin.call(echo, { text: "a" })).rejects.toThrow(error);
    await expect(plugin.call(echo, { text: "b" })).rejects.toThrow(error);
  });

  test("times out within 60 s if the plug-in does not respond", async () => {
    const plugin = await start(fakeProgram(""));
    vi.useFakeTimers({ toFake: ["setTimeout"] });
    const response = plugin.call(echo, { text: "a" });
    vi.advanceTimersByTime(60_000).useRealTimers();
    await expect(response).rejects.toThrow(
      "conn3x-resource-x did not respond: The plug-in was stopped after 30 s without a response during Echo",
    );
  });

  test.each([false, true])(
    "includes a stack trace with request values only if showsOutput is true (%s)",
    async (showsOutput) => {
      const plugin = await start(fakeProgram("throw new Error(request)"), { showsOutput });
      const error = await plugin.call(echo, { text: "hunter2" }).catch(String);
      expect(error).toContain("exited with status 1");
      expect(String(error).includes("hunter2")).toBe(showsOutput);
    },
  );
});

describe("connecting over TCP", () => {
  const other = selfSignedCertificate();

  test("succeeds with mutual TLS", async () => {
    const plugin = await start(
      fakeProgram("respond(request)", { tls: "{ cert, key, ca: cert, requestCert: true }" }),
    );
    expect(await plugin.call(echo, { text: "a" })).toEqual({ $typeName: "test.Note", text: "a" });
  });

  test.each([
    [
      "does not require a client certificate",
      "{ cert, key }",
      "accepts connections without a client certificate",
    ],
    [
      "presents the wrong certificate",
      JSON.stringify({ cert: other.certificatePem, key: other.privateKeyPem }),
      "No gRPC server with the TLS certificate",
    ],
  ])("rejects a server that %s", async (_, tls, error) => {
    await expect(start(fakeProgram("", { tls }))).rejects.toThrow(error);
  });
});

test("gives a plug-in only its declared variables and a private directory, and cleans up everything on close", async () => {
  const plugin = await start(
    fakeProgram(
      'respond(JSON.stringify({ env: process.env, helper: require("child_process").spawn("sleep", ["600"]).pid }))',
    ),
  );
  const { env, helper } = JSON.parse(String(await plugin.send(echo.path, Buffer.alloc(0))));
  expect(
    Object.keys(env)
      .filter((name) => !/^(CONN3X_PLUGIN|__CF)_/.test(name))
      .sort(),
  ).toEqual(["NODE_OPTIONS", "PATH", "REGION", "TMPDIR"]);
  // The tests' network guard adds itself to every environment.
  expect(env.NODE_OPTIONS).toMatch(/^--require "[^"]+refuse-connections\.cjs"$/);
  expect(statSync(env.TMPDIR).mode & 0o777).toBe(0o700);
  expect(isRunning(helper)).toBe(true);
  await plugin.close();
  expect(existsSync(env.TMPDIR)).toBe(false);
  await expect.poll(() => [plugin.pid, helper].some(isRunning), { timeout: 30_000 }).toBe(false);
});
