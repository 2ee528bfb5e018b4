/** @module Kills a worker at each of its writes to the backend, lets another one continue, and checks the hosts. */
import { expect, test } from "vitest";
import { loadConfiguration } from "../../../compiler/source/load-configuration.ts";
import { type MemoryHosts, memoryHosts, memoryKinds } from "../../testing/memory-hosts.ts";
import { memoryProject, thingStep, unitHandler } from "../../testing/memory-project.ts";
import { connectMemoryStorage, createMemoryData, type MemoryData } from "../testing/memory-storage.ts";
import { runSharded, type ShardedTestRun } from "../testing/sharded-run.ts";

const hosts = ["h0", "h1", "h2", "h3"];
const layout = [
  ["h0", "h2"],
  ["h1", "h3"],
];

const action = (unit: number) => `{\nservice {\nname = "unit${unit}"\naction = "restart"\n}\n}\n`;

async function loadVersion(v: string) {
  const { directory, write } = memoryProject([]);
  write(`variable "v" {\ndefault = "${v}"\n}
circuit "web" {
hosts = { ${hosts.map((host) => `${host} = "${host}"`).join(", ")} }
rollout {\nbatch = 2\n}
maintenance "drain" {\nbefore "out" ${action(1)}after "in" ${action(2)}}
${thingStep("config", "notify = [handler.restart]")}
step "migrate" {\nrunner {\nname = "migrate"\ntriggers = { v = var.v }\n}\n}
${unitHandler("restart", 0)}}\n`);
  return loadConfiguration(directory, { kinds: memoryKinds });
}

/** Runs each stage on a worker that dies before the `n`th counted write of the whole run, and then on a second worker. */
function killAtWrite(data: MemoryData, n: number, isCounted: () => boolean) {
  const counter = { writes: 0 };
  const wrap: ShardedTestRun["wrap"] = (activities, createWorker) => ({
    ...activities,
    applyStage: (task) =>
      new Promise((resolve, reject) => {
        let isDead = false;
        const storage = connectMemoryStorage(data, () => {
          if (!isDead && !(isCounted() && counter.writes++ === n)) return undefined;
          // The delay lets the operations that the dead worker has already sent reach their hosts.
          if (!isDead) setTimeout(() => activities.applyStage(task).then(resolve, reject), 5);
          isDead = true;
          return new Promise(() => {});
        });
        createWorker(storage).applyStage(task).then(resolve, reject);
      }),
  });
  return { wrap, counter };
}

/** Returns the highest number of hosts that were between their `before` and `after` actions. */
function countDrained(done: MemoryHosts["done"]): number {
  const drained = new Set<string>();
  let most = 0;
  for (const [host, , unit] of done.map((line) => line.split(" "))) {
    if (unit === "unit1") drained.add(host!);
    if (unit === "unit2") drained.delete(host!);
    most = Math.max(most, drained.size);
  }
  return most;
}

/** @param writes the writes at which a worker may die: all of them, or the first one after each change on a host */
async function checkKills(writes: "all" | "after a change", stride: number): Promise<void> {
  const [before, after] = [await loadVersion("a"), await loadVersion("b")];
  const initial = createMemoryData();
  const fleet = memoryHosts(hosts);
  const common = { createProvider: fleet.provider, layout };
  await runSharded({ ...common, configuration: before, data: initial });
  const things = new Map([...fleet.hosts].map(([name, host]) => [name, [...host.things]]));
  const results = new Set<string>();
  for (let n = 0; ; n += stride) {
    const data = structuredClone(initial);
    for (const [name, host] of fleet.hosts)
      for (const [thing, content] of things.get(name)!) host.things.set(thing, content);
    fleet.done.length = 0;
    let changes = 0;
    const followsChange = (): boolean => {
      const earlier = changes;
      changes = fleet.done.length;
      return changes > earlier;
    };
    const { wrap, counter } = killAtWrite(data, n, () => writes === "all" || followsChange());
    const { outcome, diagnostics } = await runSharded({ ...common, configuration: after, data, wrap });
    const title = `killed at write ${n}`;
    const first = [...fleet.done];
    expect(first, title).toEqual([...new Set(first)]);
    expect(
      diagnostics.filter(({ code }) => !/^(outcome-unknown|hosts?-in-maintenance)$/.test(code)),
      title,
    ).toEqual([]);
    const unknown = new Set(outcome!.failed.map(({ address }) => address));
    for (const host of hosts) {
      const address = `conn3x_runner.web__migrate["${host}"]`;
      if (!unknown.has(address))
        expect(first.includes(`${host} run migrate`), `${title}: ${address}`).toBe(
          !outcome!.notDone.includes(address),
        );
    }
    results.add(unknown.size === 0 ? "finished" : "reported");

    expect((await runSharded({ ...common, configuration: after, data })).outcome, title).toMatchObject({
      failed: [],
      notDone: [],
    });
    expect(countDrained(fleet.done), title).toBe(2);
    for (const host of hosts) {
      const own = fleet.done.filter((line) => line.startsWith(`${host} `)).map((line) => line.slice(3));
      expect(own.lastIndexOf("service unit0"), `${title}: the handler on ${host}`).toBeGreaterThan(
        own.lastIndexOf("put config b"),
      );
      expect(own.at(-1), `${title}: the last action on ${host}`).toBe("service unit2");
      const runs = own.filter((line) => line === "run migrate").length;
      expect(
        unknown.has(`conn3x_runner.web__migrate["${host}"]`) ? [1, 2] : [1],
        `${title}: runs on ${host}`,
      ).toContain(runs);
      expect(fleet.hosts.get(host)!.things.get("config")).toBe("b");
    }
    if (counter.writes <= n) break;
  }
  expect([...results].sort()).toEqual(["finished", "reported"]);
}

