/** @module Cases in which a sharded run once differed from a single process. */
import { expect, test } from "vitest";
import { compareRuns, healthy, layouts, type Round } from "../../../src/fleet/testing/compare-runs.ts";

const plain = { layout: layouts[1]!, used: [], rollout: "", policy: "", hasOutput: false };

test("keeps a run_once step in its shard when the first host returns", async () => {
  const rounds: Round[] = [
    { ...healthy("a"), removedHosts: ["w0"], options: { selection: { limit: ["w1", "w2"] } } },
    { ...healthy("a"), removedHosts: ["w0"] },
    { ...healthy("a"), options: { selection: { limit: ["w0"] } } },
  ];
  const results = await compareRuns({ ...plain, layout: layouts[2]!, used: ["runOnce"], rounds });
  const hosts = results.map(({ states }) => [
    ...states[0]!.resources.get("conn3x_thing.web__migration")!.instances.keys(),
  ]);
  expect(hosts.join(" ")).toBe("w0 w0,w1 w1 w1 w1");
});

test("keeps a database if the deletion of its dependant in another shard fails", async () => {
  const destroy: Round = {
    ...healthy("a"),
    faults: [{ machine: "w0", fault: "drop" }],
    options: { mode: "destroy" },
  };
  const [, destroyed] = await compareRuns({ ...plain, layout: layouts[0]!, rounds: [destroy] });
  expect(destroyed!.outcome!.failed).toHaveLength(1);
});

test("runs the circuits of a host in order, and skips the later ones after a failure", async () => {
  const [, failed] = await compareRuns({
    ...plain,
    used: ["earlierCircuit", "laterCircuit"],
    rollout: "batch = 2\nmax_failures = 5",
    rounds: [{ ...healthy("b"), faults: [{ machine: "w0", fault: "put first-early" }] }],
  });
  // The failure also stops the rollout of `early` before w3.
  expect(failed!.outcome!.notDone.toSorted()).toEqual([
    'conn3x_thing.early__first-early["w3"]',
    'conn3x_thing.late__first-late["w0"]',
    'conn3x_thing.web__first["w0"]',
    'conn3x_thing.web__first["w3"]',
  ]);
});

test("lists removed steps in the order of one process, whichever shards store them", async () => {
  const base: Round = { ...healthy("a"), removedHosts: ["w0"] };
  const refresh: Round = { ...base, omitted: ["runOnceRevision"], options: { mode: "refresh-only" } };
  await compareRuns({ ...plain, used: ["runOnceRevision"], rounds: [base, refresh] });
});

test("reports no conflict with the outdated settings of unselected instances", async () => {
  // w1 fails before it stores the new content of the shared object.
  const [, , targeted] = await compareRuns({
    ...plain,
    used: ["sharedObject"],
    rounds: [
      { ...healthy("b"), faults: [{ machine: "w1", fault: "put first" }] },
      { ...healthy("b"), options: { selection: { step: ["first"] } } },
    ],
  });
  expect(targeted!.diagnostics).toEqual([]);
});

test("deletes the deposed objects of a batch before the rollout stops", async () => {
  const [, stopped] = await compareRuns({
    ...plain,
    layout: layouts[0]!,
    used: ["replacedNotifier", "maintenance"],
    rollout: "batch = 2",
    rounds: [{ ...healthy("b"), faults: [{ machine: "w1", fault: "service unit2" }] }],
  });
  const notDone = stopped!.outcome!.notDone.filter((address) => address.includes("backend"));
  expect(notDone.sort()).toEqual([1, 2, 3, 4].map((i) => `conn3x_thing.web__backend["w${i}"]`));
});

test('deletes a deposed object after its shared handler with order = "host"', async () => {
  const [, failed] = await compareRuns({
    ...plain,
    used: ["replacedNotifier"],
    policy: 'order = "host"',
    rounds: [{ ...healthy("b"), faults: [{ machine: "lb", fault: "service unit4" }] }],
  });
  expect(failed!.outcome!.notDone).toHaveLength(5);
});

test("keeps the stored dependencies of unselected hosts, whether or not their shard is opened", async () => {
  const limited: Round = { ...healthy("a"), omitted: ["keyed"], options: { selection: { limit: ["w1"] } } };
  await compareRuns({ ...plain, used: ["keyed", "runner"], rounds: [limited] });
});

test("drains the hosts for a maintenance block that is added together with a change", async () => {
  const rounds: Round[] = [{ ...healthy("a"), omitted: ["maintenance"] }, healthy("b")];
  const results = await compareRuns({ ...plain, used: ["maintenance"], rollout: "batch = 2", rounds });
  const { plan, outcome } = results[2]!;
  expect(plan!.changes.some(({ decision }) => decision.runsAhead)).toBe(true);
  expect([outcome!.failed, outcome!.notDone]).toEqual([[], []]);
});

test.each([
  ["", ""],
  ["batch = 2", ""],
  ["batch = 2", 'order = "host"'],
])("repeats a shared handler after late deletions, also if they fail (%s, %s)", async (rollout, policy) => {
  const rounds: Round[] = [
    healthy("b"),
    { ...healthy("c"), faults: [{ machine: "lb", fault: "drop" }] },
    healthy("c"),
    { ...healthy("b"), faults: [{ machine: "w3", fault: "put first" }] },
    healthy("b"),
  ];
  const results = await compareRuns({ ...plain, used: ["replacedNotifier"], rollout, policy, rounds });
  expect(results.at(-1)!.plan!.changes.filter(({ decision }) => decision.action !== "none")).toEqual([]);
});
