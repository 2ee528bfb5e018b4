import * as fc from "fast-check";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { summarizeActions, type TestEngine, testEngine } from "../testing/engine.ts";
import { registerFakeKind } from "../testing/fake-kind.ts";

let engine: TestEngine;
beforeEach(() => {
  engine = testEngine();
});
afterEach(() => engine.remove());

const file = (name: string, path: string, more = ""): string =>
  `resource "test_file" "${name}" {\n  path = "${path}"\n  content = "x"\n${more}\n  ssh = {\n    address = "h"\n  }\n}\n`;
const lifecycle = (text: string): string => `  lifecycle {\n    ${text}\n  }`;
const createBeforeDestroy = lifecycle("create_before_destroy = true");

/**
 * Returns a configuration in which `b` depends on `a`, which depends on `base`. Changing `version` replaces `base` and
 * `a`.
 */
const chain = (version: string, more = createBeforeDestroy): string =>
  `${file("base", `/base${version}`)}${file("a", `/a${version}`, `  depends_on = [test_file.base]\n${more}`)}` +
  `resource "test_file" "b" {\n  path = "/b"\n  content = test_file.a.path\n  ssh = {\n    address = "h"\n  }\n}\n`;

const listStoredObjects = (engine: TestEngine): readonly string[] =>
  engine
    .state()
    .resources.flatMap(({ name, instances }) =>
      instances.map((instance) =>
        [
          name,
          instance.attributes.path,
          instance.deposed === undefined ? "" : "deposed",
          instance.status ?? "",
        ]
          .filter((word) => word !== "")
          .join(" "),
      ),
    );

