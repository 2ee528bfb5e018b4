import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { kinds } from "../../resources/index.ts";
import { compileFiles } from "../testing/compile-files.ts";

function compile(template: string, settings = "", source = '"${path.module}/a.j2"') {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-jinja-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, "a.j2"), template);
  writeFileSync(join(directory, "fact.j2"), "{{ ansible_fqdn }}");
  const text = `circuit "db" {\nhosts = { d = "192.0.2.2" }\nstep "a" {\nassert { condition = true }\n}\n}
circuit "web" {\nhosts = { h = "192.0.2.1" }\nstep "a" {\ntemplate {\npath = "/a"\nsource = ${source}\n${settings}\n}\n}\n}\n`;
  return compileFiles([new SourceFile(join(directory, "main.circuit.hcl"), text)], { directory, kinds });
}

test.each<[template: string, settings: string, gathered: readonly string[]]>([
  ["{{ port }} {{ ansible_managed }} {{ ansible_host }}", "", []],
  ["{{ ansible_fqdn }}", 'vars = { ansible_fqdn = "a" }', []],
  ["{{ hostvars[groups.all[0]].ansible_host }}", "hosts = circuit.db.hosts", []],
  ["{{ ansible_facts['os_family'] }}", "", ["web"]],
  ["{{ ansible_eth0.mtu }}", "", ["web"]],
  ["{% include 'fact.j2' %}", "", ["web"]],
  ["{% include name %}", "", ["web"]],
  ["{{ port }}", 'uses = ["ansible_fqdn"]', ["web"]],
  ["{{ hostvars[inventory_hostname].ansible_fqdn }}", "", ["web"]],
  ["{{ groups.all | map('extract', hostvars, 'ansible_fqdn') }}", "", ["web shared"]],
  ["{{ hostvars.d.ansible_facts.fqdn }}", "hosts = circuit.db.hosts", ["db shared", "web"]],
])("%s with %j gathers the facts of %j", (template, settings, gathered) => {
  const { diagnostics, resources } = compile(template, settings);
  expect(diagnostics).toEqual([]);
  const facts = resources.filter(({ type }) => type === "conn3x_facts");
  expect(facts.map(({ origin }) => `${origin!.circuit}${origin!.sharesFacts ? " shared" : ""}`)).toEqual(
    gathered,
  );
});

test.each([
  ["\n{% if %}", "", undefined, "invalid-jinja-template", "a.j2:2: "],
  ["\n{{ a | nonsense }}", "", undefined, "unsupported-jinja-feature", "a.j2:2: "],
  ["", "uses = [host.name]", undefined, "literal-required", "cannot be an expression"],
  ["", "syntax = host.name", undefined, "literal-required", '"jinja" or "hcl"'],
  ["", "trim_blocks = false", "host.name", "unsupported-argument", 'syntax = "jinja"'],
])("reports %j with %j", (template, settings, source, code, detail) => {
  expect(compile(template, settings, source).diagnostics).toMatchObject([
    { code, detail: expect.stringContaining(detail) },
  ]);
});
