/** @module Tests `-keep-going` in one process and with one shard per host. The in-memory hosts log every change. */
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { loadConfiguration } from "../../../src/compiler/index.ts";
import type { Provider } from "../../../src/core/index.ts";
import { errorDiagnostic } from "../../../src/diagnostics/diagnostic.ts";
import { memoryHosts, memoryKinds } from "../../../src/engine/testing/memory-hosts.ts";
import { memoryProject, thingStep, unitHandler } from "../../../src/engine/testing/memory-project.ts";
import { createCheckActivities, getSummaryKey } from "../../../src/fleet/check/check-activities.ts";
import { CheckStore } from "../../../src/fleet/check/check-store.ts";
import { connectMemoryStorage, createMemoryData } from "../../../src/fleet/testing/memory-storage.ts";
import { runSharded, runUnsharded, type TestRunOptions } from "../../../src/fleet/testing/sharded-run.ts";
import { createSessionPool } from "../../../src/host/ssh/index.ts";
import { getStringAt } from "../../../src/values/nested-values.ts";
import { at } from "../../../src/values/path.ts";
import type { Value } from "../../../src/values/value.ts";

const machines = ["db", "w1", "w2", "w3"];

const action = 'service {\nname = "unit1"\naction = "restart"\n}\n';
const maintenance = `maintenance "drain" {\nbefore "out" {\n${action}}\nafter "in" {\n${action}}\n}\n`;

function createFleet(body: string, layout: readonly (readonly string[])[] | undefined) {
  const { directory, write } = memoryProject([]);
  const [hosts, data] = [memoryHosts(machines), createMemoryData()];
  /** The error codes of the calls that fail, by keys such as `plan w1` and `read w2`. */
  const faults = new Map<string, string>();
  function createProvider(): Provider {
    const provider = hosts.provider();
    const inject = <R>(call: string, objects: readonly Value[], response: R): R => {
      const [address] = objects.flatMap((object) => getStringAt(object, at("ssh", "address")) ?? []);
      const code = faults.get(`${call} ${address}`);
      return code ? { ...response, diagnostics: [errorDiagnostic(code, code, "")] } : response;
    };
    return {
      ...provider,
      readResource: async (one) => inject("read", [one.current], await provider.readResource(one)),
      planResource: async (one) => inject("plan", [one.config, one.prior], await provider.planResource(one)),
    };
  }
  const load = () => loadConfiguration(directory, { kinds: memoryKinds });
  async function apply(v: string, options: TestRunOptions = { keepsGoing: true }) {
    write(`variable "v" {\ndefault = "${v}"\n}
circuit "db" {\nhosts = { db = "db" }\n${thingStep("schema")}}
circuit "web" {\nhosts = { w1 = "w1", w2 = "w2", w3 = "w3" }\n${thingStep("first")}${body}\n}\n`);
    const common = { ...options, createProvider, configuration: await load() };
    const { diagnostics } = await (layout
      ? runSharded({ ...common, data, layout })
      : runUnsharded({ ...common, statePath: join(directory, "terraform.tfstate") }));
    const errors = diagnostics.filter(({ severity }) => severity === "error");
    return {
      errors: [...new Set(errors.map(({ code }) => code))].sort(),
      changed: hosts.done
        .splice(0)
        .map((line) => line.split(" ")[0])
        .sort()
        .join(" "),
    };
  }
  return { faults, apply, data, load, createProvider };
}

