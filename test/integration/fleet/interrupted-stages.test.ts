/** @module Kills a worker at each of its writes to the backend, lets another one continue, and checks the hosts. */

import { describe, expect, test } from "vitest";
import { loadConfiguration } from "../../../src/compiler/source/load-configuration.ts";
import { createLeaseLostError } from "../../../src/engine/state/backend/reservation.ts";
import { type MemoryHosts, memoryHosts, memoryKinds } from "../../../src/engine/testing/memory-hosts.ts";
import { memoryProject, thingStep, unitHandler } from "../../../src/engine/testing/memory-project.ts";
import type { FleetStorage } from "../../../src/fleet/storage/fleet-storage.ts";
import {
  connectMemoryStorage,
  createMemoryData,
  type MemoryData,
} from "../../../src/fleet/testing/memory-storage.ts";
import { runSharded, type ShardedTestRun } from "../../../src/fleet/testing/sharded-run.ts";
import { createSessionPool, type SshdChanges } from "../../../src/host/ssh/index.ts";
import { testSeed } from "../../support/seed.ts";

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

/** Starts an attempt that pauses before it takes its lease. Returns a function that lets it finish. */
function pauseBeforeLease<Result>(data: MemoryData, attempt: (storage: FleetStorage) => Promise<Result>) {
  const storage = connectMemoryStorage(data);
  let resume: () => void;
  const resumed = new Promise<void>((resolve) => (resume = resolve));
  const result = attempt({
    ...storage,
    acquireLease: (...args) => resumed.then(() => storage.acquireLease(...args)),
  });
  return () => {
    resume();
    return result;
  };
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

test("never repeats a change silently, loses no handler and converges after a kill at any write", {
  timeout: 600_000,
}, async () => {
  const [before, after] = [await loadVersion("a"), await loadVersion("b")];
  const initial = createMemoryData();
  const fleet = memoryHosts(hosts);
  const common = { createProvider: fleet.provider, layout };
  await runSharded({ ...common, configuration: before, data: initial });
  const things = new Map([...fleet.hosts].map(([name, host]) => [name, [...host.things]]));
  const results = new Set<string>();
  // Trying every write takes many minutes, so the seed selects a sample.
  const stride = 7;
  for (let n = testSeed % stride; ; n += stride) {
    const data = structuredClone(initial);
    for (const [name, host] of fleet.hosts)
      for (const [thing, content] of things.get(name)!) host.things.set(thing, content);
    fleet.done.length = 0;
    const { wrap, counter } = killAtWrite(data, n, () => true);
    const completed: string[] = [];
    const { outcome, diagnostics } = await runSharded({
      ...common,
      ...{ configuration: after, data, wrap, storesEvents: true },
      events: (event) => void (event.kind === "apply_complete" && completed.push(event.subject.address)),
    });
    const title = `killed at write ${n}`;
    const first = [...fleet.done];
    expect(first, title).toEqual([...new Set(first)]);
    expect(
      diagnostics.filter(({ code }) => !/^(outcome-unknown|hosts?-in-maintenance)$/.test(code)),
      title,
    ).toEqual([]);
    const unknown = new Set(outcome!.failed.map(({ address }) => address));
    for (const host of hosts) {
      const file = `conn3x_thing.web__config["${host}"]`;
      if (!unknown.has(file))
        expect(
          completed.filter((one) => one === file),
          `${title}: the results of ${file}`,
        ).toEqual(first.includes(`${host} put config b`) ? [file] : []);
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
});

test("runs a shared handler after the last late deletion after a kill at any write", {
  timeout: 600_000,
}, async () => {
  const load = (v: string) => {
    const { directory, write } = memoryProject([]);
    write(`circuit "web" {\nhosts = { h0 = "h0", h1 = "h1" }
step "backend" {\nnotify = [handler.refresh]
thing {\nname = "${v}"\ncontent = "x"\n}\nlifecycle {\ncreate_before_destroy = true\n}\n}
handler "refresh" {\nrun_on = "lb"\nservice {\nname = "unit0"\naction = "restart"\n}\n}\n}
circuit "balancer" {\nhosts = { lb = "lb" }\nstep "base" {\nthing {\nname = "base"\ncontent = "x"\n}\n}\n}\n`);
    return loadConfiguration(directory, { kinds: memoryKinds });
  };
  const [before, after] = [await load("old"), await load("new")];
  const stride = 3;
  for (let n = testSeed % stride; ; n += stride) {
    const [data, fleet] = [createMemoryData(), memoryHosts(["h0", "h1", "lb"])];
    const common = { createProvider: fleet.provider, layout: [["h0", "lb"], ["h1"]], data };
    await runSharded({ ...common, configuration: before });
    const { wrap, counter } = killAtWrite(data, n, () => true);
    await runSharded({ ...common, configuration: after, wrap });
    const { outcome } = await runSharded({ ...common, configuration: after });
    const title = `killed at write ${n}`;
    expect(outcome, title).toMatchObject({ failed: [], notDone: [] });
    expect(fleet.done, title).toEqual(expect.arrayContaining(["h0 drop old", "h1 drop old"]));
    expect(fleet.done.at(-1), title).toBe("lb service unit0");
    if (counter.writes <= n) break;
  }
});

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
        if (task.shard === "default-1")
          stale.planShard ??= pauseBeforeLease(data, (storage) => createWorker(storage).planShard(task));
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
    const { outcome } = await runSharded({
      createProvider: fleet.provider,
      layout,
      configuration,
      data,
      wrap,
    });
    expect(countRuns()).toBe(1);
    expect(outcome!.failed.map(({ address }) => address)).toEqual(['conn3x_runner.web__migrate["h0"]']);
  },
);

test("stores no plan of a stale attempt, whether it ends before or after its retry", async () => {
  const [data, fleet] = [createMemoryData(), memoryHosts(hosts)];
  const wrap: ShardedTestRun["wrap"] = (activities, createWorker) => ({
    ...activities,
    async planShard(task) {
      if (task.round > 0) return activities.planShard(task);
      const readRecord = () => data.objects.get(`runs/${task.run.id}/planned/${task.shard}`);
      const storage = connectMemoryStorage(data);
      const lost = AbortSignal.abort(createLeaseLostError("The process was paused."));
      const expired = createWorker({
        ...storage,
        acquireLease: async (...args) => ({ ...(await storage.acquireLease(...args)), lost }),
      });
      await expect(expired.planShard(task)).rejects.toBe(lost.reason);
      expect(readRecord()).toBeUndefined();

      const resume = pauseBeforeLease(data, (paused) => createWorker(paused).planShard(task));
      const [result, record] = [await activities.planShard(task), readRecord()];
      expect([await resume(), await activities.planShard(task)]).toEqual([result, result]);
      expect(readRecord()!.version).toBe(record!.version);
      return result;
    },
  });
  const configuration = await loadVersion("a");
  const { outcome } = await runSharded({ createProvider: fleet.provider, layout, configuration, data, wrap });
  expect(outcome).toMatchObject({ failed: [], notDone: [] });
});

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

/** Kills the first worker that writes to the backend after a line has appeared in `done`, and lets another continue. */
function killAfter(data: MemoryData, { done }: MemoryHosts, line: string) {
  return killAtWrite(data, 0, () => done.includes(line)).wrap!;
}

describe("an interrupted change that is safe to repeat", () => {
  async function prepare() {
    const [data, fleet] = [createMemoryData(), memoryHosts(hosts)];
    const createProvider = () => ({
      ...fleet.provider(),
      isRepeatable: (type: string) => type === "conn3x_thing",
    });
    const apply = async (v: string, more: Partial<ShardedTestRun> = {}) =>
      runSharded({ createProvider, layout: [hosts], data, configuration: await loadVersion(v), ...more });
    return { data, fleet, apply };
  }

  test("is finished by the next attempt, which also runs the handler", async () => {
    const { data, fleet, apply } = await prepare();
    await apply("a");
    fleet.done.length = 0;
    const { outcome } = await apply("b", { wrap: killAfter(data, fleet, "h0 put config b") });
    expect(outcome).toMatchObject({ updated: 8, failed: [], notDone: [] });
    expect(fleet.done.filter((line) => line.startsWith("h0 ")).map((line) => line.slice(3))).toEqual([
      "service unit1",
      "put config b",
      "run migrate",
      "service unit0",
      "service unit2",
    ]);
  });

  test("still counts as the creation of its object, which a destroy deletes", async () => {
    const { data, fleet, apply } = await prepare();
    const { outcome } = await apply("a", { wrap: killAfter(data, fleet, "h0 put config a") });
    expect(outcome).toMatchObject({ failed: [], notDone: [] });
    await apply("a", { mode: "destroy" });
    expect(fleet.done).toContain("h0 drop config");
  });

  test("is reported as unknown if the run is cancelled before the next attempt", async () => {
    const { data, fleet, apply } = await prepare();
    const cancellation = new AbortController();
    const wrap: ShardedTestRun["wrap"] = (activities, createWorker) => {
      const applyStage: typeof activities.applyStage = async (task) => {
        cancellation.abort();
        await new Promise((resolve) => setTimeout(resolve));
        return activities.applyStage(task);
      };
      return killAfter(data, fleet, "h0 put config a")({ ...activities, applyStage }, createWorker);
    };
    const { outcome } = await apply("a", { wrap, signal: cancellation.signal });
    expect(outcome!.failed.map(({ address }) => address)).toContain('conn3x_thing.web__config["h0"]');
  });
});

test("follows a new SSH port if the worker is killed after the step, but before the end of the stage", async () => {
  const [data, fleet] = [createMemoryData(), memoryHosts(hosts)];
  const moved: SshdChanges = new Map([["h0", { port: 2222 }]]);
  const hasMoved = () => fleet.done.includes("h0 put config a");
  const restored: SshdChanges[] = [];
  const createSessions = () => {
    const [isEarlier, known] = [!hasMoved(), new Map()];
    if (!isEarlier) restored.push(known);
    return {
      ...createSessionPool(),
      listSshdChanges: () => (isEarlier && hasMoved() ? moved : new Map()),
      restoreSshdChanges: (changes: SshdChanges) =>
        changes.forEach((one, route) => void known.set(route, one)),
    };
  };
  const isJournaled = () => [...data.segments.values()].some((text) => text.includes("ended"));
  const { wrap } = killAtWrite(data, 0, () => hasMoved() && isJournaled());
  const configuration = await loadVersion("a");
  await runSharded({
    createProvider: fleet.provider,
    createSessions,
    layout: [hosts],
    configuration,
    data,
    wrap,
  });
  expect(restored.length).toBeGreaterThan(1);
  expect(restored).toEqual(restored.map(() => moved));
});
