/** Kills each command that writes to several shards before every one of its writes, and then repeats it. */

import { describe, expect, test } from "vitest";
import { formatState } from "../../../src/engine/index.ts";
import { editState } from "../../../src/engine/state/edit.ts";
import { prepareMoves, prepareRemoval } from "../../../src/engine/state/instance-edits.ts";
import type { StateStore } from "../../../src/engine/state/store.ts";
import { storedInstance } from "../../../src/engine/testing/store-instances.ts";
import { addToIndex } from "../../../src/fleet/run/run-retention.ts";
import { mergeShards } from "../../../src/fleet/shards/merge-shards.ts";
import { moveHosts } from "../../../src/fleet/shards/move-hosts.ts";
import { loadFleetLayout, selectShards } from "../../../src/fleet/shards/select-shards.ts";
import { collectDiagnostics } from "../../../src/fleet/shards/shard-session.ts";
import { splitState } from "../../../src/fleet/shards/split-state.ts";
import { editFleetState } from "../../../src/fleet/state/edit-fleet-state.ts";
import { pushFleetState } from "../../../src/fleet/state/push-fleet-state.ts";
import { combineStates, readShardStates } from "../../../src/fleet/state/read-fleet-state.ts";
import type { FleetStorage } from "../../../src/fleet/storage/fleet-storage.ts";
import { compileFleetProject, formatCircuit } from "../../../src/fleet/testing/fleet-project.ts";
import {
  connectMemoryStorage,
  createMemoryData,
  type MemoryData,
} from "../../../src/fleet/testing/memory-storage.ts";

const project = compileFleetProject(
  formatCircuit(
    "web",
    '{ a = "10.0.0.1", b = "10.0.0.2", c = "10.0.0.3", d = { address = "10.0.0.4", zone = "dmz" } }',
  ),
  3,
);
const layout = loadFleetLayout(project);

/** Opens a state as a run does, and saves it after `edit`. */
async function withStore(data: MemoryData, shard: string, edit: (store: StateStore) => void) {
  const lease = await connectMemoryStorage({ ...data, reservations: new Map() }).acquireLease(shard, {
    run: "test",
    operation: "test",
    resume: false,
    lockTimeout: 0,
  });
  const terms = { path: lease.backend, operation: "test", lockTimeout: 0, acceptsSharded: true };
  const diagnostics = await editState(terms, (store) => {
    edit(store);
    return [];
  });
  expect(diagnostics).toEqual([]);
}

/** Returns the records of each state that has any. It reads a copy, because opening a state recovers its journal. */
async function listRecords(original: MemoryData): Promise<Record<string, readonly string[]>> {
  const data = structuredClone(original);
  const shards = new Set([
    ...data.states.keys(),
    ...[...data.segments.keys()].map((key) => key.split("/")[0]!),
  ]);
  const records: Record<string, readonly string[]> = {};
  for (const shard of shards) {
    await withStore(data, shard, ({ state, begun, file }) => {
      const lines = [
        ...[...state.resources.values()].flatMap(({ name, instances, deposed }) => [
          ...[...instances.keys()].map((key) => `${name} ${key}`),
          ...[...(deposed?.values() ?? [])].map(({ key }) => `deposed ${key}`),
        ]),
        ...[...begun.resources.values()].flatMap(({ instances }) =>
          [...instances.keys()].map((key) => `creating ${key}`),
        ),
        ...[...begun.updates()].map(({ key }) => `updating ${key}`),
        ...[...state.outputs.keys()].map((name) => `output ${name}`),
        ...file.foreign.map(() => "marker"),
      ];
      if (lines.length > 0) records[shard] = lines.sort();
    });
  }
  return records;
}

async function createSingleState(): Promise<MemoryData> {
  const data = createMemoryData();
  await withStore(data, "root", (store) => {
    for (const key of ["a", "b", "b/x", "d", "gone"]) store.put("conn3x_file", "web__a", storedInstance(key));
    store.put("conn3x_file", "web__a", { ...storedInstance("b"), deposed: "0000000b" });
    store.put("conn3x_file", "plain", storedInstance("a"));
    store.beginUpdate("conn3x_file.web__a", "b");
    store.begin("conn3x_file", "web__a", storedInstance("c"));
    store.setOutputs(new Map([["url", { value: '"x"', type: '"string"', sensitive: false }]]));
  });
  return data;
}