describe("create_before_destroy", () => {
  beforeEach(registerFakeKind);

  test("U2: creates, updates dependents and then deletes, and propagates to dependencies", async () => {
    await engine.apply(chain("1"));
    const plan = await engine.plan(chain("2"));
    expect(
      plan.changes.map(({ address, decision: { action, createFirst } }) => [address, action, createFirst]),
    ).toEqual([
      ["test_file.base", "replace", true],
      ["test_file.a", "replace", true],
      ["test_file.b", "update", undefined],
    ]);
    expect(await engine.apply(chain("2"))).toMatchObject({ replaced: 2, updated: 1, deleted: 0, failed: [] });
    expect(engine.hosts.log).toEqual([
      "write h:/base2",
      "write h:/a2",
      "write h:/b",
      "remove h:/a1",
      "remove h:/base1",
    ]);
    expect(listStoredObjects(engine)).toEqual(["a /a2", "b /b", "base /base2"]);
    const kept = engine
      .state()
      .resources.map(({ name, instances }) => [name, instances[0]!.create_before_destroy]);
    expect(kept).toEqual([
      ["a", true],
      ["b", undefined],
      ["base", true],
    ]);
  });

  test("U3: lists only the dependents that change because of a replacement", async () => {
    const more = (version: string) =>
      `resource "test_file" "c" {\n  path = "/c\${test_file.a.path}"\n  ssh = {\n    address = "h"\n  }\n}\n${file("free", `/free${version}`)}`;
    await engine.apply(chain("1", "") + more("1"));
    const { changes } = await engine.plan(chain("2", "") + more("2"));
    const dependants = changes.map(({ address, decision: { action }, dependants = [] }) => [
      address,
      action,
      ...dependants,
    ]);
    expect(dependants.sort()).toEqual([
      ["test_file.a", "replace", "test_file.b", "test_file.c"],
      ["test_file.b", "update"],
      ["test_file.base", "replace"],
      ["test_file.c", "replace"],
      ["test_file.free", "replace"],
    ]);
    expect(
      (await engine.plan(chain("1", "") + more("2"))).changes.flatMap(({ dependants = [] }) => dependants),
    ).toEqual([]);
  });

  test("U2: deletes the old object first if the setting is absent", async () => {
    await engine.apply(chain("1", ""));
    await engine.apply(chain("2", ""));
    expect(engine.hosts.log.slice(0, 3)).toEqual(["remove h:/a1", "remove h:/base1", "write h:/base2"]);
  });

  test("is updated in the state even if nothing else changes, as in OpenTofu", async () => {
    await engine.apply(chain("1", ""));
    await engine.apply(chain("1"));
    const flags = engine.state().resources.map(({ instances }) => instances[0]!.create_before_destroy);
    expect(flags).toEqual([true, undefined, true]);
    await engine.apply(chain("1", ""));
    expect(engine.state().resources.map(({ instances }) => instances[0]!.create_before_destroy)).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
  });

  test("updates the stored dependencies of an otherwise unchanged instance", async () => {
    const kept = file("kept", "/kept", "  depends_on = [test_file.a]");
    const of = () => engine.state().resources.find(({ name }) => name === "kept")?.instances[0]?.dependencies;
    await engine.apply(file("a", "/a") + kept);
    expect(of()).toEqual(["test_file.a"]);
    await engine.apply(file("b", "/b") + kept.replace("test_file.a", "test_file.b"));
    expect(of()).toEqual(["test_file.b"]);
  });

  test("warns and skips the deletion if the old and new objects are the same on the host", async () => {
    const text = file("a", "/a", createBeforeDestroy);
    await engine.apply(text);
    const plan = await engine.plan(text, { replace: ["test_file.a"] });
    expect(plan.changes[0]!.decision).toMatchObject({
      action: "replace",
      createFirst: true,
      keeps: "same_object",
    });
    expect(plan.diagnostics.map(({ detail }) => detail)).toEqual([
      "test_file.a is being replaced, but the old and new instances manage the same object on the host. The object will be updated in place instead of being deleted.",
    ]);
    expect(await engine.apply(text, { replace: ["test_file.a"] })).toMatchObject({ replaced: 1, failed: [] });
    expect(engine.hosts.log).toEqual(["write h:/a"]);
    expect(engine.hosts.files.has("h:/a")).toBe(true);
    expect(listStoredObjects(engine)).toEqual(["a /a"]);
  });

  test("keeps the old object as the current one if the create fails without changes", async () => {
    await engine.apply(chain("1"));
    engine.hosts.failing.set("h:/a2", "wholly");
    const { failed } = await engine.apply(chain("2"));
    expect(failed.map(({ address }) => address)).toEqual(["test_file.a"]);
    // The dependent was not applied, so the deposed object that it depended on is kept.
    expect(listStoredObjects(engine)).toEqual(["a /a1", "b /b", "base /base2", "base /base1 deposed"]);
    engine.hosts.failing.clear();
    expect(summarizeActions(await engine.plan(chain("2")))).toMatchObject({
      "test_file.a": "replace identity",
    });
    await engine.apply(chain("2"));
    expect(engine.hosts.log).toEqual(["write h:/a2", "write h:/b", "remove h:/a1", "remove h:/base1"]);
    expect(listStoredObjects(engine)).toEqual(["a /a2", "b /b", "base /base2"]);
  });

  test("keeps both objects if the create fails partway, and only the new object after the next run", async () => {
    await engine.apply(chain("1"));
    engine.hosts.failing.set("h:/a2", "partly");
    await engine.apply(chain("2"));
    expect(listStoredObjects(engine)).toEqual([
      "a /a2 tainted",
      "a /a1 deposed",
      "b /b",
      "base /base2",
      "base /base1 deposed",
    ]);
    engine.hosts.failing.clear();
    const plan = await engine.plan(chain("2"));
    expect(
      plan.changes
        .filter(({ deposed }) => deposed !== undefined)
        .map(({ address, decision }) => [address, decision.action, decision.reasons]),
    ).toEqual([
      ["test_file.a", "delete", [{ kind: "deposed" }]],
      ["test_file.base", "delete", [{ kind: "deposed" }]],
    ]);
    const { deleted, replaced } = await engine.apply(chain("2"));
    expect([deleted, replaced]).toEqual([2, 1]);
    // The tainted object is not deleted, because it has the same path as its replacement.
    expect(engine.hosts.log).toEqual(["write h:/a2", "write h:/b", "remove h:/a1", "remove h:/base1"]);
    expect(listStoredObjects(engine)).toEqual(["a /a2", "b /b", "base /base2"]);
  });

  test("deletes deposed objects on destroy and when their resource is removed", async () => {
    for (const mode of ["destroy", "normal"] as const) {
      await engine.apply(chain("1"));
      engine.hosts.failing.set("h:/b", "wholly");
      await engine.apply(chain("2"));
      engine.hosts.failing.clear();
      await engine.apply(mode === "destroy" ? chain("2") : "", { mode });
      expect(new Set(engine.hosts.log)).toEqual(
        new Set(["h:/b", "h:/a1", "h:/a2", "h:/base1", "h:/base2"].map((path) => `remove ${path}`)),
      );
      expect(engine.state().resources).toEqual([]);
    }
  });

  test.each([
    ["an untainted instance", "wholly", ["b /b", "base /base2", "c /a2"]],
    ["a tainted instance", "partly", ["b /b", "base /base2", "c /a2"]],
  ] as const)("moves deposed objects together with %s, as in OpenTofu", async (_, failure, expected) => {
    await engine.apply(chain("1"));
    engine.hosts.failing.set(failure === "wholly" ? "h:/b" : "h:/a2", failure);
    await engine.apply(chain("2"));
    engine.hosts.failing.clear();
    expect(listStoredObjects(engine)).toContain("a /a1 deposed");
    const renamed = chain("2").replaceAll("test_file.a.path", "test_file.c.path").replace('"a"', '"c"');
    const text = `${renamed}moved {\n  from = test_file.a\n  to = test_file.c\n}\n`;
    const plan = await engine.plan(text);
    const old = plan.changes.filter(({ deposed }) => deposed !== undefined).map(({ address }) => address);
    expect(old).toEqual(["test_file.c", "test_file.base"]);
    await engine.apply(text);
    expect(engine.hosts.log.filter((line) => line.startsWith("remove"))).toEqual([
      "remove h:/a1",
      "remove h:/base1",
    ]);
    expect(listStoredObjects(engine).toSorted()).toEqual(expected);
  });

  test("drops a deposed object from the state if it no longer exists on the host", async () => {
    await engine.apply(chain("1"));
    engine.hosts.failing.set("h:/b", "wholly");
    await engine.apply(chain("2"));
    engine.hosts.failing.clear();
    engine.hosts.files.delete("h:/a1");
    expect(
      (await engine.plan(chain("2"))).changes.filter(({ deposed }) => deposed).map(({ address }) => address),
    ).toEqual(["test_file.base"]);
    await engine.apply(chain("2"));
    expect(listStoredObjects(engine)).toEqual(["a /a2", "b /b", "base /base2"]);
  });

  test("leaves only the new objects in the next run after the process is killed at any point", async () => {
    await fc.assert(
      fc.asyncProperty(fc.nat(5), fc.boolean(), async (survives, isDone) => {
        const engine = testEngine();
        try {
          await engine.apply(chain("1"));
          const run = await engine.start(chain("2"));
          let calls = 0;
          await new Promise<void>((resolve) => {
            engine.hosts.beforeApply = (target) => {
              if (calls++ < survives) return undefined;
              // Simulate a change that reached the host but was never recorded.
              if (isDone && target !== "h:/a1" && target !== "h:/base1") engine.hosts.files.set(target, "x");
              resolve();
              return new Promise(() => undefined);
            };
            void run.apply().then(() => resolve());
          });
          await new Promise((resolve) => setTimeout(resolve, 2));
          // Like a kill, this releases the lock without saving the state.
          await run.close();
          engine.hosts.beforeApply = () => undefined;
          expect((await engine.apply(chain("2"))).failed).toEqual([]);
          expect([...engine.hosts.files.keys()].sort()).toEqual(["h:/a2", "h:/b", "h:/base2"]);
          expect(listStoredObjects(engine)).toEqual(["a /a2", "b /b", "base /base2"]);
          expect(new Set(Object.values(summarizeActions(await engine.plan(chain("2")))))).toEqual(
            new Set(["none"]),
          );
        } finally {
          engine.remove();
        }
      }),
      { numRuns: 20 },
    );
  });

  test("runs the handler of a replaced step before deleting the old object", async () => {
    const text = (version: string) =>
      `${file("web__a", `/a${version}`, createBeforeDestroy)}resource "test_action" "web__run" {\n  name = "run"\n  triggers = [test_file.web__a.revision]\n  depends_on = [test_file.web__a]\n  ssh = {\n    address = "h"\n  }\n}\n`;
    await engine.apply(text("1"));
    await engine.apply(text("2"));
    expect(engine.hosts.log).toEqual(["write h:/a2", "forget h:run", "run h:run", "remove h:/a1"]);
  });
});

