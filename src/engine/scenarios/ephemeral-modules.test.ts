/**
 * Tests that ephemeral values pass only through variables and outputs that are declared ephemeral, as in OpenTofu and
 * Terraform.
 */
import { afterEach, beforeEach, expect, test } from "vitest";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { parseTestConfiguration } from "../testing/configuration.ts";
import { type TestEngine, testEngine } from "../testing/engine.ts";

let engine: TestEngine;
beforeEach(() => {
  engine = testEngine();
});
afterEach(() => engine.remove());

const root = (more: string) =>
  `variable "e" {\n  default   = "s3cret"\n  ephemeral = true\n}\nmodule "m" {\n  source = "./m"\n  v      = var.e\n}\n${more}`;
const inner = (variable: string, output: string) =>
  `variable "v" {\n  ${variable}\n}\noutput "o" {\n  value = "<\${var.v}>"\n  ${output}\n}\n`;

async function planDiagnostics(more: string, module: string): Promise<readonly Diagnostic[]> {
  const run = await engine.start("", {
    configuration: parseTestConfiguration(root(more), { "./m": module }),
  });
  await run.close();
  return run.diagnostics;
}
const summarizeWithSource = ({ summary, range }: Diagnostic) => [
  summary,
  range?.file.text.slice(range.start, range.end),
];

test("passes an ephemeral value through an ephemeral variable and output", async () => {
  const module = inner("ephemeral = true", "ephemeral = true");
  expect(await planDiagnostics("locals {\n  x = module.m.o\n}\n", module)).toEqual([]);
  const [stored] = await planDiagnostics('output "x" {\n  value = module.m.o\n}\n', module);
  expect(summarizeWithSource(stored!)).toEqual(["Ephemeral value not allowed", "module.m.o"]);
});

test("rejects an ephemeral value for a non-ephemeral variable at the module call", async () => {
  const found = await planDiagnostics("", inner("type = string", "ephemeral = true"));
  expect(found.map(summarizeWithSource)).toEqual([["Ephemeral value not allowed", "var.e"]]);
  expect(found[0]!.detail).toContain('Variable "v" of module "m"');
});

test("rejects an ephemeral value in a non-ephemeral module output", async () => {
  const found = await planDiagnostics("", inner("ephemeral = true", "sensitive = true"));
  expect(found.map(summarizeWithSource)).toEqual([["Ephemeral value not allowed", '"<${var.v}>"']]);
});
