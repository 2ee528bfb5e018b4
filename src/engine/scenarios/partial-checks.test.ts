/**
 * Tests checks and conditions in refresh-only, targeted and destroy runs. The expected results are those of OpenTofu
 * 1.12.6 for the same configuration with `terraform_data`, except that Conn3x validates all variables in a targeted
 * run.
 */
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { Plan } from "../plan.ts";
import { parseTestConfiguration } from "../testing/configuration.ts";
import { type TestEngine, testEngine } from "../testing/engine.ts";

let engine: TestEngine;
beforeEach(() => {
  engine = testEngine();
});
afterEach(() => engine.remove());

const condition = (kind: string, text: string, message: string) =>
  `${kind} {\n condition = ${text}\n error_message = "${message}"\n }\n`;
const file = (name: string, conditions: string) =>
  `resource "test_file" "${name}" {\n path = "/${name}"\n content = "1"\n lifecycle {\n${conditions}}\n}\n`;

/** Returns a configuration whose conditions compare values with `limit`. All conditions pass if `limit` is 0. */
const site = (limit: number) => `
variable "v" {
  default = 3
  ${condition("validation", "var.v > 2", "v small")}
}
${file("a", condition("precondition", `var.v > ${limit}`, "pre a") + condition("postcondition", `var.v > ${limit} && self.content == "1"`, "post a"))}
${file("b", condition("postcondition", 'self.content == "1"', "post b"))}
check "c" {
  ${condition("assert", `tonumber(test_file.b.content) > ${limit}`, "check c")}
}
output "o" {
  value = test_file.b.content
  ${condition("precondition", 'test_file.b.content == "1"', "out o")}
}
output "bad" {
  value = var.v
  ${condition("precondition", `var.v > ${limit}`, "out bad")}
}`;

/** Formats each check result as `ADDRESS STATUS: INSTANCE STATUS MESSAGES …`. */
const formatChecks = ({ checks = [] }: Plan): readonly string[] =>
  checks.map(
    ({ address, status, instances }) =>
      `${address} ${status}:${instances.map((one) => ` ${one.address} ${[one.status, ...one.messages].join(", ")}`).join("")}`,
  );
const formatDiagnostics = ({ diagnostics }: Plan) =>
  diagnostics.map(({ severity, detail }) => `${severity}: ${detail}`).sort();

describe("refresh-only", () => {
  test("reports failed conditions as warnings and includes them in the plan", async () => {
    await engine.apply(site(0));
    const plan = await engine.plan(site(10), { mode: "refresh-only" });
    expect(formatDiagnostics(plan)).toEqual(
      ["check c", "out bad", "post a", "pre a"].map((text) => `warning: ${text}`),
    );
    expect(formatChecks(plan)).toEqual([
      "check.c fail: check.c fail, check c",
      "output.bad fail: output.bad fail, out bad",
      "output.o pass: output.o pass",
      "test_file.a fail: test_file.a fail, pre a, post a",
      "test_file.b pass: test_file.b pass",
      "var.v pass: var.v pass",
    ]);
  });

  test("evaluates conditions against the refreshed objects and stores the results", async () => {
    await engine.apply(site(0));
    engine.hosts.files.set([...engine.hosts.files.keys()].find((path) => path.endsWith("/b"))!, "2");
    const run = await engine.start(site(0), { mode: "refresh-only" });
    expect(formatDiagnostics(run.plan!)).toEqual(["warning: out o", "warning: post b"]);
    await run.apply();
    await run.close();
    expect(engine.state().check_results).toContainEqual({
      object_kind: "resource",
      config_addr: "test_file.b",
      status: "fail",
      objects: [{ object_addr: "test_file.b", status: "fail", failure_messages: ["post b"] }],
    });
  });

  test("evaluates only the conditions that do not depend on objects that have yet to be created", async () => {
    const plan = await engine.plan(site(10), { mode: "refresh-only" });
    expect(formatDiagnostics(plan)).toEqual([
      "warning: The condition depends on values that are not known yet. It will be checked when this plan is applied.",
      "warning: out bad",
      "warning: pre a",
    ]);
    expect(formatChecks(plan)).toContain("check.c unknown: check.c unknown");
  });
});

test("evaluates only the targeted conditions and marks the others as unknown", async () => {
  await engine.apply(site(0));
  const more = { target: ["test_file.b"] };
  const plan = await engine.plan(site(10), more);
  expect(formatDiagnostics(plan)).toEqual([]);
  const known = ["test_file.b pass: test_file.b pass", "var.v pass: var.v pass"];
  const unknown = ["check.c unknown:", "output.bad unknown:", "output.o unknown:", "test_file.a unknown:"];
  expect(formatChecks(plan)).toEqual([...unknown, ...known]);
  expect(formatChecks(await engine.plan(site(10), { ...more, mode: "refresh-only" }))).toEqual([
    ...unknown,
    ...known,
  ]);
  await engine.apply(site(10), more);
  expect(engine.state().check_results).toContainEqual({
    object_kind: "check",
    config_addr: "check.c",
    status: "unknown",
    objects: null,
  });
});

test("evaluates no conditions during a destroy", async () => {
  await engine.apply(site(0));
  const plan = await engine.plan(site(10), { mode: "destroy" });
  expect(formatDiagnostics(plan)).toEqual([]);
  expect(formatChecks(plan)).toEqual([
    "check.c unknown:",
    "output.bad unknown: output.bad unknown",
    "output.o unknown: output.o unknown",
    "test_file.a unknown:",
    "test_file.b unknown:",
    "var.v unknown:",
  ]);
});

test("passes a resource without instances, and groups the results of all module instances", async () => {
  const inner = `variable "n" {}\n${file("a", condition("precondition", "var.n < 2", "n"))}`;
  const text = `module "m" {\n source = "./m"\n for_each = { a = 1, b = 1 }\n n = each.value\n}
resource "test_file" "none" {\n count = 0\n path = "/n"\n lifecycle {\n${condition("precondition", "path.module == path.root", "x")}}\n}\n`;
  const more = { configuration: parseTestConfiguration(text, { "./m": inner }) };
  expect(formatChecks(await engine.plan("", more))).toEqual([
    'module.m.test_file.a pass: module.m["a"].test_file.a pass module.m["b"].test_file.a pass',
    "test_file.none pass:",
  ]);
  expect(formatChecks(await engine.plan("", { ...more, mode: "destroy" }))).toEqual([
    "module.m.test_file.a unknown:",
    "test_file.none unknown:",
  ]);
});