test("reports incomplete results if no worker continues an interrupted stage", async () => {
  const [data, fleet] = [createMemoryData(), memoryHosts(hosts)];
  const wrap: ShardedTestRun["wrap"] = (activities, createWorker) => ({
    ...activities,
    applyStage: (task) =>
      new Promise((resolve, reject) => {
        const storage = connectMemoryStorage(data, () => {
          if (fleet.done.length === 0) return undefined;
          resolve({ isFatal: true, failedHosts: [] });
          return new Promise(() => {});
        });
        createWorker(storage).applyStage(task).then(resolve, reject);
      }),
  });
  const configuration = await loadVersion("a");
  const { diagnostics } = await runSharded({
    createProvider: fleet.provider,
    layout,
    configuration,
    data,
    wrap,
  });
  expect(diagnostics.map(({ code }) => code)).toContain("run-results-incomplete");
});

test.each(["planShard", "applyStage"] as const)(
  "does not repeat a command if a stale attempt of %s takes the lease between two attempts of a later stage",
  async (name) => {
    const [data, fleet] = [createMemoryData(), memoryHosts(hosts)];
    const stale: Partial<Record<typeof name, () => Promise<unknown>>> = {};
    const countRuns = () => fleet.done.filter((line) => line === "h0 run migrate").length;
    const wrap: ShardedTestRun["wrap"] = (activities, createWorker) => ({
      ...activities,
      planShard(task) {
        if (task.shard === "default-1") stale.planShard = () => activities.planShard(task);
        return activities.planShard(task);
      },
      async applyStage(task) {
        if (task.shard !== "default-1" || countRuns() > 0) return activities.applyStage(task);
        await new Promise((resolve) => {
          const storage = connectMemoryStorage(data, () => countRuns() > 0 && new Promise(() => resolve(0)));
          void createWorker(storage).applyStage(task).then(resolve);
        });
        if (countRuns() > 0) await stale[name]!();
        stale.applyStage = () => activities.applyStage(task);
        return activities.applyStage(task);
      },
    });
    const configuration = await loadVersion("a");
    const { outcome } = await runSharded({ createProvider: fleet.provider, layout, configuration, data, wrap });
    expect(countRuns()).toBe(1);
    expect(outcome!.failed.map(({ address }) => address)).toEqual(['conn3x_runner.web__migrate["h0"]']);
  },
);

test("keeps the results of a run if a stale attempt arrives after the shards have been released", async () => {
  const [data, fleet] = [createMemoryData(), memoryHosts(hosts)];
  const stale = new Map<string, () => Promise<unknown>>();
  const wrap: ShardedTestRun["wrap"] = (activities) => ({
    ...activities,
    applyStage(task) {
      stale.set(task.shard, () => activities.applyStage(task));
      return activities.applyStage(task);
    },
    async releaseShard(task) {
      await activities.releaseShard(task);
      await stale.get(task.shard)?.();
    },
  });
  const configuration = await loadVersion("a");
  const result = await runSharded({ createProvider: fleet.provider, layout, configuration, data, wrap });
  expect(result).toMatchObject({ diagnostics: [], outcome: { failed: [], notDone: [] } });
});

test("never repeats a change silently, loses no handler and converges", { timeout: 120_000 }, () =>
  checkKills("after a change", 3),
);

test("does so after a kill at every single write", { tags: ["exhaustive"], timeout: 1_800_000 }, () =>
  checkKills("all", 1),
);