const root = ["marker", "output url", "plain a"];
const ofB = ["deposed b", "updating b", "web__a b", "web__a b/x"];
const sharded = {
  root,
  "default-1": ["creating c", ...ofB, "web__a a"].sort(),
  "default-2": ["web__a gone"],
  "dmz-1": ["web__a d"],
};
const single = {
  root: Object.values(sharded)
    .flat()
    .filter((line) => line !== "marker")
    .sort(),
};
const withoutB = ["creating c", "web__a a"];

const split = (storage: FleetStorage) => splitState(storage, layout, 0);
const move = (destination: string) => (storage: FleetStorage) =>
  moveHosts(storage, layout, { hosts: ["b"], destination, lockTimeout: 0 });
const editTerms = { dryRun: false, lockTimeout: 0, loadLayout: () => layout };

/** Runs a command until it either ends, or attempts more than `allowed` writes. */
async function runUntilKilled(
  data: MemoryData,
  allowed: number,
  command: (storage: FleetStorage) => Promise<unknown>,
) {
  let writes = 0;
  return new Promise<"killed" | "finished">((resolve, reject) => {
    const storage = connectMemoryStorage(data, () => {
      if (writes++ >= allowed) return new Promise(() => resolve("killed"));
      return undefined;
    });
    command(storage).then(() => resolve("finished"), reject);
  });
}

/** Calls `check` with the data that each possible kill leaves behind, and returns the number of kills. */
async function killAtEveryWrite(
  start: MemoryData,
  command: (storage: FleetStorage) => Promise<unknown>,
  check: (data: MemoryData, label: string) => Promise<void>,
): Promise<number> {
  for (let allowed = 0; ; allowed++) {
    const data = structuredClone(start);
    const result = await runUntilKilled(data, allowed, command);
    await check(data, `after ${allowed} writes`);
    if (result === "finished") return allowed;
  }
}

async function createShardedState(): Promise<MemoryData> {
  const data = await createSingleState();
  await split(connectMemoryStorage(data));
  return data;
}

describe.each([
  { name: "split", create: createSingleState, before: single, command: split, after: sharded },
  {
    name: "merge",
    create: createShardedState,
    before: sharded,
    command: (storage: FleetStorage) => mergeShards(storage, { lockTimeout: 0 }),
    after: single,
  },
  {
    name: "move to an existing shard",
    create: createShardedState,
    before: sharded,
    command: move("default-2"),
    after: { ...sharded, "default-1": withoutB, "default-2": [...ofB, "web__a gone"] },
  },
  {
    name: "move to a new shard",
    create: createShardedState,
    before: sharded,
    command: move("new"),
    after: { ...sharded, "default-1": withoutB, "default-3": ofB },
  },
])("a killed $name", ({ create, before, command, after }) => {
  test("is finished by the same command, and keeps every record exactly once", async () => {
    const kills = await killAtEveryWrite(await create(), command, async (data, label) => {
      await command(connectMemoryStorage(data));
      expect(await listRecords(data), label).toEqual(after);
      expect([...data.reservations], label).toEqual([]);
      expect(data.objects.size, label).toBe(after === single ? 0 : 1);
    });
    expect(kills).toBeGreaterThan(10);
  });

  test("never leaves a partial result that a run would use", async () => {
    await killAtEveryWrite(await create(), command, async (data, label) => {
      const records = await listRecords(data);
      const { diagnostics } = await selectShards(connectMemoryStorage(structuredClone(data)), project, {});
      if (diagnostics.length === 0) expect([before, after], label).toContainEqual(records);
      // Without the marker, a configuration without a fleet block uses the root state.
      if (!records.root!.includes("marker")) expect(records.root, label).toEqual(single.root);
    });
  });
});

test("a killed state mv to a host of another shard loses no instance", async () => {
  const rename = (storage: FleetStorage) =>
    editFleetState(storage, {
      ...editTerms,
      operation: "state mv",
      prepare: (instances) =>
        prepareMoves(instances, [
          { source: 'conn3x_file.web__a["a"]', destination: 'conn3x_file.web__a["d/x"]' },
        ]),
    });
  await killAtEveryWrite(await createShardedState(), rename, async (data, label) => {
    await split(connectMemoryStorage(data));
    // The second attempt fails if the first one has already renamed the instance.
    await collectDiagnostics(() => rename(connectMemoryStorage(data)));
    expect(await listRecords(data), label).toEqual({
      ...sharded,
      "default-1": ["creating c", ...ofB],
      "dmz-1": ["web__a d", "web__a d/x"],
    });
  });
});

