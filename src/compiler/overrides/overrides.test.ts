/** Tests the rules for override files that have no counterpart in OpenTofu, or that a plan does not show. */
import { expect, test } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { maskExcerpt } from "../../diagnostics/source-masking.ts";
import { kinds } from "../../resources/index.ts";
import { checkProviderRequirements } from "../source/provider-requirement.ts";
import { compileFiles } from "../testing/compile-files.ts";

const compile = (files: Readonly<Record<string, string>>, options = {}) =>
  compileFiles(
    Object.entries(files).map(([name, text]) => new SourceFile(name, `${text}\n`)),
    { directory: ".", kinds, ...options },
  );

const circuit =
  'circuit "web" {\nhosts = { a = "a" }\nstep "motd" {\nfile {\npath = "/etc/motd"\ncontent = ""\n}\n}\n}';
const requirement = (entry: string): string => `terraform {\nrequired_providers {\nconn3x = ${entry}\n}\n}`;

test.each([
  ['resource "conn3x_file" "web__motd" { for_each = {} }', "unsupported-override"],
  ['resource "conn3x_file" "web__motd" { other = 1 }', "unsupported-argument"],
  ["locals { conn3x_web_hosts = {} }", "missing-override-base"],
  ["locals { conn3x_main_checksum = null }", "unsupported-override"],
  [circuit.replace("web", "other"), "extension-in-opentofu-file"],
])("rejects an override that would break a circuit: %s", (text, code) => {
  expect(compile({ "main.circuit.hcl": circuit, "override.tf": text }).diagnostics).toMatchObject([{ code }]);
});

test.each([
  ["its own hosts", circuit],
  ["the hosts of its caller", circuit.replace('hosts = { a = "a" }', "")],
])("overrides the login in a module that runs on %s", (_, text) => {
  const override = 'resource "conn3x_file" "web__motd" {\nssh = { address = "b" }\n}';
  const { diagnostics } = compile(
    { "m/main.circuit.hcl": text, "m/override.tf": override },
    { directory: "m", isModule: true },
  );
  expect(diagnostics).toEqual([]);
});

test("replaces a cloud block with the backend of an override file", () => {
  const { backend, unsupportedBlocks, diagnostics } = compile({
    "a_override.tf": 'terraform {\nbackend "http" {}\n}',
    "main.tf": "terraform {\ncloud {}\n}",
    "override.tf": 'terraform {\nbackend "local" {}\n}',
  });
  expect([backend?.type, unsupportedBlocks, diagnostics]).toEqual(["local", [], []]);
});

test("masks the overriding default of a sensitive variable in source excerpts", () => {
  const { files } = compile({
    "main.tf": 'variable "a" { sensitive = true }',
    "override.tf": 'variable "a" { default = "hunter2" }',
  });
  expect(maskExcerpt(files[1]!, 0, files[1]!.text.length)).not.toContain("hunter2");
});

test.each([
  ["versions.tf", '{ source = "conn3x/conn3x" }', []],
  ["versions.tf", '{ source = "example.com/acme/conn3x" }', ["conflicting-provider-source"]],
  ["versions.tf", '{ version = "1.0.0" }', ["missing-provider-source"]],
  ["versions.tf", '"1.0.0"', ["missing-provider-source"]],
  ["override.tf", '{ version = "1.0.0" }', ["missing-provider-source"]],
])("checks the provider requirement of a module: %s, %s", (name, entry, codes) => {
  const modules = new Map([["./a", compile({ [name]: requirement(entry) })]]);
  const root = `${requirement('{ source = "registry.opentofu.org/conn3x/conn3x" }')}\nmodule "a" { source = "./a" }`;
  expect(
    checkProviderRequirements(compile({ "main.tf": root }, { modules })).map(({ code }) => code),
  ).toEqual(codes);
});
