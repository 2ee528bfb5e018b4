import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { collectVariables } from "./variables.ts";

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-variables-"));
});

afterEach(() => rmSync(directory, { recursive: true }));

const writeTestFile = (name: string, text: string): string => {
  const path = join(directory, name);
  writeFileSync(path, text);
  return path;
};

const collect = (lists: readonly (readonly ["var" | "var-file", string])[] = [], environment = {}) =>
  collectVariables(
    directory,
    environment,
    lists.map(([name, value]) => ({ name, value })),
  );

/** Returns the name and source text of each input, in order. */
const formatInputs = (result: ReturnType<typeof collect>): string[] =>
  result.inputs.map(({ name, text }) => `${name}: ${text}`);

describe("collectVariables", () => {
  it("reads the same sources as OpenTofu, in the same order", () => {
    writeTestFile("b.auto.tfvars", "x = 5\n");
    writeTestFile("a.auto.tfvars.json", '{"x": 4}');
    writeTestFile("terraform.tfvars", "x = 2\n");
    writeTestFile("terraform.tfvars.json", '{"x": 3}');
    writeTestFile("other.tfvars", "x = 99\n");
    const file = writeTestFile("given.tfvars", "x = 7\n");
    const result = collect(
      [
        ["var", "x=6"],
        ["var-file", file],
        ["var", "x=8"],
      ],
      { TF_VAR_x: "1", HOME: "/" },
    );
    expect(formatInputs(result)).toEqual(["x: 1", "x: 2", "x: 3", "x: 4", "x: 5", "x: 6", "x: 7", "x: 8"]);
    expect(result.diagnostics).toEqual([]);
  });

  it("treats values from files as expressions and -var values as raw strings", () => {
    writeTestFile("terraform.tfvars", 'name = "a"\nlist = [\n  1, # one\n  2,\n]\n');
    const { inputs } = collect([["var", "name=b = c"]]);
    expect(inputs.map(({ name, text, form }) => [name, text, form])).toEqual([
      ["name", '"a"', "expression"],
      ["list", "[\n  1, # one\n  2,\n]", "expression"],
      ["name", "b = c", undefined],
    ]);
  });

  it("converts JSON values to HCL syntax", () => {
    writeTestFile(
      "terraform.tfvars.json",
      String.raw`{"a": "x\b\f\\b\"${"$"}{y}", "b": {"c": [1, null, true]}}`,
    );
    expect(formatInputs(collect())).toEqual([
      String.raw`a: "x\u0008\u000c\\b\"$${"$"}{y}"`,
      'b: {"c"=[1,null,true]}',
    ]);
  });

  it.each<[string, string, string]>([
    ["terraform.tfvars", 'variable "x" {}\n', "Unexpected block in variables file"],
    ["terraform.tfvars.json", "[1]", "Invalid variables file"],
    ["terraform.tfvars.json", "{", "Invalid JSON"],
    ["terraform.tfvars.json", '{"x": 1, "x": 2}', "Duplicate attribute"],
  ])("reports an error if %s contains %j", (name, text, summary) => {
    writeTestFile(name, text);
    expect(collect().diagnostics.map((diagnostic) => diagnostic.summary)).toEqual([summary]);
  });

  it("warns about the value that a repeated key of a JSON object replaces", () => {
    writeTestFile("terraform.tfvars.json", '{"x": [{"a": 1, "b": {"a": 1}, "a": 2}]}');
    expect(collect().diagnostics).toMatchObject([
      { severity: "warning", code: "duplicate-object-key", range: { start: 8 } },
    ]);
  });

  it("preserves the precision of JSON numbers and ignores comments", () => {
    writeTestFile("terraform.tfvars.json", '{"//": "why", "x": 12345678901234567890.5, "y": 1e400}');
    expect(formatInputs(collect())).toEqual(["x: 12345678901234567890.5", "y: 1e400"]);
  });

  it("records the source range of each value", () => {
    writeTestFile("terraform.tfvars", "\uFEFFx = 1\ny = [\n  2\n]\n");
    writeTestFile("a.auto.tfvars.json", '{\n  "z": {"a": 1}\n}');
    const places = collect().inputs.map(({ name, range }) => [
      name,
      range?.file.position(range.start),
      range?.file.text.slice(range.start, range.end),
    ]);
    expect(places).toEqual([
      ["x", { line: 1, column: 5, byte: 7 }, "1"],
      ["y", { line: 2, column: 5, byte: 13 }, "[\n  2\n]"],
      ["z", { line: 2, column: 8, byte: 9 }, '{"a": 1}'],
    ]);
  });

  it("keeps the valid values of a file with syntax errors and marks the result as incomplete", () => {
    writeTestFile("terraform.tfvars", "x = 1\ny = [,]\nblock {\n}\nz = 3\n");
    const { inputs, incomplete } = collect();
    expect(inputs.map(({ name, form }) => [name, form])).toEqual([
      ["x", "expression"],
      ["y", "broken"],
      ["z", "expression"],
    ]);
    expect(incomplete).toBe(true);
    writeTestFile("terraform.tfvars", "x = 1\nblock {\n}\n");
    expect(collect().incomplete).toBe(false);
    writeTestFile("terraform.tfvars.json", "{");
    expect(collect().incomplete).toBe(true);
  });

  it("rejects a file that is not valid UTF-8", () => {
    writeFileSync(join(directory, "terraform.tfvars"), Buffer.from([0x78, 0x3d, 0x22, 0xff, 0x22]));
    expect(collect().diagnostics.map(({ detail }) => detail)).toEqual([
      "The file is not valid UTF-8. Save it with the UTF-8 encoding.",
    ]);
  });

  it("ignores an unreadable directory, which the configuration loader reports", () => {
    const missing = join(directory, "missing");
    expect(collectVariables(missing, {}, [])).toEqual({ inputs: [], diagnostics: [], incomplete: false });
  });

  it("rejects spaces around a variable name but preserves spaces in the value", () => {
    for (const argument of ["x = 1", " x=1", "x =1"]) {
      const result = collect([["var", argument]]);
      expect(result.inputs).toEqual([]);
      expect(result.diagnostics.map(({ summary }) => summary)).toEqual([
        "Invalid variable name in -var option",
      ]);
    }
    expect(formatInputs(collect([["var", "x= 1=2"]]))).toEqual(["x:  1=2"]);
  });

  it("reports a missing file and a missing variable name without printing the value", () => {
    const { diagnostics } = collect([
      ["var-file", join(directory, "missing")],
      ["var", "s3cret"],
    ]);
    expect(diagnostics.map(({ summary }) => summary)).toEqual([
      `Failed to read ${join(directory, "missing")}`,
      "Missing variable name in -var option",
    ]);
    expect(JSON.stringify(diagnostics)).not.toContain("s3cret");
  });
});
