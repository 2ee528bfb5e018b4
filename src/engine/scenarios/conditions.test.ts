/**
 * Tests `precondition` and `postcondition` blocks, which fail during the plan or, if their value is unknown, during the
 * apply.
 */
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { parseTestConfiguration } from "../testing/configuration.ts";
import { type TestEngine, testEngine } from "../testing/engine.ts";

let engine: TestEngine;
beforeEach(() => {
  engine = testEngine();
});
afterEach(() => engine.remove());

const condition = (kind: string, text: string, message = '"Not so."'): string =>
  `lifecycle {\n ${kind} {\n condition = ${text}\n error_message = ${message}\n }\n }\n`;

const file = (name: string, more = "", content = "one"): string =>
  `resource "test_file" "${name}" {\n path = "/${name}"\n content = "${content}"\n ${more}}\n`;

const paths = () => [...engine.hosts.files.keys()];

describe("conditions during the plan", () => {
  test.each([
    [
      "a false precondition",
      file("a", condition("precondition", "1 > 2")),
      "Resource precondition failed: Not so.",
    ],
    [
      "a false postcondition",
      file("a", condition("postcondition", 'self.content == "two"', '"It is ${self.content}."')),
      "Resource postcondition failed: It is one.",
    ],
    [
      "a false output precondition",
      `${file("a")}output "o" {\n value = 1\n precondition {\n condition = test_file.a.content == "two"\n error_message = "Not so."\n }\n}\n`,
      "Output precondition failed: Not so.",
    ],
    [
      "a condition that is not a boolean",
      file("a", condition("precondition", "[]")),
      "Invalid precondition result: The condition must evaluate to true or false.",
    ],
    [
      "a false condition with a sensitive message",
      file("a", condition("precondition", "false", 'sensitive("secret")')),
      "Resource precondition failed: The condition is false. Its error message cannot be shown because it is sensitive, unknown or not a string.",
    ],
  ])("reports an error and changes nothing for %s", async (_, text, expected) => {
    expect(await engine.problems(text)).toEqual([expected]);
    expect(paths()).toEqual([]);
  });

  test("reports the address of the instance whose condition failed", async () => {
    const text = `resource "test_file" "a" {
  for_each = { x = "1", y = "2" }
  path     = "/${"${each.key}"}"
  content  = each.value
  ${condition("precondition", 'each.value == "1"')}
}`;
    const run = await engine.start(text);
    await run.close();
    expect(run.diagnostics.map(({ address }) => address)).toEqual(['test_file.a["y"]']);
  });

  test("accepts a true condition that refers to each and to other resources", async () => {
    const text =
      file("a") +
      `resource "test_file" "b" {
  for_each = { x = "1" }
  path     = "/b"
  content  = each.value
  ${condition("precondition", 'each.value == "1" && test_file.a.content == "one"')}
}`;
    expect((await engine.plan(text)).diagnostics).toEqual([]);
  });

  test("skips conditions during a destroy", async () => {
    await engine.apply(file("a"));
    const broken = file("a", condition("precondition", "false"));
    const outcome = await engine.apply(broken, { mode: "destroy" });
    expect(outcome).toMatchObject({ deleted: 1, failed: [] });
  });
});

describe("conditions that are unknown until the apply", () => {
  const unknown = 'test_file.a.revision == ""';

  test("skips an instance and its dependents if its precondition fails", async () => {
    const text =
      file("a") + file("b", condition("precondition", unknown)) + file("c", "depends_on = [test_file.b]\n");
    expect((await engine.plan(text)).diagnostics).toEqual([]);
    const outcome = await engine.apply(text);
    expect(outcome.diagnostics.map(({ summary, detail }) => `${summary}: ${detail}`)).toEqual([
      "Resource precondition failed: Not so.",
    ]);
    expect(outcome).toMatchObject({ created: 1, failed: [{ address: "test_file.b" }] });
    expect(paths()).toEqual(["here:/a"]);
  });

  test("stores an instance untainted and skips its dependents if its postcondition fails", async () => {
    const text =
      file("a", condition("postcondition", 'self.revision == ""')) +
      file("b", "depends_on = [test_file.a]\n");
    const outcome = await engine.apply(text);
    expect(outcome).toMatchObject({ failed: [{ address: "test_file.a" }] });
    expect(paths()).toEqual(["here:/a"]);
    expect(engine.state().resources.map(({ name, instances }) => [name, instances[0]!.status])).toEqual([
      ["a", undefined],
    ]);
  });

  test("evaluates the conditions of an unchanged instance at the end of the apply", async () => {
    const b = file("b", condition("postcondition", 'length(test_file.a.revision) == 0 || self.path == "/x"'));
    await engine.apply(file("a") + file("b"));
    const outcome = await engine.apply(file("a", "", "two") + b);
    expect(outcome.diagnostics.map(({ summary, severity }) => [severity, summary])).toEqual([
      ["error", "Resource postcondition failed"],
    ]);
  });

  test("keeps the previous value of an output whose precondition fails", async () => {
    const output = (limit: string) =>
      `output "o" {\n value = test_file.a.revision\n precondition {\n condition = test_file.a.revision ${limit}\n error_message = "Not so."\n }\n}\n`;
    await engine.apply(file("a") + output('!= ""'));
    const before = engine.state().outputs;
    const outcome = await engine.apply(file("a", "", "two") + output('== ""'));
    expect(outcome.diagnostics.map(({ summary }) => summary)).toEqual(["Output precondition failed"]);
    expect(engine.state().outputs).toEqual(before);
  });
});

test("stores condition results in the state in OpenTofu's format", async () => {
  const text = `resource "test_file" "a" {
  for_each = { x = "1" }
  path     = "/a"
  content  = each.value
  ${condition("precondition", 'each.key == "x"')}
}
output "o" {
  value = 1
  precondition {
    condition     = test_file.a["x"].path == "/a"
    error_message = "x"
  }
}`;
  await engine.apply("", { configuration: parseTestConfiguration(text) });
  expect(engine.state().check_results).toEqual([
    {
      object_kind: "output_value",
      config_addr: "output.o",
      status: "pass",
      objects: [{ object_addr: "output.o", status: "pass" }],
    },
    {
      object_kind: "resource",
      config_addr: "test_file.a",
      status: "pass",
      objects: [{ object_addr: 'test_file.a["x"]', status: "pass" }],
    },
  ]);
});

test("includes condition results in the plan, with status unknown for deferred and untargeted conditions", async () => {
  const known = condition("postcondition", 'self.content == "one"');
  const later = condition("postcondition", 'self.revision != ""');
  const text = file("a", known) + file("b", later) + file("c");
  const result = (name: string, status: string) => {
    const about = { kind: "resource", address: `test_file.${name}`, status };
    return { ...about, instances: [{ ...about, messages: [] }] };
  };
  expect((await engine.plan(text)).checks).toMatchObject([result("a", "pass"), result("b", "unknown")]);
  await engine.apply(text);
  expect((await engine.plan(text)).checks).toMatchObject([result("a", "pass"), result("b", "pass")]);
  expect((await engine.plan(text, { target: ["test_file.a"] })).checks).toMatchObject([
    result("a", "pass"),
    { address: "test_file.b", status: "unknown", instances: [] },
  ]);
});
