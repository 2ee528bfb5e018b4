import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { emitHcl } from "../emit/hcl.ts";
import { emitJson } from "../emit/json.ts";
import { emitTree } from "../emit/module-tree-files.ts";
import type { Configuration } from "../model.ts";
import { withHeader, withJsonHeader } from "../outputs/generated-file-header.ts";
import { writeOutputs } from "../outputs/write-generated-files.ts";
import { testKinds } from "../testing/kinds.ts";
import { loadConfiguration } from "./load-configuration.ts";

const circuit = (name: string) =>
  `circuit "${name}" {\n  hosts = { h = "10.0.0.1" }\n  step "s" {\n    file {\n      path = "/a"\n    }\n  }\n}\n`;

describe("loading a directory", () => {
  let directory: string;
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), "conn3x-load-"));
  });
  afterEach(() => rm(directory, { recursive: true }));

  const load = async (files: Readonly<Record<string, string | Uint8Array>>) => {
    for (const [name, text] of Object.entries(files)) {
      await mkdir(dirname(join(directory, name)), { recursive: true });
      await writeFile(join(directory, name), text);
    }
    return loadConfiguration(directory, { kinds: testKinds });
  };

  it("loads circuit files and OpenTofu files together, sorted by name", async () => {
    const configuration = await load({
      "b.circuit.hcl": circuit("web"),
      "a.tf": 'variable "x" {\n}\n',
      "c.tofu": "locals {\n  y = 1\n}\n",
      "notes.txt": "not ours {",
    });
    expect(configuration.diagnostics).toEqual([]);
    expect(configuration.directory).toBe(directory);
    expect(configuration.files.map((file) => file.name)).toEqual(
      ["a.tf", "b.circuit.hcl", "c.tofu"].map((name) => join(directory, name)),
    );
    expect(configuration.resources.map((resource) => resource.address)).toEqual(["conn3x_file.web__s"]);
    expect([...configuration.variables.keys()]).toEqual(["x"]);
    expect([...configuration.locals.keys()]).toEqual(["conn3x_web_hosts", "y"]);
  });

  it.each(["site", "modules/site"])("suggests the ./ prefix for the module source %s", async (source) => {
    const { diagnostics, unsupportedBlocks } = await load({
      "a.tf": `module "m" {\nsource = "${source}"\n}\n`,
    });
    expect(diagnostics.map(({ detail }) => detail)).toEqual([expect.stringContaining(`"./${source}"?`)]);
    expect(unsupportedBlocks).toEqual([]);
  });

  it("loads files in JSON syntax", async () => {
    const configuration = await load({
      "main.circuit.hcl.json": JSON.stringify({
        circuit: {
          web: { hosts: { h: "10.0.0.1" }, step: { s: { file: { path: "/srv/${host.name}" } } } },
        },
      }),
      "vars.tf.json": JSON.stringify({ variable: { x: { default: 1 } } }),
      "main.circuit.tf.json": withJsonHeader("main.circuit.hcl.json", { locals: {} }),
    });
    expect(configuration.diagnostics).toEqual([]);
    expect(configuration.resources.map((resource) => resource.address)).toEqual(["conn3x_file.web__s"]);
    expect([...configuration.variables.keys()]).toEqual(["x"]);
  });

  it("skips generated files", async () => {
    const configuration = await load({
      "main.circuit.hcl": circuit("web"),
      "main.circuit.tf": withHeader("main.circuit.hcl", 'resource "conn3x_file" "web__s" {\n}\n'),
      "conn3x_override.tf": withHeader("the circuit files", "terraform {\n}\n"),
    });
    expect(configuration.diagnostics).toEqual([]);
    expect(configuration.files).toHaveLength(1);
  });

  it.each([
    ["zz_override.tf", withHeader("main.circuit.hcl", 'resource "conn3x_file" "web__s" { mode = "0666" }\n')],
    ["copy.tf.json", withJsonHeader("main.circuit.hcl", { locals: { a: 1 } })],
    ["copy.circuit.hcl", withHeader("main.circuit.hcl", circuit("copy"))],
  ])("reads %s as a source although it has the header of a generated file", async (name, text) => {
    const { diagnostics, files } = await load({ "main.circuit.hcl": circuit("web"), [name]: text });
    expect(diagnostics).toEqual([]);
    expect(files.map((file) => file.name)).toContain(join(directory, name));
  });

  it.each([
    "main.circuit.tofu",
    "main.circuit.tofu.json",
    "conn3x_override.tofu",
    "conn3x_override.tofu.json",
  ])("rejects %s, which OpenTofu would read instead of a generated file", async (name) => {
    const { diagnostics } = await load({
      "main.circuit.hcl": circuit("web"),
      [name]: name.endsWith(".json") ? "{}" : "",
    });
    expect(diagnostics).toMatchObject([{ severity: "error", code: "output-file-shadowed" }]);
  });

  it("warns about a generated file that was edited manually", async () => {
    const configuration = await load({
      "main.circuit.hcl": circuit("web"),
      "main.circuit.tf": `${withHeader("main.circuit.hcl", "locals {\n}\n")}# mine\n`,
    });
    const name = join(directory, "main.circuit.tf");
    expect(configuration.diagnostics).toMatchObject([
      { severity: "warning", summary: `Generated file ${name} was modified` },
    ]);
  });

  it("produces the same output when the generated files already exist", async () => {
    for (const emit of [emitHcl, emitJson]) {
      const first = emit(await load({ "main.circuit.hcl": circuit("web") }));
      const { actions } = await writeOutputs(directory, first);
      expect(actions.length).toBeGreaterThanOrEqual(2);
      const second = emit(await load({}));
      expect(second).toEqual(first);
      expect(await writeOutputs(directory, second)).toEqual({ actions: [], diagnostics: [] });
    }
  });

  it("includes the byte order mark in byte offsets", async () => {
    const { diagnostics } = await load({ "main.tf": '\ufeffoutput "x" {\n  value = var.nope\n}\n' });
    const { file, start } = diagnostics[0]!.range!;
    // The expected position was recorded from a real engine.
    expect(file.position(start)).toEqual({ line: 2, column: 11, byte: 26 });
  });

  it("removes a byte order mark", async () => {
    const { diagnostics, resources } = await load({ "main.circuit.hcl": `\ufeff${circuit("web")}` });
    expect(diagnostics).toEqual([]);
    expect(resources).toHaveLength(1);
  });

  it.each([
    ["an empty directory", {}, "No configuration files"],
    ["invalid JSON", { "a.tf.json": "{" }, "Invalid JSON"],
    [
      "an override without an original",
      { "a_override.tf": "locals {\n  a = 1\n}\n" },
      "Missing declaration to override",
    ],
  ])("reports an error for %s", async (_, files, summary) => {
    const { diagnostics } = await load(files as Record<string, string>);
    expect(diagnostics).toMatchObject([{ severity: "error", summary }]);
  });

  it("rejects a file that is not valid UTF-8", async () => {
    const { diagnostics } = await load({ "a.tf": new Uint8Array([0x23, 0xff, 0xfe]) });
    expect(diagnostics).toMatchObject([
      { severity: "error", detail: "The file is not valid UTF-8. Save it with the UTF-8 encoding." },
    ]);
  });

  it("reports a directory that does not exist", async () => {
    const { diagnostics } = await loadConfiguration(join(directory, "missing"), { kinds: testKinds });
    expect(diagnostics).toMatchObject([
      { severity: "error", summary: `Failed to read ${join(directory, "missing")}` },
    ]);
  });

  it("rejects a circuit in a file that OpenTofu reads directly", async () => {
    const { diagnostics } = await load({ "main.tf": circuit("web") });
    expect(diagnostics.map(({ summary }) => summary)).toEqual([
      "A circuit is not allowed in an OpenTofu file",
    ]);
  });

  describe("with modules", () => {
    const call = (name: string, source: string, more = "") =>
      `module "${name}" {\n  source = "${source}"\n${more}}\n`;
    const summaries = (configuration: Configuration) =>
      configuration.diagnostics.map(({ summary }) => summary);

    it("compiles the circuits of a local module into files in the module's directory", async () => {
      const configuration = await load({
        "main.circuit.hcl": `${circuit("base")}${call("web", "./modules/web", '  name = "x"\n')}`,
        "modules/web/web.circuit.hcl": `variable "name" {\n}\n${circuit("web")}${call("inner", "../inner")}`,
        "modules/inner/main.tf": 'output "y" {\n  value = 1\n}\n',
      });
      expect(configuration.diagnostics).toEqual([]);
      const web = configuration.modules.get("web")!;
      expect(web).toMatchObject({ name: "web", source: "./modules/web", dependsOn: [] });
      expect([...web.inputs.keys()]).toEqual(["name"]);
      expect(web.configuration!.resources.map(({ address }) => address)).toEqual(["conn3x_file.web__s"]);
      expect(
        emitTree(configuration, emitHcl).map(({ directory: at, outputs }) => [at, [...outputs.keys()]]),
      ).toEqual([
        ["", ["main.circuit.tf", "conn3x_override.tf"]],
        [join("modules", "web"), ["web.circuit.tf", "conn3x_override.tf"]],
        [join("modules", "inner"), []],
      ]);
    });

    it("loads a module only once when it is called twice", async () => {
      const configuration = await load({
        "main.tf": call("a", "./m") + call("b", "./m/../m"),
        "m/main.tf": "varible {\n}\n",
      });
      expect(configuration.modules.get("a")!.configuration).toBe(
        configuration.modules.get("b")!.configuration,
      );
      expect(summaries(configuration)).toEqual(['Unknown block "varible"']);
      expect(configuration.diagnostics[0]!.range!.file.name).toBe(join(directory, "m", "main.tf"));
    });

    it("does not load or validate registry modules", async () => {
      const configuration = await load({
        "main.tf": call("a", "example.org/a/b/c", "  x = 1\n"),
      });
      expect(configuration.diagnostics).toEqual([]);
      expect(configuration.modules.get("a")!.configuration).toBeUndefined();
    });

    it.each<[string, Readonly<Record<string, string>>, string]>([
      ["a missing module directory", { "main.tf": call("a", "./m") }, "Module not found"],
      [
        "a recursive module call",
        { "main.tf": call("a", "./m"), "m/main.tf": call("b", "../n"), "n/main.tf": call("a", "../m") },
        "Recursive module call",
      ],
      [
        "a module block without a source",
        { "main.tf": 'module "a" {\n}\n' },
        'Missing source for module "a"',
      ],
      [
        "an unknown input variable",
        { "main.tf": call("a", "./m", "  nmae = 1\n"), "m/main.tf": 'variable "name" {\n  default = 1\n}\n' },
        'Module "a" has no variable "nmae"',
      ],
      [
        "a missing required variable",
        { "main.tf": call("a", "./m"), "m/main.tf": 'variable "name" {\n}\n' },
        'Missing required variable "name" for module "a"',
      ],
      [
        "a reference to an unknown output",
        {
          "main.tf": `${call("a", "./m")}locals {\n  x = module.a.adress\n}\n`,
          "m/main.tf": 'output "address" {\n  value = 1\n}\n',
        },
        'Module "a" has no output "adress"',
      ],
      [
        "a reference without the required instance key",
        {
          "main.tf": `${call("a", "./m", "  count = 2\n")}locals {\n  x = module.a.address\n}\n`,
          "m/main.tf": 'output "address" {\n  value = 1\n}\n',
        },
        "Missing instance key for module.a",
      ],
      [
        "a reference to an undeclared module",
        { "main.tf": "locals {\n  x = module.a.y\n}\n" },
        'Undeclared module "a"',
      ],
    ])("reports %s", async (_, files, summary) => {
      const configuration = await load(files);
      expect(summaries(configuration)).toEqual([summary]);
      expect(configuration.diagnostics[0]!.range).toBeDefined();
    });
  });
});
