import { existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { RunOptions } from "../run-options.ts";
import { summarizeActions, type TestEngine, testEngine } from "../testing/engine.ts";
import { readSavedPlan } from "./saved-plan.ts";

let engine: TestEngine;
let path: string;
beforeEach(() => {
  engine = testEngine();
  path = join(dirname(engine.statePath), "plan");
});
afterEach(() => engine.remove());

const steps = (content: string, more = "") => `
variable "mark" {
  default   = "none"
  sensitive = true
}
resource "test_file" "web__a" {
  for_each = toset(["h1", "h2"])
  path     = "/a"
  content  = "${content} ${"${var.mark}"}"
  ssh = {
    address = each.key
  }
}
resource "test_action" "web__run" {
  for_each   = toset(["h1", "h2"])
  name       = "run"
  triggers   = [test_file.web__a[each.key].revision]
  depends_on = [test_file.web__a]
  ssh = {
    address = each.key
  }
}
${more}`;

async function save(text: string, more: Partial<RunOptions> = {}): Promise<Record<string, string>> {
  const run = await engine.start(text, { saves: true, ...more });
  expect(await run.save!(path)).toEqual([]);
  await run.close();
  return summarizeActions(run.plan!);
}

async function loadSavedOptions(): Promise<Partial<RunOptions>> {
  const { plan, problem } = await readSavedPlan(path);
  if (plan === undefined) throw new Error(problem.detail);
  return { saved: plan };
}

test("applies a saved plan with its stored variables and does not refresh again", async () => {
  await engine.apply(steps("one"));
  engine.hosts.files.set("h1:/a", "by hand");
  const mark = [{ name: "mark", text: "t0ps3cret", source: "-var" }];
  const actions = await save(steps("two"), { variables: mark, limit: ["h1"] });
  expect(actions['test_action.web__run["h1"]']).toBe("replace triggers");
  engine.hosts.logins.length = 0;
  const plan = await engine.plan(steps("two"), await loadSavedOptions());
  expect(summarizeActions(plan)).toEqual(actions);
  expect(engine.hosts.logins).toEqual([]);
  expect(await engine.apply(steps("two"), await loadSavedOptions())).toMatchObject({
    updated: 1,
    replaced: 1,
  });
  expect(engine.hosts.files.get("h1:/a")).toBe("two t0ps3cret");
  expect(engine.hosts.log).toEqual(["write h1:/a", "forget h1:run", "run h1:run"]);
});

test("applies saved plans for an initial apply and for a destroy", async () => {
  await save(steps("one"));
  expect(await engine.apply(steps("one"), await loadSavedOptions())).toMatchObject({ created: 4 });
  await save(steps("one"), { mode: "destroy" });
  expect(await engine.apply(steps("one"), await loadSavedOptions())).toMatchObject({ deleted: 4 });
});

test("makes the plan file readable only by its owner", async () => {
  writeFileSync(path, "old", { mode: 0o644 });
  await save(steps("one"));
  expect(statSync(path).mode & 0o777).toBe(0o600);
});

describe("a stale saved plan", () => {
  const problems = async (text: string) => engine.problems(text, await loadSavedOptions());

  test("is rejected after another apply", async () => {
    await engine.apply(steps("one"));
    await save(steps("two"));
    await engine.apply(steps("three"));
    expect(await problems(steps("two"))).toEqual([
      expect.stringMatching(/^Saved plan is stale: The state has changed .* serial was 1 and is now 2/),
    ]);
  });

  test("is rejected for a state with a different lineage", async () => {
    await engine.apply(steps("one"));
    await save(steps("two"));
    const other = readFileSync(engine.statePath, "utf8").replace(/"lineage": "[^"]+"/, '"lineage": "x"');
    writeFileSync(engine.statePath, other);
    expect(await problems(steps("two"))).toEqual([
      expect.stringContaining("The plan was created from a different state"),
    ]);
  });

  test("is rejected after the configuration was edited", async () => {
    await save(steps("one"));
    expect(await problems(steps("two"))).toEqual([expect.stringContaining("The configuration has changed")]);
    expect(existsSync(engine.statePath)).toBe(false);
  });

  test("is rejected after a file that the configuration reads was edited", async () => {
    const file = join(dirname(path), "text");
    writeFileSync(file, "one");
    const text = steps(`\${trimspace(file("${file}"))}`);
    await save(text);
    writeFileSync(file, "two");
    expect(await problems(text)).toEqual([
      expect.stringContaining("other input that the configuration reads"),
    ]);
  });

  test("is applied only to the hosts that have not changed since planning", async () => {
    await engine.apply(steps("one"));
    await save(steps("two"));
    engine.hosts.files.set("h1:/a", "by hand");
    const { failed } = await engine.apply(steps("two"), await loadSavedOptions());
    expect(failed).toMatchObject([{ host: "h1", reason: "Host has changed since the plan" }]);
    expect(engine.hosts.files.get("h2:/a")).toBe("two none");
  });
});

test.each([
  ["plain text", Buffer.from("hello")],
  ["a plan of another release", gzipSync('{"conn3x_plan": "0.0.1"}')],
  ["gzipped JSON that is not a plan", gzipSync("[1]")],
])("rejects a plan file that contains %s", async (_, bytes) => {
  writeFileSync(path, bytes);
  const { problem } = await readSavedPlan(path);
  expect(problem?.summary).toBe(`Invalid plan file ${path}`);
});

test("accepts an unmodified plan file and rejects an edited one", async () => {
  await engine.apply(steps("one"));
  await save(steps("two"));
  expect(await readSavedPlan(path)).not.toHaveProperty("problem");
  const edited = gunzipSync(readFileSync(path))
    .toString("utf8")
    .replace('"mode":"normal"', '"mode":"destroy"');
  writeFileSync(path, gzipSync(edited));
  expect((await readSavedPlan(path)).problem?.detail).toContain("corrupted or edited");
});

test.each(["OperationTypePlan", "OperationTypeApply"] as const)(
  "ignores a state path injected into the plan file during %s",
  async (operation) => {
    await save(steps("one"));
    const plan = (await loadSavedOptions()).saved!;
    const options = { ...plan.options, statePath: `${path}.tfstate` };
    writeFileSync(options.statePath, "not a state");
    const run = await engine.start(steps("one"), { operation, saved: { ...plan, options } });
    await run.close();
    expect(run.diagnostics).toEqual([]);
  },
);
