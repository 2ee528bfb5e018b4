import { createServer } from "node:net";
import { expect, it, onTestFinished, test, vi } from "vitest";
import { startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { HostError } from "../../../src/host/ssh/host-error.ts";
import type { SshLoginSettings } from "../../../src/host/ssh/login/login.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import { startFaultProxy } from "../../../src/host/ssh/testing/fault-proxy.ts";
import { createOpensshTransport } from "../../../src/host/ssh/transport/openssh-transport.ts";
import { canRetry, retryDelay, wasRefused } from "../../../src/host/ssh/transport/retries.ts";
import { createSsh2Transport } from "../../../src/host/ssh/transport/ssh2-transport.ts";
import { settlesImmediately } from "../../support/timing.ts";

const never = new AbortController().signal;

test("retries only dropped connections, without a limit, if retries is unset", () => {
  expect(canRetry({}, "dropped", 1000)).toBe(true);
  expect(canRetry({}, "refused", 1)).toBe(false);
});

test("does not count the first attempt as a retry", () => {
  for (const failure of ["dropped", "refused"] as const) {
    expect([1, 2, 3].map((attempts) => canRetry({ retries: 2 }, failure, attempts))).toEqual([
      true,
      true,
      false,
    ]);
    expect(canRetry({ retries: 0 }, failure, 1)).toBe(false);
  }
});

test("increases the delay between attempts up to four seconds", () => {
  expect(retryDelay(1)).toBeLessThanOrEqual(250);
  expect(retryDelay(5)).toBeGreaterThanOrEqual(2400);
  expect(retryDelay(50)).toBeLessThanOrEqual(4000);
});

test("detects a refused connection through nested error causes", () => {
  const refused = Object.assign(new Error("x"), { code: "ECONNREFUSED" });
  const wrapped = new HostError("unreachable", "h", "m", "", false, { cause: refused });
  expect(wasRefused(new HostError("unreachable", "h", "n", "", false, { cause: wrapped }))).toBe(true);
  expect(wasRefused(Object.assign(new Error("no connection"), { reason: 2 }))).toBe(true);
  expect(wasRefused(Object.assign(new Error("forbidden"), { reason: 1 }))).toBe(false);
  expect(wasRefused(Object.assign(new Error("x"), { code: "ENOTFOUND" }))).toBe(false);
});

const transports = { ssh2: createSsh2Transport, openssh: createOpensshTransport };

it.each(["ssh2", "openssh"] as const)("%s: makes as many attempts as the login allows", async (name) => {
  const host = await startDemoHost();
  const connect = (port: number, more: Partial<SshLoginSettings>) =>
    transports[name]().connect(
      resolveLogin({
        ...host.login,
        port,
        hostKeyChecking: "off",
        sshConfigFile: "none",
        knownHostsFile: "/dev/null",
        hostKey: undefined,
        connectTimeout: 8,
        ...more,
      }),
      never,
    );
  const proxy = await startFaultProxy(host.port, 3);
  await expect(connect(proxy.port, { retries: 1 })).rejects.toMatchObject({ code: "unreachable" });
  expect(proxy.accepted()).toBe(2);
  const connection = await connect(proxy.port, { retries: 1 });
  expect(proxy.accepted()).toBe(4);
  await connection.end();
  await proxy.close();

  // The port is now closed. A server starts listening on it during the last set of attempts.
  const { port } = proxy;
  await expect(connect(port, {})).rejects.toMatchObject({ message: expect.not.stringContaining("times") });
  await expect(connect(port, { retries: 1 })).rejects.toMatchObject({
    message: expect.stringMatching(/refused.* \(tried 2 times\)$/),
  });
  const late = createServer((near) => near.destroy());
  setTimeout(() => late.listen(port, "127.0.0.1"), 400);
  await expect(connect(port, { retries: 3 })).rejects.toMatchObject({
    message: expect.stringMatching(name === "ssh2" ? /closed the connection 4 times/ : /4 times/),
  });
  await new Promise((done) => late.close(done));
  await host.close();
});

it("reports a lost connection after four keep-alive intervals without a response", {
  timeout: 10_000,
}, async () => {
  const host = await startDemoHost();
  const proxy = await startFaultProxy(host.port);
  const login = resolveLogin({ ...host.login, port: proxy.port, keepalive: 1 });
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  const connection = await createSsh2Transport().connect(login, never);
  proxy.freeze();
  await vi.advanceTimersByTimeAsync(3999);
  expect(await settlesImmediately(connection.ended)).toBe(false);
  await vi.advanceTimersByTimeAsync(1);
  expect(await connection.ended).toMatchObject({
    code: "lost",
    message: expect.stringContaining("no response to keep-alive messages for 4 s"),
  });
  await proxy.close();
  await host.close();
});
