import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { journalPath, lockPath } from "../../platform/files/state-paths.ts";
import type { RunOptions } from "../run-options.ts";
import { summarizeActions as actions, type TestEngine, testEngine } from "../testing/engine.ts";
import type { FakeHosts } from "../testing/fake-provider.ts";

let engine: TestEngine;
let hosts: FakeHosts;
beforeEach(() => {
  engine = testEngine();
  hosts = engine.hosts;
});
afterEach(() => engine.remove());

const plan = (text: string, more?: Partial<RunOptions>) => engine.plan(text, more);
const apply = (text: string, more?: Partial<RunOptions>) => engine.apply(text, more);
const problems = (text: string) => engine.problems(text);
const state = () => engine.state();
const resource = (name: string) => state().resources.find((one) => one.name === name)!;

/** Returns the compiled form of a circuit with two steps and a handler on two hosts. */
const circuit = (content = "one", list = '{ h1 = "h1", h2 = "h2" }') => `
locals {
  hosts = ${list}
}
resource "test_file" "web__a" {
  for_each = local.hosts
  path     = "/a"
  content  = "a"
  ssh = {
    address = each.value
  }
}
resource "test_file" "web__b" {
  for_each   = local.hosts
  path       = "/b"
  content    = "${content}"
  depends_on = [test_file.web__a]
  ssh = {
    address = each.value
  }
}
resource "test_action" "web__reload" {
  for_each   = local.hosts
  name       = "nginx"
  triggers   = [test_file.web__b[each.key].revision]
  depends_on = [test_file.web__b]
  ssh = {
    address = each.value
  }
}
`;