describe("replace_triggered_by", () => {
  const text = (content: string, trigger: string, more = ""): string =>
    `resource "test_file" "t" {\n  for_each = { x = "/x", y = "/y" }\n  path = each.value\n  content = each.key == "x" ? "${content}" : "same"\n}\n` +
    `resource "test_file" "a" {\n  for_each = toset(["x", "y"])\n  path = "/a/\${each.key}"\n  content = "a"\n  lifecycle {\n    replace_triggered_by = [${trigger}]\n  }\n}\n${more}`;

  for (const [trigger, replaced] of [
    ["test_file.t", ["x", "y"]],
    ['test_file.t["x"]', ["x", "y"]],
    ["test_file.t[each.key]", ["x"]],
    ["test_file.t[each.key].content", ["x"]],
    ["test_file.t[each.key].path", []],
    ["test_file.t[each.key].revision", ["x"]],
    ['test_file.t["y"]', []],
  ] as const) {
    test(`${trigger} replaces ${replaced.length === 0 ? "nothing" : replaced.join(" and ")}`, async () => {
      await engine.apply(text("one", trigger));
      // Creating both resources in the same apply does not trigger a replacement.
      expect(engine.hosts.log.filter((line) => line.startsWith("remove"))).toEqual([]);
      const plan = await engine.plan(text("two", trigger));
      const found = plan.changes.filter(({ address }) => address.startsWith("test_file.a"));
      expect(found.filter(({ decision }) => decision.action === "replace").map(({ key }) => key)).toEqual(
        replaced,
      );
      for (const { decision } of found.filter(({ decision }) => decision.action === "replace"))
        expect(decision.reasons).toEqual([
          { kind: "dependency_updated", dependencies: ['test_file.t["x"]'] },
        ]);
      await engine.apply(text("two", trigger));
      expect(new Set(Object.values(summarizeActions(await engine.plan(text("two", trigger)))))).toEqual(
        new Set(["none"]),
      );
    });
  }

  test("reports a replaced trigger as the reason, and creates the trigger first", async () => {
    await engine.apply(text("one", "test_file.t[each.key]"));
    const moved = text("one", "test_file.t[each.key]").replace("/x", "/z");
    const plan = await engine.plan(moved);
    expect(plan.changes.find(({ address }) => address === 'test_file.a["x"]')!.decision.reasons).toEqual([
      { kind: "dependency_replaced", dependencies: ['test_file.t["x"]'] },
    ]);
    await engine.apply(moved);
    expect(engine.hosts.log).toEqual([
      "remove here:/a/x",
      "remove here:/x",
      "write here:/z",
      "write here:/a/x",
    ]);
    expect(engine.state().resources[0]!.instances[0]!.dependencies).toEqual(["test_file.t"]);
  });

  for (const [trigger, message] of [
    ["var.x", 'Invalid "replace_triggered_by" argument: Each element must refer to a resource'],
    ["test_file.none", "The resource test_file.none is not declared"],
    ['"test_file.t"', 'Invalid "replace_triggered_by" argument: Each element must refer to a resource'],
    ['test_file.t["none"]', 'replace_triggered_by refers to test_file.t["none"], which is not in this plan'],
    ["test_file.t.content", "replace_triggered_by refers to test_file.t, which is not in this plan"],
  ] as const) {
    test(`rejects ${trigger}`, async () => {
      const problems = await engine.problems(text("one", trigger));
      expect(problems.length).toBeGreaterThan(0);
      for (const problem of problems) expect(problem).toContain(message);
    });
  }
});

