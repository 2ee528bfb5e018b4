import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { DemoHost } from "../../../src/host/demo/demo-host.ts";
import { startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { script } from "../../../src/host/shell/script.ts";
import type { HostError } from "../../../src/host/ssh/host-error.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import type { CommandResult } from "../../../src/host/ssh/session.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import type { FaultProxy } from "../../../src/host/ssh/testing/fault-proxy.ts";
import { startFaultProxy } from "../../../src/host/ssh/testing/fault-proxy.ts";

let host: DemoHost;
beforeAll(async () => {
  host = await startDemoHost();
});
afterAll(() => host.close());

describe("a lost connection", () => {
  let proxy: FaultProxy;
  beforeAll(async () => {
    proxy = await startFaultProxy(host.port);
  });
  afterAll(() => proxy.close());

  const outcome = (answer: Promise<CommandResult>): Promise<CommandResult | HostError> =>
    answer.catch((error: HostError) => error);

  it("fails pending requests, and the next query reconnects", async () => {
    const own = createSessionPool();
    const session = own.session(resolveLogin({ ...host.login, port: proxy.port }));
    await session.query(script`true`);
    const waiting = [outcome(session.query(script`sleep 2`)), outcome(session.run({ script: "sleep 2" }))];
    await new Promise((later) => setTimeout(later, 300));
    proxy.cut();
    for (const error of await Promise.all(waiting)) {
      expect(error).toMatchObject({ code: "lost", started: true, hostDown: true });
    }
    expect((await session.query(script`echo again`)).stdout.toString()).toBe("again\n");
    await own.close();
  });

  it("is detected by keep-alive messages if the host is frozen", async () => {
    const own = createSessionPool();
    const session = own.session(resolveLogin({ ...host.login, port: proxy.port, keepalive: 0.2 }));
    await session.query(script`true`);
    proxy.freeze();
    const error = await outcome(session.query(script`true`));
    expect(error).toMatchObject({ code: "lost", message: expect.stringContaining("keep-alive") });
    proxy.thaw();
    await own.close();
  });

  it("does not delay closing the pool if the host is frozen", async () => {
    const own = createSessionPool();
    const session = own.session(resolveLogin({ ...host.login, port: proxy.port }));
    await session.query(script`true`);
    const running = outcome(session.run({ script: "sleep 3" }));
    await new Promise((later) => setTimeout(later, 200));
    proxy.freeze();
    const waiting = outcome(session.query(script`true`));
    await new Promise((later) => setTimeout(later, 20));
    await own.close();
    expect(await waiting).toMatchObject({ code: "closed", started: true });
    expect(await running).toMatchObject({ code: "closed", started: true });
    expect(await outcome(session.query(script`true`))).toMatchObject({ code: "closed", started: false });
    proxy.thaw();
  });

  it("fails only the running query if the shell is killed, and retries the queued one", async () => {
    const own = createSessionPool();
    const session = own.session(resolveLogin(host.login));
    const [killed, next] = await Promise.all([
      outcome(session.query(script`kill -9 $$`)),
      outcome(session.query(script`echo next`)),
    ]);
    expect(killed).toMatchObject({ code: "lost", started: true });
    expect(next).toMatchObject({ status: 0, stdout: Buffer.from("next\n") });
    await own.close();
  });
});