describe("a circuit", () => {
  test("is applied in order, and has no changes in the next plan", async () => {
    expect(actions(await plan(circuit()))).toEqual({
      'test_file.web__a["h1"]': "create create",
      'test_file.web__a["h2"]': "create create",
      'test_file.web__b["h1"]': "create create",
      'test_file.web__b["h2"]': "create create",
      'test_action.web__reload["h1"]': "create create",
      'test_action.web__reload["h2"]': "create create",
    });
    expect(existsSync(engine.statePath)).toBe(false);
    expect(existsSync(lockPath(engine.statePath))).toBe(false);
    expect(await apply(circuit())).toMatchObject({ created: 6, failed: [], notDone: [], diagnostics: [] });
    expect(hosts.log).toEqual([
      "write h1:/a",
      "write h2:/a",
      "write h1:/b",
      "write h2:/b",
      "run h1:nginx",
      "run h2:nginx",
    ]);
    expect(new Set(Object.values(actions(await plan(circuit()))))).toEqual(new Set(["none"]));
    const before = readFileSync(engine.statePath, "utf8");
    expect(await apply(circuit())).toMatchObject({ created: 0, updated: 0, replaced: 0, deleted: 0 });
    expect(readFileSync(engine.statePath, "utf8")).toBe(before);
    expect(hosts.logins).toContain("h2");
  });

  test("writes its state in OpenTofu's format", async () => {
    await apply(circuit());
    const stored = state();
    expect(stored.resources.map((r) => `${r.type}.${r.name}`)).toEqual([
      "test_action.web__reload",
      "test_file.web__a",
      "test_file.web__b",
    ]);
    expect(stored.resources[0]).toMatchObject({
      mode: "managed",
      provider: 'provider["registry.opentofu.org/conn3x/conn3x"]',
      instances: [
        {
          index_key: "h1",
          schema_version: 0,
          attributes: {
            triggers: {
              value: [resource("web__b").instances[0]!.attributes.revision],
              type: ["tuple", ["string"]],
            },
          },
          private: "Bw==",
          dependencies: ["test_file.web__a", "test_file.web__b"],
        },
        { index_key: "h2" },
      ],
    });
  });

  test("updates a changed file and then runs its handler", async () => {
    await apply(circuit());
    const changed = await plan(circuit("two"));
    expect(actions(changed)).toEqual({
      'test_file.web__a["h1"]': "none",
      'test_file.web__a["h2"]': "none",
      'test_file.web__b["h1"]': "update config",
      'test_file.web__b["h2"]': "update config",
      'test_action.web__reload["h1"]': "replace triggers",
      'test_action.web__reload["h2"]': "replace triggers",
    });
    expect(
      changed.changes.find(({ address }) => address === 'test_action.web__reload["h1"]')?.decision.reasons,
    ).toEqual([{ kind: "triggers", dependencies: ['test_file.web__b["h1"]'] }]);
    expect(await apply(circuit("two"))).toMatchObject({ updated: 2, replaced: 2, created: 0, deleted: 0 });
    expect(hosts.log).toEqual([
      "write h1:/b",
      "write h2:/b",
      "forget h1:nginx",
      "forget h2:nginx",
      "run h1:nginx",
      "run h2:nginx",
    ]);
    expect(
      engine.events
        .map((event) => event.kind === "apply_start" && `${event.action} ${event.subject.address}`)
        .filter(Boolean),
    ).toEqual([
      'update test_file.web__b["h1"]',
      'update test_file.web__b["h2"]',
      'delete test_action.web__reload["h1"]',
      'delete test_action.web__reload["h2"]',
      'create test_action.web__reload["h1"]',
      'create test_action.web__reload["h2"]',
    ]);
    expect(new Set(Object.values(actions(await plan(circuit("two")))))).toEqual(new Set(["none"]));
  });

  test("reverts a manual edit and runs the handler only on that host", async () => {
    await apply(circuit());
    hosts.files.set("h2:/b", "by hand");
    const drifted = await plan(circuit());
    expect(drifted.stateChanged).toBe(true);
    expect(actions(drifted)).toMatchObject({
      'test_file.web__b["h1"]': "none",
      'test_action.web__reload["h1"]': "none",
      'test_action.web__reload["h2"]': "replace triggers",
    });
    await apply(circuit());
    expect(hosts.log).toEqual(["write h2:/b", "forget h2:nginx", "run h2:nginx"]);
  });

  test("reads no host when refresh is disabled", async () => {
    await apply(circuit());
    hosts.files.set("h2:/b", "by hand");
    const unread = await plan(circuit(), { refresh: false });
    expect(new Set(Object.values(actions(unread)))).toEqual(new Set(["none"]));
    expect(engine.events).toEqual([]);
  });

  test("recreates a file that was deleted from the host", async () => {
    await apply(circuit());
    hosts.files.delete("h1:/b");
    expect(actions(await plan(circuit()))['test_file.web__b["h1"]']).toBe("create gone");
    await apply(circuit());
    expect(hosts.log).toEqual(["write h1:/b", "forget h1:nginx", "run h1:nginx"]);
  });

  test("reports one warning for an unreachable host and keeps its state", async () => {
    await apply(circuit());
    hosts.down.add("h2");
    const down = await plan(circuit());
    expect(down.diagnostics.map(({ severity, host }) => `${severity} ${host}`)).toEqual(["warning h2"]);
    expect(new Set(Object.values(actions(down)))).toEqual(new Set(["none"]));
    const unread = new Set(down.changes.flatMap(({ unread, host }) => (unread ? [host] : [])));
    expect(unread).toEqual(new Set(["h2"]));
  });

  test("marks new instances on an unreachable host as unread", async () => {
    hosts.down.add("h2");
    const { changes } = await plan(circuit());
    const unread = changes.flatMap(({ unread, host }) => (unread ? [host] : []));
    expect(new Set(unread)).toEqual(new Set(["h2"]));
  });

  test("deletes the instances of a removed host in reverse order", async () => {
    await apply(circuit());
    const one = circuit("one", '{ h1 = "h1" }');
    const left = await plan(one);
    expect(
      left.changes.slice(0, 3).map(({ address, decision }) => `${address} ${decision.reasons[0]!.kind}`),
    ).toEqual([
      'test_action.web__reload["h2"] host_removed',
      'test_file.web__b["h2"] host_removed',
      'test_file.web__a["h2"] host_removed',
    ]);
    expect(await apply(one)).toMatchObject({ deleted: 3 });
    expect(hosts.log).toEqual(["forget h2:nginx", "remove h2:/b", "remove h2:/a"]);
    expect(state().resources.map((r) => r.instances.length)).toEqual([1, 1, 1]);
  });

  test("deletes all instances and outputs on destroy", async () => {
    const text = `${circuit()}\noutput "path" { value = test_file.web__a["h1"].path }`;
    await apply(text);
    expect(state().outputs).toEqual({ path: { value: "/a", type: "string" } });
    expect(await apply(text, { mode: "destroy" })).toMatchObject({ deleted: 6 });
    expect(hosts.log).toEqual([
      "forget h1:nginx",
      "forget h2:nginx",
      "remove h1:/b",
      "remove h2:/b",
      "remove h1:/a",
      "remove h2:/a",
    ]);
    expect(state()).toMatchObject({ resources: [], outputs: {} });
  });

  test("deletes a resource that was removed from the configuration", async () => {
    await apply(circuit());
    const [, first] = circuit().split('resource "test_file" "web__a"');
    const rest = circuit()
      .replace(`resource "test_file" "web__a"${first!.slice(0, first!.indexOf("\nresource"))}`, "")
      .replace("depends_on = [test_file.web__a]", "");
    expect(actions(await plan(rest))['test_file.web__a["h1"]']).toBe("delete removed");
  });
});

