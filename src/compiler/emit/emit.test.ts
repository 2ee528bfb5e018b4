import { describe, expect, it } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { findEmbeddedOnlyFeatures } from "../source/embedded-engine-warnings.ts";
import { compileFiles } from "../testing/compile-files.ts";
import { testKinds } from "../testing/kinds.ts";
import { validStep } from "../testing/marked-source.ts";
import { emitHcl } from "./hcl.ts";
import { emitJson } from "./json.ts";

const circuit = (name: string, more = "") =>
  `circuit "${name}" {\n  hosts = { h = "10.0.0.1" }\n  ${more}\n  ${validStep("s")}\n}\n`;

const compile = (files: Readonly<Record<string, string>>) =>
  compileFiles(
    Object.entries(files).map(([name, text]) => new SourceFile(`conf/${name}`, text)),
    { directory: "conf", kinds: testKinds },
  );

const configuration = compile({
  "app.circuit.hcl": circuit("app", "depends_on = [circuit.base]"),
  "base.circuit.hcl": circuit("base"),
  "main.tf": 'variable "x" {\n}\n',
});

describe("emitting a configuration with several files", () => {
  it("generates one file for each circuit file, plus the override file", () => {
    expect(configuration.diagnostics).toEqual([]);
    expect([...emitHcl(configuration).keys()]).toEqual([
      "app.circuit.tf",
      "base.circuit.tf",
      "conn3x_override.tf",
    ]);
    expect([...emitJson(configuration).keys()]).toEqual([
      "app.circuit.tf.json",
      "base.circuit.tf.json",
      "conn3x_override.tf.json",
    ]);
  });

  it("emits dependencies on circuits in other files", () => {
    const text = emitHcl(configuration).get("app.circuit.tf")!;
    expect(text).toContain('resource "conn3x_file" "app__s" {\n');
    expect(text).toContain("  depends_on = [conn3x_file.base__s]\n");
    expect(text).not.toContain('resource "conn3x_file" "base__s"');
  });

  it("names the source file without its directory", () => {
    for (const outputs of [emitHcl(configuration), emitJson(configuration)]) {
      const text = [...outputs.values()].join("");
      expect(text).toContain(".circuit.hcl");
      expect(text).not.toContain("conf/");
    }
  });

  it("ends each file with a single newline", () => {
    for (const outputs of [emitHcl(configuration), emitJson(configuration)]) {
      for (const text of outputs.values()) expect(text).toMatch(/[^\n]\n$/);
    }
  });

  it("groups blocks of the same type in JSON output", () => {
    const text = emitJson(compile({ "a.circuit.hcl": `locals {\n  x = 1\n}\n${circuit("a")}` })).get(
      "a.circuit.tf.json",
    )!;
    const { "//": header, ...members } = JSON.parse(text) as Record<string, unknown>;
    expect(header).toHaveLength(2);
    expect(members).toEqual({
      locals: [
        { x: 1 },
        {
          "//": "a.circuit.hcl:5",
          conn3x_a_hosts: { h: { name: "h", address: "10.0.0.1", port: null, vars: {} } },
        },
        {
          "//": "a.circuit.hcl:4",
          conn3x_a_ssh: "${{ for name, host in local.conn3x_a_hosts : name => { address = host.address } }}",
        },
      ],
      resource: {
        conn3x_file: {
          a__s: {
            "//": "a.circuit.hcl:7",
            for_each: "${local.conn3x_a_hosts}",
            path: "/srv/s",
            ssh: "${local.conn3x_a_ssh[each.key]}",
          },
        },
      },
    });
  });
});

describe("calls that decrypt files", () => {
  const call = 'provider::conn3x::sops("a.yaml")';

  it("are wrapped in sensitive in both output formats, also as arguments", () => {
    const compiled = compile({
      "a.circuit.hcl": `locals {\n  a = provider::conn3x::ansible_vault("b", ${call}.c) # comment\n}\n`,
    });
    const expected = `sensitive(provider::conn3x::ansible_vault("b", sensitive(${call}).c))`;
    expect(emitHcl(compiled).get("a.circuit.tf")).toContain(`${expected} # comment`);
    expect(JSON.parse(emitJson(compiled).get("a.circuit.tf.json")!).locals.a).toBe(`\${${expected}}`);
  });

  it("in a .tf file declare the provider, and cause a warning unless they are inside sensitive", () => {
    const compiled = compile({ "main.tf": `locals {\n  a = sensitive(${call}.a)\n  b = ${call}.b\n}\n` });
    expect([...emitHcl(compiled).keys()]).toEqual(["conn3x_override.tf"]);
    const warnings = findEmbeddedOnlyFeatures(compiled);
    expect(warnings.map(({ code, range }) => [code, range!.file.lineOf(range!.start)])).toEqual([
      ["decrypted-value-not-sensitive", 3],
    ]);
  });
});

describe("the settings that describe the run to the provider", () => {
  const listSettings = (text: string) =>
    emitHcl(compile({ "a.circuit.hcl": text }))
      .get("conn3x_override.tf")!
      .match(/(?:applying|circuit_awaits_hosts) += .*/g)
      ?.map((line) => line.replace(/ +/, " "));
  const machine = 'resource "terraform_data" "machine" {}\n';
  const onMachine = (text: string) => text.replace('"10.0.0.1"', "terraform_data.machine.id") + machine;

  it("announce the steps of hosts that depend on a resource", () => {
    const applying = "applying = terraform.applying";
    expect(listSettings(circuit("a") + machine)).toEqual([applying]);
    expect(listSettings(onMachine(circuit("a")))).toEqual(["circuit_awaits_hosts = true", applying]);
    expect(listSettings(onMachine(circuit("a").replace(validStep("s"), "")))).toEqual([applying]);
  });

  it("are missing from a circuit module, which must not configure the provider", () => {
    expect(listSettings(circuit("a").replace(/hosts = .*/, ""))).toBeUndefined();
  });
});

describe("a setting of a conditional step that interpolates a local value", () => {
  const step = validStep("a", "when = var.enabled").replace('"/srv/a"', '"${local.root}/a"');
  const declare = (value: string) => `locals {\n  root = ${value}\n}\n`;
  function hasFallback(value: string, overrides: Readonly<Record<string, string>> = {}): boolean {
    const compiled = compile({
      "a.circuit.hcl": circuit("app", step),
      "main.tf": `variable "enabled" {}\nvariable "name" {}\n${declare(value)}`,
      ...overrides,
    });
    expect(compiled.diagnostics).toEqual([]);
    return /path += try\(/.test(emitHcl(compiled).get("a.circuit.tf")!);
  }

  it.each(['"/srv"', '"/srv/${var.name}"'])("has no fallback if the value is the string %s", (value) => {
    expect(hasFallback(value)).toBe(false);
  });

  it.each(["var.name", '"${var.name}"', "null"])(
    "has a fallback if the value is %s, which may be null",
    (value) => {
      expect(hasFallback(value)).toBe(true);
    },
  );

  it("has a fallback if an override file may make the value null", () => {
    expect(hasFallback('"/srv"', { "override.tf": declare("var.name") })).toBe(true);
  });
});
