/** Tests the order of journal writes, host changes and reports if the journal is stored in the backend. */
import { dirname } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { Event } from "../event.ts";
import { summarizeActions, type TestEngine, testEngine } from "../testing/engine.ts";
import {
  createMemoryStateServer,
  createOutageError,
  type MemoryStateServer,
} from "../testing/memory-state-server.ts";

const before = process.cwd();
let engine: TestEngine;
let server: MemoryStateServer;
beforeEach(() => {
  engine = testEngine();
  server = createMemoryStateServer();
  process.chdir(dirname(engine.statePath));
});
afterEach(() => {
  process.chdir(before);
  engine.remove();
});

const steps = `
resource "test_file" "first" {
  path    = "/first"
  content = "one"
}
resource "test_file" "second" {
  path       = "/second"
  content    = "two"
  depends_on = [test_file.first]
}
`;

/** Lists the entries that the server has, such as `begin first`. */
const listEntries = (): readonly string[] =>
  [...[...server.segments.values()].join("").matchAll(/^\{"(begin|put)":.*?"name":"(\w+)"/gm)].map(
    ([, kind, name]) => `${kind} ${name}`,
  );

const listResults = (): readonly string[] =>
  engine.events.flatMap((event) =>
    event.kind === "diagnostic" || event.kind === "apply_start"
      ? []
      : `${event.kind} ${event.subject.address}`,
  );

test("stores an intent before the host changes, and a result before it is reported", async () => {
  server.onRequest = () => delay(5);
  const seen: Record<string, readonly string[]> = {};
  engine.hosts.beforeApply = (target) => {
    seen[`change ${target.slice(target.lastIndexOf("/") + 1)}`] = listEntries();
    return undefined;
  };
  const events = (event: Event): void => {
    if (event.kind === "apply_complete") seen[`report ${event.subject.address}`] = listEntries();
  };
  await engine.apply(steps, { statePath: server.connect(), events });
  expect(seen).toEqual({
    "change first": ["begin first"],
    "report test_file.first": expect.arrayContaining(["put first"]),
    "change second": ["begin first", "put first", "begin second"],
    "report test_file.second": expect.arrayContaining(["put second"]),
  });
});

test("starts no change and reports no completion after the backend has failed", async () => {
  engine.hosts.beforeApply = () => {
    server.onRequest = () => Promise.reject(createOutageError());
    return undefined;
  };
  const { diagnostics } = await engine.apply(steps, { statePath: server.connect() });
  expect(engine.hosts.files.size).toBe(1);
  expect(listResults().filter((result) => result.startsWith("apply_complete"))).toEqual([]);
  expect(diagnostics.at(-1)).toMatchObject({
    code: "changes-not-in-backend",
    detail: expect.stringContaining("\n    test_file.first\n"),
  });
  server.onRequest = () => undefined;
  expect(summarizeActions(await engine.plan(steps, { statePath: server.connect() }))).toEqual({
    "test_file.first": "none",
    "test_file.second": "create create",
  });
});

test("reports a completion late if only the final save succeeds", async () => {
  let writes = 0;
  server.onRequest = (request) =>
    request === "write segment" && ++writes === 2 && Promise.reject(createOutageError());
  await engine.apply(steps, { statePath: server.connect() });
  expect(listResults()).toEqual(["apply_errored test_file.second", "apply_complete test_file.first"]);
});

test("deletes no further object after the backend has failed", async () => {
  await engine.apply(steps, { statePath: server.connect() });
  server.onRequest = (request) => request === "write segment" && Promise.reject(createOutageError());
  await engine.apply(steps, { statePath: server.connect(), mode: "destroy" });
  expect(engine.hosts.files.size).toBe(1);
});

test("needs fewer than 100 writes for 1,000 instances that finish at different times", async () => {
  let writes = 0;
  let started = 0;
  server.onRequest = (request) => request === "write segment" && writes++;
  engine.hosts.beforeApply = () => delay((started++ * 7) % 20);
  const fleet = 'resource "test_file" "all" {\ncount = 1000\npath = "/${count.index}"\ncontent = "x"\n}';
  await engine.apply(fleet, { statePath: server.connect(), parallelism: 64 });
  expect(engine.hosts.files.size).toBe(1000);
  expect(writes).toBeLessThan(100);
});