describe("failure handling", () => {
  test("skips later steps and handlers only on the failed host", async () => {
    await apply(circuit());
    hosts.failing.set("h1:/b", "wholly");
    const outcome = await apply(circuit("two"));
    expect(outcome).toMatchObject({
      updated: 1,
      replaced: 1,
      failed: [{ address: 'test_file.web__b["h1"]', host: "h1", member: "b", reason: "It failed" }],
      notDone: ['test_action.web__reload["h1"]'],
    });
    expect(hosts.log).toEqual(["write h2:/b", "forget h2:nginx", "run h2:nginx"]);
    hosts.failing.clear();
    expect(actions(await plan(circuit("two")))).toMatchObject({
      'test_file.web__b["h1"]': "update config",
      'test_action.web__reload["h1"]': "replace triggers",
      'test_action.web__reload["h2"]': "none",
    });
    await apply(circuit("two"));
    expect(hosts.log).toEqual(["write h1:/b", "forget h1:nginx", "run h1:nginx"]);
  });

  test("leaves a failed handler pending", async () => {
    hosts.failing.set("h1:nginx", "wholly");
    expect((await apply(circuit())).failed).toMatchObject([{ address: 'test_action.web__reload["h1"]' }]);
    hosts.failing.clear();
    expect(actions(await plan(circuit()))['test_action.web__reload["h1"]']).toBe("create pending");
  });

  test("taints an instance that was only partly created", async () => {
    hosts.failing.set("h1:/a", "partly");
    expect(await apply(circuit())).toMatchObject({ created: 3, failed: [{ host: "h1" }] });
    expect(resource("web__a").instances[0]).toMatchObject({
      index_key: "h1",
      status: "tainted",
    });
    expect(actions(await plan(circuit()))['test_file.web__a["h1"]']).toBe("replace last_apply_failed");
    hosts.failing.set("h1:/a", "wholly");
    // Deleting the tainted object fails as well.
    expect(await apply(circuit())).toMatchObject({ deleted: 0, replaced: 0, failed: [{ host: "h1" }] });
    hosts.failing.clear();
    await apply(circuit());
    expect(hosts.log).toEqual(["remove h1:/a", "write h1:/a", "write h1:/b", "run h1:nginx"]);
    expect(new Set(Object.values(actions(await plan(circuit()))))).toEqual(new Set(["none"]));
  });

  test("makes no further changes to a host after a deletion fails on it", async () => {
    await apply(circuit());
    hosts.failing.set("h2:/b", "wholly");
    const one = circuit("two", '{ h1 = "h1" }');
    expect(await apply(one)).toMatchObject({
      deleted: 1,
      updated: 1,
      failed: [{ address: 'test_file.web__b["h2"]' }],
      notDone: ['test_file.web__a["h2"]'],
    });
    expect(resource("web__b").instances).toHaveLength(2);
  });

  test("leaves the state file unchanged when planning fails", async () => {
    await apply(circuit());
    hosts.files.set("h1:/a", "by hand");
    const before = readFileSync(engine.statePath);
    expect(await problems(circuit().replace('"/b"', '"b"'))).toEqual([
      'Path is not absolute: It must start with a slash.\n\nThe same problem occurs on host "h2".',
    ]);
    expect(readFileSync(engine.statePath).equals(before)).toBe(true);
    expect(existsSync(lockPath(engine.statePath))).toBe(false);
  });

  test("starts no further instances after an interrupt", async () => {
    const stop = new AbortController();
    hosts.beforeApply = (target) => {
      if (target === "h1:/b") stop.abort();
    };
    const outcome = await apply(circuit(), { signal: stop.signal, parallelism: 1 });
    expect(hosts.log).toEqual(["write h1:/a", "write h2:/a", "write h1:/b"]);
    expect(outcome.notDone).toEqual([
      'test_file.web__b["h2"]',
      'test_action.web__reload["h1"]',
      'test_action.web__reload["h2"]',
    ]);
    hosts.beforeApply = () => undefined;
    await apply(circuit());
    expect(hosts.log).toEqual(["write h2:/b", "run h1:nginx", "run h2:nginx"]);
  });
});

