/**
 * Tests that unrelated errors are reported in the same run as syntax errors, and that follow-up errors are suppressed.
 */
import { describe, expect, it } from "vitest";
import { SourceFile } from "../diagnostics/source.ts";
import { compileFiles } from "./testing/compile-files.ts";
import { testKinds } from "./testing/kinds.ts";

/** Compiles the files, which are keyed by name, and formats each diagnostic as `LINE SUMMARY`. */
function diagnoseFiles(files: Readonly<Record<string, string>>): readonly string[] {
  const sources = Object.entries(files).map(([name, text]) => new SourceFile(name, text));
  const { diagnostics } = compileFiles(sources, { directory: ".", kinds: testKinds });
  return diagnostics.map(({ summary, range }) => `${range!.file.lineOf(range!.start)} ${summary}`);
}

const diagnoseText = (text: string): readonly string[] => diagnoseFiles({ "main.circuit.hcl": text });

const inCircuit = (content: string): string =>
  `circuit "web" {\n  hosts = { a = "10.0.0.1" }\n${content}\n}\n`;

const step = (content: string, name = "s"): string => `  step "${name}" {\n${content}\n  }`;

const file = (content: string): string => `    file {\n${content}\n    }`;

describe("unrelated errors in a configuration with a syntax error", () => {
  it.each<[title: string, text: string, ...wanted: string[]]>([
    [
      "ignores the value of a duplicate argument but reports other errors",
      'locals {\n  a = 1\n  a = local.nope\n  b = local.none\n}\noutput "x" {}\n',
      "3 Duplicate attribute",
      '4 Undeclared local value "none"',
      '6 Missing required argument "value" in "output"',
    ],
    [
      "reports errors in the other settings of the same block",
      inCircuit(step(file('      path = "/x"\n      path = "/y"\n      modee = "0644"'))),
      "6 Duplicate attribute",
      '7 Unknown setting "modee"',
    ],
    [
      "reports errors in other local values",
      "locals {\n  a = f(1 2)\n  b = var.x\n  c = local.a\n}\n",
      "2 Missing comma",
      '3 Undeclared variable "x"',
    ],
    [
      "reports errors in the other steps of the same circuit",
      inCircuit(
        `${step(`${file("      path = '/x'")}\n    notify = [handler.n]`)}\n${step(file('      pth = "/y"'), "t")}`,
      ),
      "5 Invalid single quotes",
      '7 Unknown handler "n"',
      '11 Unknown setting "pth"',
    ],
    [
      "reports errors in other blocks after an unparsable line",
      'variable "v" {\n  default 1\n}\noutput "x" {\n  value = var.w\n}\n',
      '2 Missing "="',
      '5 Undeclared variable "w"',
    ],
  ])("%s", (_, text, ...wanted) => {
    expect(diagnoseText(text)).toEqual(wanted);
  });

  it("reports errors in other files after an unclosed brace, except for names that the broken file may declare", () => {
    expect(
      diagnoseFiles({
        "a.circuit.hcl": 'variable "v" {\n',
        "b.circuit.hcl": 'output "x" {\n  value = var.w\n  valeu = 1\n}\n',
      }),
    ).toEqual(["1 Unclosed brace", '3 Unknown argument "valeu"']);
  });

  it("reports the other errors in a JSON file with an invalid template", () => {
    const text = `{"locals": {\n"a": "\${f(}",\n"b": "\${local.none}",\n"b": 1}}`;
    expect(diagnoseFiles({ "a.tf.json": text }).map((line) => line.replace(/^(2) .*/, "$1 …"))).toEqual([
      "2 …",
      '3 Undeclared local value "none"',
      "4 Duplicate attribute",
    ]);
  });
});

it.each([
  'variable "v" {\n  sensitive true\n}\n',
  'variable "v" {\n  sensitive = tru e\n}\n',
  'variable "v" {\n  sensitive = local.x\n}\n',
])("treats a variable as sensitive if its sensitive argument is invalid: %j", (text) => {
  const sources = [new SourceFile("main.tf", text)];
  const { variables } = compileFiles(sources, { directory: ".", kinds: testKinds });
  expect(variables.get("v")?.sensitive).toBe(true);
});

describe("follow-up errors after a syntax error", () => {
  it.each<[title: string, text: string, wanted: string]>([
    ["a required argument", 'output "x" {\n  value 1\n}\n', '2 Missing "="'],
    [
      "an argument that must be a literal",
      'variable "v" {\n  sensitive = , true\n}\n',
      "2 Invalid expression",
    ],
    ["a circuit's hosts", 'circuit "a" {\n  hosts {} x\n}\n', "2 Missing newline after block"],
    ["a local value", "locals {\n  a 1\n  b = local.a\n}\n", '2 Missing "="'],
    ["a variable", 'variable "a" , {\n}\nlocals {\n  b = var.a\n}\n', '1 Missing "{"'],
    ["a circuit", `circuit "a" , {\n}\n${inCircuit("  depends_on = [circuit.a]")}`, '1 Missing "{"'],
    [
      "a step",
      inCircuit(`  step "a" , {\n  }\n${step(file('      path = step.a.path\n      content = ""'))}`),
      '3 Missing "{"',
    ],
    ["a step's kind", inCircuit(step("    file , {\n    }")), '4 Missing "="'],
    ["a kind's setting", inCircuit(step(file('      path "/x"'))), '5 Missing "{"'],
    [
      "the for_each of a step that an output refers to",
      `${inCircuit(step(`    for_each toset(["x"])\n${file('      path = "/x"\n      content = ""')}`))}output "o" {\n  value = conn3x_file.web__s["a/x"].nope\n}\n`,
      '4 Missing "{"',
    ],
    [
      "a handler",
      inCircuit(
        `${step(`${file('      path = "/x"\n      content = ""')}\n    notify = [handler.h]`)}\n  handler "h" , {\n  }`,
      ),
      '10 Missing "{"',
    ],
    [
      "a notify list",
      inCircuit(
        `${step(`${file('      path = "/x"\n      content = ""')}\n    notify = [handler h]`)}\n  handler "h" {\n    service {\n      name = "x"\n      action = "reload"\n    }\n  }`,
      ),
      "8 Missing comma",
    ],
    [
      "a step whose resource an output refers to",
      `output "o" {\n  value = conn3x_file.web__t["a"].path\n}\n${inCircuit('  step "t" , {\n  }')}`,
      '6 Missing "{"',
    ],
  ])("reports only the syntax error in %s", (_, text, wanted) => {
    expect(diagnoseText(text)).toEqual([wanted]);
  });
});