describe.each([
  ["one process", undefined],
  ["shards", machines.map((host) => [host])],
])("with %s", (_, layout) => {
  const errors = ["broken", "failed-hosts-excluded"];
  const once = thingStep("once", "run_once = true") + thingStep("last");
  const rollout = (limit: number) => `rollout {\nbatch = 1\nmax_failures = ${limit}\n}`;

  test.each([
    ["changes the other hosts", "", "w1", "db w2 w3"],
    ["holds back a dependent circuit", "depends_on = [circuit.db]", "db", ""],
    ["holds back the steps after a run_once step of the host", once, "w1", "db w2 w3"],
    ["runs the run_once step of another host", once, "w2", "db w1 w1 w1 w3 w3"],
    ["does not change a host without draining it", once + maintenance, "w1", "db"],
    ['obeys on_failure = "stop"', 'on_failure = "stop"', "w2", "db"],
    ["stops a rollout that exceeds max_failures", rollout(0), "w1", "db w2"],
    ["completes a rollout within max_failures", rollout(1), "w1", "db w2 w3"],
  ])("%s", async (_, body, host, changed) => {
    const { faults, apply } = createFleet(body, layout);
    expect((await apply("a")).errors).toEqual([]);
    faults.set(`plan ${host}`, "broken");
    expect(await apply("b")).toEqual({ errors, changed });
  });

  test.each(['"db"', '{ address = "db" }'])(
    "does not delegate a step to the failed host %s",
    async (target) => {
      const body = `step "member" {\nrun_on = ${target}\nthing {\nname = host.name\ncontent = "x"\n}\n}`;
      const { faults, apply } = createFleet(body, layout);
      await apply("a", { selection: { exclude: ["member"] } });
      faults.set("read db", "broken");
      expect(await apply("b")).toEqual({ errors, changed: "w1 w2 w3" });
    },
  );

  test("excludes hosts that fail in different phases, and runs their handlers later", async () => {
    const body = thingStep("config", "notify = [handler.restart]") + unitHandler("restart", 0);
    const { faults, apply } = createFleet(body, layout);
    await apply("a");
    faults.set("read w1", "broken").set("plan w2", "broken");
    expect(await apply("b", {})).toEqual({ errors: ["broken"], changed: "" });
    expect(await apply("b")).toEqual({ errors, changed: "db w3 w3 w3" });
    faults.clear();
    expect(await apply("b")).toEqual({ errors: [], changed: "w1 w1 w1 w2 w2 w2" });
  });

  test("does not destroy the dependencies of the failed host", async () => {
    const { faults, apply } = createFleet("depends_on = [circuit.db]", layout);
    await apply("a");
    faults.set("plan w1", "broken");
    expect(await apply("a", { mode: "destroy", keepsGoing: true })).toEqual({ errors, changed: "w2 w3" });
  });

  test.each([
    ["a missing local file", "", "plan w2"],
    ["an expression that fails for one host", thingStep("bad", "", '{ w1 = "x", w3 = "x" }[host.name]'), ""],
  ])("changes nothing after %s", async (_, body, call) => {
    const { faults, apply } = createFleet(body, layout);
    faults.set("plan db", "broken").set(call, "local-file-read-failed");
    const result = await apply("a");
    expect(result.errors).toContain(call ? "local-file-read-failed" : "invalid-index");
    expect(result.changed).toBe("");
  });
});

test("a scheduled check reports the other hosts of a failed host's shard", async () => {
  const { faults, apply, data, load, createProvider } = createFleet("", [machines]);
  await apply("a");
  faults.set("read w1", "host-read-failed");
  const storage = connectMemoryStorage(data);
  const run = { id: "check", workspace: "default", version: "", bundle: "", schedule: "daily" };
  await createCheckActivities({
    storage,
    project: { configuration: await load(), variables: [] },
    poolOptions: {},
    connect: () => ({ provider: createProvider(), sessions: createSessionPool(), close: async () => {} }),
    request: {
      ...{ ...run, user: "test", operation: "plan", isDriftCheck: true, mode: "refresh-only", refresh: true },
      ...{ replace: [], selection: {}, lockTimeout: 0, parallelism: 1, planTime: new Date().toISOString() },
      shards: [{ id: "default-1", zone: "default", hosts: machines }],
    },
  }).checkShard({ run, shard: "default-1", round: 0 });
  const key = getSummaryKey(new CheckStore(storage.objects, "daily"), run.id, "default-1");
  expect(JSON.parse((await storage.objects.read(key))!.text)).toMatchObject({
    circuits: [{ hosts: ["db"] }, { hosts: ["w1", "w2", "w3"] }],
    findings: [{ state: "failed", hosts: ["w1"] }],
    errors: [],
  });
});