test("plans only the remaining changes after a run was killed", async () => {
  await apply(circuit());
  const run = await engine.start(circuit("two"));
  hosts.log.length = 0;
  hosts.beforeApply = (target) => (target === "h2:/b" ? new Promise<void>(() => undefined) : undefined);
  void run.apply();
  while (!hosts.log.includes("write h1:/b")) await new Promise((resolve) => setImmediate(resolve));
  await new Promise((resolve) => setImmediate(resolve));
  // Like a kill, this releases the lock without saving the state.
  await run.close();
  hosts.beforeApply = () => undefined;
  expect(actions(await plan(circuit("two")))).toEqual({
    'test_file.web__a["h1"]': "none",
    'test_file.web__a["h2"]': "none",
    'test_file.web__b["h1"]': "none",
    'test_file.web__b["h2"]': "update config",
    'test_action.web__reload["h1"]': "replace pending",
    'test_action.web__reload["h2"]': "replace triggers",
  });
});

describe("changing the address of a host", () => {
  const moved = circuit("one", '{ h1 = "h9", h2 = "h2" }');

  test("creates the objects at the new address and warns that the old ones remain", async () => {
    await apply(circuit());
    const planned = await plan(moved);
    expect(actions(planned)).toMatchObject({
      'test_file.web__a["h1"]': "create config",
      'test_file.web__b["h1"]': "create config",
      'test_file.web__a["h2"]': "none",
    });
    expect(planned.diagnostics).toMatchObject([{ severity: "warning", host: "h1" }]);
    expect(planned.diagnostics[0]!.detail).toMatch(/^The address of h1 changed from h1 to h9\. .*stay there/);
    expect(await apply(moved)).toMatchObject({ created: 2, failed: [] });
    expect(hosts.log).toEqual(expect.arrayContaining(["write h9:/a", "write h9:/b", "run h9:nginx"]));
    expect((await plan(moved)).diagnostics).toEqual([]);
  });

  test("keeps the stored instance until the object is created at the new address", async () => {
    await apply(circuit());
    hosts.failing.set("h9:/a", "wholly");
    await apply(moved);
    expect(actions(await plan(circuit()))).toMatchObject({ 'test_file.web__a["h1"]': "none" });
  });

  test("destroys the objects at the address where they were created", async () => {
    await apply(circuit());
    expect(await apply(moved, { mode: "destroy" })).toMatchObject({ deleted: 6 });
    expect(hosts.files).toEqual(new Map());
  });
});