describe("ignore_changes", () => {
  const text = (content: string, names: string, path = "/a"): string =>
    file("a", path, lifecycle(`ignore_changes = ${names}`)).replace('"x"', `"${content}"`);

  test("ignores changes to all arguments and blocks if set to all", async () => {
    await engine.apply(text("one", "all"));
    const edited = text("two", "all", "/b").replace('"h"', '"g"');
    expect(summarizeActions(await engine.plan(edited, { refresh: false }))).toEqual({
      "test_file.a": "none",
    });
  });

  test("does not apply to an instance whose create failed", async () => {
    engine.hosts.failing.set("h:/a", "partly");
    await engine.apply(text("one", "[content]"));
    engine.hosts.failing.clear();
    await engine.apply(text("two", "[content]"));
    expect(engine.hosts.files.get("h:/a")).toBe("two");
  });

  for (const [names, message] of [
    ["[conten]", 'The argument "conten" does not exist. Did you mean content?'],
    ['["content"]', "Write argument names without quotes"],
    ["content", "must be a list of arguments"],
    ["[ssh.nothing]", 'In ssh.nothing: The argument "nothing" does not exist'],
  ] as const) {
    test(`rejects ${names}`, async () => {
      const [problem] = await engine.problems(text("one", names));
      expect(problem).toContain(message);
    });
  }
});

test("replaces the requested instances as well as any tainted instance", async () => {
  const text = `${file("a", "/a")}${file("b", "/b")}${file("c", "/c")}`;
  engine.hosts.failing.set("h:/c", "partly");
  await engine.apply(text);
  engine.hosts.failing.clear();
  const replace = ["test_file.a", "test_file.b"];
  expect(summarizeActions(await engine.plan(text, { replace }))).toEqual({
    "test_file.a": "replace requested",
    "test_file.b": "replace requested",
    "test_file.c": "replace last_apply_failed",
  });
});

test("enforces prevent_destroy for -replace, replace_triggered_by and the removal of a host", async () => {
  const text = (hosts: string, content = "x") =>
    `resource "test_file" "t" {\n  path = "/t"\n  content = "${content}"\n}\n` +
    `resource "test_file" "web__a" {\n  for_each = toset(${hosts})\n  path = "/a"\n  ssh = {\n    address = each.key\n  }\n  lifecycle {\n    prevent_destroy = true\n    replace_triggered_by = [test_file.t]\n  }\n}\n`;
  await engine.apply(text('["h1", "h2"]'));
  const prevented = [expect.stringContaining("Instance cannot be destroyed")];
  expect(await engine.problems(text('["h1", "h2"]'), { replace: ['test_file.web__a["h1"]'] })).toEqual(
    prevented,
  );
  expect(await engine.problems(text('["h1", "h2"]', "y"))).toEqual([...prevented, ...prevented]);
  expect(await engine.problems(text('["h1"]'))).toEqual(prevented);
});
