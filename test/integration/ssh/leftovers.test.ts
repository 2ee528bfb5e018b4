import { existsSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { DemoHost } from "../../../src/host/demo/demo-host.ts";
import { startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import type { Session, SessionPool } from "../../../src/host/ssh/session.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { parseMarks } from "../../../src/host/ssh/shell/command-marker.ts";

let host: DemoHost;
const pools: SessionPool[] = [];
beforeAll(async () => {
  host = await startDemoHost();
});
afterAll(async () => {
  await Promise.all(pools.map((pool) => pool.close()));
  await host.close();
});
/** Returns a session that belongs to a new run. */
const session = (project = "one"): Session => {
  const pool = createSessionPool({ project });
  pools.push(pool);
  return pool.session(resolveLogin(host.login));
};

it.each([{}, { timeout: 20 }])("detects a command of another run until it exits (%j)", async (limit) => {
  const [one, other] = [session(), session()];
  const began = join(host.root, `began${JSON.stringify(limit).length}`);
  const script = `: >${began}; sleep 4`;
  const request = {
    script,
    work: ["other", `sleeping ${JSON.stringify(limit)}`],
    sharedWork: ["packages"],
    ...limit,
  };
  const running = one.run(request);
  await expect.poll(() => existsSync(began), { timeout: 10_000, interval: 20 }).toBe(true);
  expect(await other.findOrphanedCommand([{ script: "another", work: request.work.slice(1) }])).toBe("ours");
  expect(await session().findOrphanedCommand([{ script: "", work: ["other work"] }])).toBe(undefined);
  // Work keys are scoped to a project, but shared work such as the package manager is visible to all projects.
  expect(await session("two").findOrphanedCommand([{ script, work: request.work }])).toBe(undefined);
  expect(await session("two").findOrphanedCommand([{ script: "", sharedWork: ["packages"] }])).toBe("others");
  expect(await other.findOrphanedCommand([{ script: "", sharedWork: ["packages"] }])).toBe("ours");
  // A command that this run is still waiting for is not a leftover.
  expect(await one.findOrphanedCommand([request])).toBe(undefined);
  await running;
  expect(await other.findOrphanedCommand([request])).toBe(undefined);
});

it("ignores background processes of a finished command", async () => {
  const request = {
    script: "sleep 2 >/dev/null 2>&1 </dev/null & env | grep -c CONN3X_OPERATION",
    work: ["leaving"],
  };
  const { stdout } = await session().run(request);
  expect(stdout.toString()).toBe("0\n");
  expect(await session().findOrphanedCommand([request])).toBe(undefined);
});

it("queries a host only once if it has no operation marks", async () => {
  const asked = session();
  for (let i = 0; i < 3; i++)
    expect(await asked.findOrphanedCommand([{ script: "", work: [`${i}`] }])).toBe(undefined);
  expect(asked.counters.requests).toBe(1);
});

it("ignores environment values that are not valid operation marks", () => {
  const mark = `${"a".repeat(32)}-${"b".repeat(16)}-${"c".repeat(8)}`;
  expect(parseMarks(Buffer.from(`x\n${mark}\n${mark}0\nrm -rf /\n`))).toEqual([
    { mark, keys: ["a".repeat(32)], run: "b".repeat(16) },
  ]);
});
