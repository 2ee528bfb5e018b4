import { expect, test, vi } from "vitest";
import { loadConfiguration } from "../../compiler/source/load-configuration.ts";
import { providerSchema } from "../../core/index.ts";
import { kinds } from "../../resources/index.ts";
import { expandBeforePlanning } from "../select/configured-instances.ts";
import { memoryProject } from "../testing/memory-project.ts";
import { DiagnosticCollector } from "./diagnostic-collector.ts";
import { getHostPlacements } from "./hosts/host-zones.ts";
import { getInventory } from "./hosts/inventory.ts";
import { loadForEvaluation } from "./load-configuration.ts";
import { createFunctions } from "./names/functions.ts";
import { listInstanceKeys } from "./resources/instance-expansion.ts";
import type { RunCache } from "./run-cache.ts";

/** Returns a function that loads a circuit with the same cache each time, and a spy on `lower()`. */
async function prepareCircuit(hosts: string) {
  const { directory, write } = memoryProject([]);
  write(`circuit "web" {\nhosts = ${hosts}\nstep "x" {\nfile {\npath = "/x"\ncontent = ""\n}\n}\n}\n`);
  const configuration = await loadConfiguration(directory, { kinds });
  const planTime = new Date();
  const standard = createFunctions(directory, { planTime });
  const lower = standard.get("lower")!;
  const call = vi.fn("call" in lower ? lower.call : undefined);
  const functions = new Map(standard).set("lower", { ...lower, call });
  const runCache: RunCache = new Map();
  const load = () => {
    const problems = new DiagnosticCollector();
    const options = { configuration, schema: providerSchema, variables: [], functions, planTime, runCache };
    const loaded = loadForEvaluation(options, problems);
    return {
      errors: problems.all.map(({ code }) => code),
      keys: [...expandBeforePlanning(loaded).values()].flatMap((one) => (one ? listInstanceKeys(one) : [])),
      names: getInventory(loaded).hosts,
      endpoints: [...getHostPlacements(loaded).hosts.values()].flatMap(({ endpoints }) => endpoints),
    };
  };
  return { load, call };
}

test("evaluates the hosts only for the first shard of a run", async () => {
  const { load, call } = await prepareCircuit('{ a = lower("A.test") }');
  const expected = { errors: [], keys: ["a"], names: ["a"], endpoints: ["a.test:22"] };
  expect(load()).toEqual(expected);
  expect(call).toHaveBeenCalled();
  call.mockClear();
  expect(load()).toEqual(expected);
  expect(call).not.toHaveBeenCalled();
});

test("reports an invalid host to every shard", async () => {
  const { load } = await prepareCircuit('{ a = { address = "a.test", port = lower("X") } }');
  const { errors } = load();
  expect(errors).toHaveLength(1);
  expect(load().errors).toEqual(errors);
});