describe("a host that changed between plan and apply", () => {
  const changeBeforeApply = async (change: () => void) => {
    await apply(circuit());
    const run = await engine.start(circuit("two"));
    change();
    hosts.log.length = 0;
    const outcome = await run.apply();
    await run.close();
    return outcome;
  };

  test("is not modified, while other hosts are applied", async () => {
    const outcome = await changeBeforeApply(() => hosts.files.set("h1:/b", "meanwhile"));
    expect(outcome).toMatchObject({
      updated: 1,
      replaced: 1,
      failed: [{ address: 'test_file.web__b["h1"]', reason: "Host has changed since the plan" }],
      notDone: ['test_action.web__reload["h1"]'],
    });
    expect(outcome.diagnostics[0]!.detail).toContain("has changed (content, sha)");
    expect(hosts.log).toEqual(["write h2:/b", "forget h2:nginx", "run h2:nginx"]);
    expect(actions(await plan(circuit("two")))['test_action.web__reload["h1"]']).toBe("replace triggers");
  });

  test.each([
    [{ isApproved: true }, 0, 0],
    [{ isApproved: true }, 3000, 1],
    [{ isApproved: true, refresh: false }, 0, 1],
  ])(
    "with %j and a plan that is %i ms old, fails %i steps in the preflight check",
    async (options, age, failed) => {
      await apply(circuit());
      const now = vi.spyOn(performance, "now").mockReturnValue(0);
      onTestFinished(() => now.mockRestore());
      const run = await engine.start(circuit("two"), options);
      hosts.files.set("h1:/b", "meanwhile");
      now.mockReturnValue(age);
      expect((await run.apply()).failed).toHaveLength(failed);
      await run.close();
    },
  );

  test("is applied if the object is already up to date or only an unrelated object changed", async () => {
    expect(
      await changeBeforeApply(() => {
        hosts.files.set("h1:/b", "two");
        hosts.files.set("h2:/a", "meanwhile");
      }),
    ).toMatchObject({ updated: 2, replaced: 2, failed: [] });
  });

  test("is not modified if the object to update has been deleted", async () => {
    expect((await changeBeforeApply(() => hosts.files.delete("h1:/b"))).failed).toHaveLength(1);
  });
});

test("starts no further changes once the state cannot be saved", async () => {
  await apply(circuit());
  const run = await engine.start(circuit("two"));
  // A directory at the journal's path makes every journal write fail.
  mkdirSync(journalPath(engine.statePath));
  hosts.log.length = 0;
  const outcome = await run.apply();
  await run.close();
  // The handler's removal from the state could not be recorded, and no file may be written before that succeeds.
  expect(hosts.log.filter((line) => line.startsWith("write"))).toEqual([]);
  expect(outcome.diagnostics.map(({ summary }) => summary)).toContain("Failed to save state");
  expect(outcome.failed.map(({ address }) => address)).toContain('test_file.web__b["h1"]');
});

test("plans a new instance on an unreachable host and fails during the apply", async () => {
  await apply(circuit());
  hosts.down.add("h2");
  const more = `${circuit()}resource "test_file" "web__c" {
    for_each   = local.hosts
    path       = "/c"
    depends_on = [test_file.web__b]
    ssh = {
      address = each.value
    }
  }`;
  expect(actions(await plan(more))['test_file.web__c["h2"]']).toBe("create create");
  expect(await apply(more)).toMatchObject({ created: 1, failed: [{ address: 'test_file.web__c["h2"]' }] });
});

test("prevents two runs from using the same state concurrently", async () => {
  const first = await engine.start(circuit());
  expect(await problems(circuit())).toEqual([expect.stringContaining("Error acquiring the state lock")]);
  await first.close();
  await apply(circuit());
});
