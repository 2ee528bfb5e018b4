/**
 * Counts round trips to a host. A plan without changes needs one, regardless of the number of steps. An apply needs two
 * per step: one to read the object, and one to change and verify it.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { loadConfiguration } from "../../../src/compiler/source/load-configuration.ts";
import { createProvider } from "../../../src/core/create-provider.ts";
import { startRun } from "../../../src/engine/embedded/run.ts";
import { type DemoHost, startDemoHost } from "../../../src/host/demo/demo-host.ts";
import type { SshLoginSettings } from "../../../src/host/ssh/login/login.ts";
import type { Session } from "../../../src/host/ssh/session.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { kinds } from "../../../src/resources/index.ts";

let host: DemoHost;
let directory: string;
beforeEach(async () => {
  host = await startDemoHost();
  directory = mkdtempSync(join(tmpdir(), "conn3x-trips-"));
  writeFileSync(join(directory, "key"), host.privateKey, { mode: 0o600 });
});
afterEach(async () => {
  await host.close();
  rmSync(directory, { recursive: true, force: true });
});

const bodies = [
  (path: string) => `directory {\n path = "${path}"\n }`,
  (path: string) => `line {\n path = "${path}"\n line = "x"\n create = true\n }`,
  (path: string) => `file {\n path = "${path}"\n content = "x"\n }`,
];

const circuit = (count: number): string => {
  const login = `{ address = "127.0.0.1", port = ${host.port}, user = "${host.user}", private_key_file = "${directory}/key" }`;
  const steps = Array.from(
    { length: count },
    (_, i) => `step "s${i}" {\n ${bodies[i % bodies.length]!(`${host.root}/s${i}`)}\n}\n`,
  );
  return `circuit "a" {\n hosts = { a = ${login} }\n ssh {\n agent = false\n host_key_checking = "off"\n }\n${steps.join("")}}\n`;
};

/** Runs a plan, followed by an apply if requested, and returns the counters of the host's session. */
async function countRoundTrips(shouldApply: boolean): Promise<Session["counters"]> {
  const pool = createSessionPool();
  const seen = new Set<Session>();
  const session = (login: SshLoginSettings): Session => {
    const found = pool.session(login);
    seen.add(found);
    return found;
  };
  const run = await startRun({
    configuration: await loadConfiguration(directory, { kinds }),
    provider: createProvider({ sessions: { ...pool, session } }),
    variables: [],
    statePath: join(directory, "terraform.tfstate"),
    mode: "normal",
    refresh: true,
    lockTimeout: 0,
    parallelism: 64,
    events: () => undefined,
  });
  expect(run.diagnostics).toEqual([]);
  const action = shouldApply ? "create" : "none";
  expect(new Set(run.plan!.changes.map(({ decision }) => decision.action))).toEqual(new Set([action]));
  if (shouldApply) expect((await run.apply()).failed).toEqual([]);
  await run.close();
  await pool.close();
  const [one, ...others] = [...seen];
  expect(others).toEqual([]);
  return one!.counters;
}

test("a plan without changes takes one round trip, with at most one query per kind plus one to identify the host", async () => {
  writeFileSync(join(directory, "main.circuit.hcl"), circuit(12));
  await countRoundTrips(true);
  // Files and directories share one query.
  expect(await countRoundTrips(false)).toMatchObject({ flushes: 1, requests: bodies.length });
});

test.each([
  ["directory", (path: string) => `directory {\n path = "${path}/in/new"\n }`],
  ["line", (path: string) => `line {\n path = "${path}"\n line = "x"\n create = true\n }`],
  ["file", (path: string) => `file {\n path = "${path}/in/new"\n content = "x"\n }`],
  ["link", (path: string) => `link {\n path = "${path}/in/new"\n target = "/"\n }`],
])("a step that creates a %s and its parent directories takes two round trips", async (_, body) => {
  // `retries` keeps the step out of step batches.
  const step = (name: string) => `step "${name}" {\n retries {}\n ${body(`${host.root}/${name}`)}\n}\n`;
  const applied = async (...names: string[]) => {
    rmSync(join(directory, "terraform.tfstate"), { force: true });
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      circuit(0).replace(/}\n$/, `${names.map(step).join("")}}\n`),
    );
    return countRoundTrips(true);
  };
  const [two, four] = [await applied("a", "b"), await applied("c", "d", "e", "f")];
  expect(four.flushes - two.flushes).toBe(4);
  expect(four.channels).toBe(two.channels);
});
