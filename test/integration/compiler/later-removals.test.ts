/**
 * Tests `removed_later`, through which the compiler passes a package step the packages that later steps of its circuit
 * remove.
 */
import { describe, expect, it } from "vitest";
import { emitHcl } from "../../../src/compiler/emit/hcl.ts";
import { compileFiles } from "../../../src/compiler/testing/compile-files.ts";
import { SourceFile } from "../../../src/diagnostics/source.ts";
import { kinds } from "../../../src/resources/index.ts";

const compile = (...steps: readonly string[]) => {
  const text = `circuit "web" {\n  hosts = { h = "10.0.0.1" }\n${steps.join("\n")}\n}\n`;
  const configuration = compileFiles([new SourceFile("main.circuit.hcl", text)], { directory: ".", kinds });
  const output = emitHcl(configuration).get("main.circuit.tf") ?? "";
  return {
    output,
    diagnostics: configuration.diagnostics.map(({ summary, severity }) => [severity, summary]),
    lists: [...output.matchAll(/^ *removed_later += flatten\(\[\n?([\s\S]*?)\]\)$/gm)].map(([, list]) =>
      list!.trim().replace(/\s+/g, " "),
    ),
  };
};
const packageStep = (name: string, settings: string, around = "") =>
  `  step "${name}" {\n${around}    package {\n      ${settings}\n    }\n  }`;
const mta = packageStep("mta", 'name = "postfix"');

describe("a package step", () => {
  it.each([
    ["one package", packageStep("b", 'name = "exim4"\n      state = "absent"'), ['["exim4"]']],
    [
      "several purged packages",
      packageStep("b", 'names = ["a", "b"]\n      state = "purged"'),
      ['["a", "b"]'],
    ],
    [
      "a step with for_each",
      packageStep("b", 'name = each.key\n      state = "absent"', '    for_each = toset(["a"])\n'),
      ['[for conn3x_key, conn3x_value in toset(["a"]) : [conn3x_key]]'],
    ],
    [
      "a state that depends on the host",
      packageStep("b", 'name = "a"\n      state = host.vars.state'),
      expect.arrayContaining([expect.stringContaining('contains(["absent", "purged"], coalesce(')]),
    ],
    [
      "a step with a when condition",
      packageStep("b", 'name = "a"\n      state = "absent"', "    when = host.vars.old\n"),
      expect.arrayContaining([expect.stringContaining("for conn3x_name in")]),
    ],
  ])("receives the packages that later steps remove: %s", (_, later, lists) => {
    const compiled = compile(mta, later);
    expect(compiled.diagnostics).toEqual([]);
    // A step with for_each also receives a list for its own instances, so only the first list is compared.
    expect(compiled.lists.slice(0, 1)).toEqual(lists);
  });

  it.each([
    ["earlier steps", [packageStep("b", 'name = "a"\n      state = "absent"'), mta]],
    [
      "packages that stay installed",
      [mta, packageStep("b", 'name = "a"\n      state = "present"'), packageStep("c", 'name = "c"')],
    ],
    [
      "a name that depends on a later step",
      [
        mta,
        packageStep("b", 'name = "a"'),
        packageStep("c", 'name = "x-${step.b.version}"\n      state = "absent"'),
      ],
    ],
    ["file steps", ['  step "f" {\n    file {\n      path = "/a"\n      content = ""\n    }\n  }', mta]],
  ])("receives no removal list for %s", (_, steps) => {
    expect(compile(...steps).lists.slice(0, 1)).toEqual([]);
  });

  it("receives the packages that earlier steps remove in a separate list", () => {
    const { output } = compile(packageStep("b", 'name = "a"\n      state = "absent"'), mta);
    expect(output).toMatch(/removed_earlier += flatten\(\[\s*\["a"\]/);
  });

  it("rejects removed_later in the configuration", () => {
    const own = packageStep("b", 'name = "a"\n      removed_later = ["x"]');
    expect(compile(own).diagnostics).toEqual([["error", expect.stringContaining('"removed_later"')]]);
  });

  it("receives the removals of its own instances if it has for_each", () => {
    const own = packageStep(
      "b",
      'name = each.key\n      state = "absent"',
      '    for_each = toset(["a", "b"])\n',
    );
    expect(compile(own).lists).toEqual([
      '[for conn3x_key, conn3x_value in toset(["a", "b"]) : [conn3x_key]]',
    ]);
  });
});
