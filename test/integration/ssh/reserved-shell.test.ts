import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type DemoHost, startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { raw } from "../../../src/host/shell/script.ts";
import { PipelineAbortedError } from "../../../src/host/ssh/host-error.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import type { RunCommandRequest, Session, SessionPool } from "../../../src/host/ssh/session.ts";
import { createSessionPool, type SessionPoolOptions } from "../../../src/host/ssh/session-pool.ts";

let host: DemoHost;
const pools: SessionPool[] = [];
beforeAll(async () => {
  host = await startDemoHost();
});
afterAll(async () => {
  await Promise.all(pools.map((pool) => pool.close()));
  await host.close();
});

async function connect(options: SessionPoolOptions = {}): Promise<Session> {
  pools.push(createSessionPool({ project: "one", ...options }));
  const session = pools.at(-1)!.session(resolveLogin(host.login));
  await session.query(raw(":"));
  return session;
}

async function reserve(session: Session) {
  const pipeline = (await session.reserveShell!())!;
  return {
    run: (script: string, more?: Partial<RunCommandRequest>) =>
      session.run({ script, isBuiltIn: true, link: pipeline(), sharedWork: ["packages"], ...more }),
    query: (script: string) => session.query(raw(script), {}, undefined, pipeline),
  };
}

/** Returns a script that waits until `open` is called. */
function createGate(name: string) {
  const path = join(host.root, name);
  return {
    script: `: >${path}.reached; until [ -e ${path} ]; do sleep 0.02; done`,
    reached: () => expect.poll(() => existsSync(`${path}.reached`), { timeout: 10_000 }).toBe(true),
    open: () => writeFileSync(path, ""),
  };
}

it("sends scripts and a query in one write, and keeps using the same channel", async () => {
  const session = await connect();
  const { run, query } = await reserve(session);
  const file = join(host.root, "order");
  const results = await Promise.all([
    run(`sleep 0.1; echo "it's" >>${file}; echo warning >&2`),
    run(`cat; echo second >>${file}`, { timeout: 20 }),
    query(`cat ${file}`),
  ]);
  expect(results.map(({ status, stdout, stderr }) => `${status}|${stdout}|${stderr}`)).toEqual([
    "0||warning\n",
    "0||",
    "0|it's\nsecond\n|",
  ]);
  await session.query(raw(":"));
  expect(session.counters).toMatchObject({ flushes: 3, channels: 1 });
});

it("skips the scripts after a failure", async () => {
  const { run } = await reserve(await connect());
  const file = join(host.root, "skipped");
  expect(await Promise.allSettled([run("exit 3"), run(`: >${file}`)])).toMatchObject([
    { value: { status: 3 } },
    { reason: expect.any(PipelineAbortedError) },
  ]);
  expect(existsSync(file)).toBe(false);
});

it("does not delay other requests, or count the script's time as reading time", async () => {
  const session = await connect({ reading: 1 });
  const { run, query } = await reserve(session);
  const gate = createGate("busy");
  const pending = Promise.all([run(`sleep 1.1; ${gate.script}`), query("echo after")]);
  await gate.reached();
  expect(String((await session.query(raw("echo meanwhile"))).stdout)).toBe("meanwhile\n");
  gate.open();
  expect(String((await pending)[1].stdout)).toBe("after\n");
  await session.query(raw(":"));
  expect(session.counters.channels).toBe(2);
});

it("is refused while a request is pending, and to steps that start together", async () => {
  const session = await connect();
  const gate = createGate("pending");
  const pending = session.mutate(raw(gate.script));
  expect(await session.reserveShell!()).toBeUndefined();
  gate.open();
  await pending;
  expect(await Promise.all([session.reserveShell!(), session.reserveShell!()])).toEqual([
    undefined,
    undefined,
  ]);
  expect(await session.reserveShell!()).toBeDefined();
});

it("stops a script at its timeout, and keeps the shell", async () => {
  const session = await connect();
  const { run } = await reserve(session);
  await expect(run("sleep 60", { timeout: 1 })).rejects.toThrow("took longer than 1 s and was stopped");
  await session.query(raw(":"));
  expect(session.counters.channels).toBe(1);
});

it.each([0, 20])("reports progress, and lets other runs find the script (timeout %i)", async (timeout) => {
  const [session, other] = [await connect(), await connect()];
  const { run } = await reserve(session);
  const gate = createGate(`found${timeout}`);
  let output = "";
  const running = run(`echo unpacking; ${gate.script}`, {
    timeout,
    onOutput(readTail) {
      output = String(readTail(100));
    },
  });
  await expect.poll(() => output, { timeout: 10_000 }).toBe("unpacking\n");
  expect(await other.findOrphanedCommand([{ script: "", sharedWork: ["packages"] }])).toBe("ours");
  gate.open();
  await running;
});

it("fails a running script when the session is closed", async () => {
  const { run } = await reserve(await connect());
  const gate = createGate("closed");
  const failure = run(gate.script).catch((error: unknown) => error);
  await gate.reached();
  await pools.at(-1)!.close();
  gate.open();
  expect(await failure).toMatchObject({ code: "closed", started: true });
});
