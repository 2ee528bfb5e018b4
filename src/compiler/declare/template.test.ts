import { expect, test } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { kinds } from "../../resources/index.ts";
import { emitHcl } from "../emit/hcl.ts";
import { compileFiles } from "../testing/compile-files.ts";

function compile(settings: string) {
  const text = `circuit "web" {\nhosts = { h = "192.0.2.1" }\nstep "a" {\ntemplate {\npath = "/a"\n${settings}\n}\n}\n}\n`;
  return compileFiles([new SourceFile("main.circuit.hcl", text)], { directory: ".", kinds });
}

test.each([
  ['source = "t"', 'content = templatefile("t", {})'],
  ['source = "t"\nvars = { n = host.name }', 'content = templatefile("t", { n = each.key })'],
  ['source = "t"\nvars = null\nsecret = true', 'secret_content = templatefile("t", {})'],
])("compiles %j to a file whose template receives only its vars", (settings, content) => {
  const emitted = emitHcl(compile(settings)).get("main.circuit.tf")?.replace(/\s+/g, " ");
  expect(emitted).toContain('resource "conn3x_file" "web__a"');
  expect(emitted).toContain(` ${content} `);
});

test.each([
  ["", 'Missing required setting "source" in "template"'],
  ['sorce = "t"', 'Unknown setting "sorce"'],
  ['source = "t"\ncontent = "x"', 'Unknown setting "content"'],
  ['source = "t"\nsecret = host.name == "h"', '"secret" must be a literal value'],
])("reports exactly one error for %j", (settings, summary) =>
  expect(compile(settings).diagnostics).toMatchObject([{ summary }]),
);
