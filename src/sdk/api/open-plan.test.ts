import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { toPlain } from "../../values/plain-data.ts";
import { openPlan } from "./open-plan.ts";

const before = process.cwd();
let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-api-"));
  process.chdir(directory);
  const text = 'variable "given" {\n  type = any\n}\n\noutput "given" {\n  value = var.given\n}\n';
  writeFileSync("main.tf", text);
});
afterEach(() => {
  delete process.env.TF_WORKSPACE;
  process.chdir(before);
  rmSync(directory, { recursive: true });
});

test.each([["it's ${var.given} %{ if true }"], [12345678901], [null], [true]])(
  "passes the variable value %j literally inside objects and lists",
  async (value) => {
    const given = { "a ${b}": [value, { deep: value }] };
    const run = await openPlan({ variables: { given } });
    expect(run.diagnostics).toEqual([]);
    expect(run.plan!.outputs.map(({ after }) => toPlain(after!))).toEqual([given]);
    expect(await run.close()).toEqual([]);
  },
);

test("uses the state of the selected workspace", async () => {
  process.env.TF_WORKSPACE = "prod";
  const run = await openPlan({ variables: { given: 1 } });
  expect(run.diagnostics).toEqual([]);
  expect(existsSync("terraform.tfstate.d/prod")).toBe(true);
  expect(existsSync("terraform.tfstate")).toBe(false);
  await run.close();
});

test("enforces the configuration's analyzers", { timeout: 60_000 }, async () => {
  writeFileSync("main.circuit.hcl", 'analyzer "small" { source = "small.yaml" }');
  writeFileSync(
    "small.yaml",
    "rules: [{ id: r, description: Large, scope: deployment, expression: plan.variables.given.value < 2 }]",
  );
  const run = await openPlan({ variables: { given: 2 } });
  expect(run).toMatchObject({ plan: undefined, diagnostics: [{ summary: "Large [small/r]" }] });
  await expect(run.apply()).rejects.toThrow(RangeError);
  expect(await run.close()).toEqual([]);
});