test("a killed state push is finished by the same command", async () => {
  const start = await createShardedState();
  const storage = connectMemoryStorage(start);
  await editFleetState(storage, {
    ...editTerms,
    operation: "state rm",
    prepare: (instances) => prepareRemoval(instances, ['conn3x_file.web__a["b"]']),
  });
  const pulled = [...formatState(combineStates(await readShardStates(storage)))].join("");
  const text = pulled
    .replace(/(?<="serial": )\d+/, (serial) => String(Number(serial) + 1))
    .replace('"index_key": "a"', '"index_key": "z"')
    .replace('"index_key": "gone"', '"index_key": "d/x"');
  const push = (client: FleetStorage) =>
    pushFleetState(client, { ...editTerms, content: Buffer.from(text), force: false });
  await killAtEveryWrite(start, push, async (data, label) => {
    const { diagnostics } = await collectDiagnostics(() => push(connectMemoryStorage(data)));
    // A push that was complete has raised the serial.
    expect([[], ["state-serial-older"]], label).toContainEqual(diagnostics.map(({ code }) => code));
    expect(await listRecords(data), label).toEqual({
      root: ["marker", "output url", "plain z"],
      "default-1": ["creating c", "web__a a", "web__a b/x"],
      "dmz-1": ["web__a d", "web__a d/x"],
    });
  });
});

test("a split rebuilds a lost shard map from the states", async () => {
  const data = await createShardedState();
  const storage = connectMemoryStorage(data);
  await move("new")(storage);
  const records = await listRecords(data);
  data.objects.clear();
  expect((await selectShards(storage, project, {})).diagnostics).toMatchObject([
    { code: "shard-map-missing" },
  ]);
  expect(await split(storage)).toMatchObject({ moved: 0 });
  expect(await listRecords(data)).toEqual(records);
  expect((await selectShards(storage, project, { limit: ["b"] })).shards[1]).toMatchObject({
    id: "default-3",
  });
});

test("a shard that a run has reserved stops a command before its first change", async () => {
  for (const command of [
    split,
    move("default-2"),
    (one: FleetStorage) => mergeShards(one, { lockTimeout: 0 }),
  ]) {
    const data = await createShardedState();
    data.reservations.set("default-2", "other");
    const before = structuredClone(data);
    const { diagnostics } = await collectDiagnostics<unknown>(() => command(connectMemoryStorage(data)));
    expect(diagnostics).toMatchObject([{ code: "state-locked" }]);
    expect([data.objects, data.reservations]).toEqual([before.objects, before.reservations]);
    expect(await listRecords(data)).toEqual(sharded);
  }
});

test("a command that another one has taken over no longer changes the shard map", async () => {
  const data = await createShardedState();
  const storage = connectMemoryStorage(data);
  const takeover = new AbortController();
  const acquireLease: FleetStorage["acquireLease"] = async (shard, request) => ({
    ...(await storage.acquireLease(shard, request)),
    lost: takeover.signal,
    async renew() {
      if (data.objects.get("shards/map")!.text.includes("pending")) takeover.abort();
    },
  });
  const { diagnostics } = await collectDiagnostics(() => move("new")({ ...storage, acquireLease }));
  expect(diagnostics).toMatchObject([{ code: "shard-reservation-lost" }]);
  expect((await selectShards(storage, project, {})).diagnostics).toMatchObject([
    { code: "shard-operation-unfinished" },
  ]);
});

test.each([
  ["sharded", createShardedState],
  ["only planned", createMemoryData],
])("a merge leaves no object of a run in a workspace that was %s", async (_title, create) => {
  const { objects, ...storage } = connectMemoryStorage(await create());
  await addToIndex(objects, "3f9a1c2b7d10", new Date());
  await objects.write("runs/3f9a1c2b7d10/plans/1", "a plan");
  await mergeShards({ ...storage, objects }, { lockTimeout: 0 });
  expect(await objects.list("")).toEqual([]);
});
