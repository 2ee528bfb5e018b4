/**
 * Compares compiled circuits with fixture files. Each `expected.tf` was reviewed line by line before it was added, so
 * it specifies the correct output and is not just a snapshot. The fixtures omit the header lines.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { foldSettings } from "../../../src/compiler/emit/fold-settings.ts";
import { emitHcl } from "../../../src/compiler/emit/hcl.ts";
import { emitJson } from "../../../src/compiler/emit/json.ts";
import { blockToJson } from "../../../src/compiler/emit/json-body.ts";
import { expressionToJson } from "../../../src/compiler/emit/json-expression.ts";
import { resourceBlock } from "../../../src/compiler/emit/resource-block.ts";
import { rewriteBody, rewriteExpression } from "../../../src/compiler/lower/rewrite-expression.ts";
import type { Configuration, Resource } from "../../../src/compiler/model.ts";
import { getItemName } from "../../../src/compiler/overrides/merge-block.ts";
import { compileFiles } from "../../../src/compiler/testing/compile-files.ts";
import { withoutBarriers } from "../../../src/compiler/testing/without-barriers.ts";
import { hasErrors } from "../../../src/diagnostics/diagnostic.ts";
import { SourceFile } from "../../../src/diagnostics/source.ts";
import { formatText } from "../../../src/lang/hcl/format/format.ts";
import type { Expression, HclBody } from "../../../src/lang/hcl/syntax-tree.ts";
import { kinds } from "../../../src/resources/index.ts";

const fixtures = join(import.meta.dirname, "../../fixtures/circuits");

const compile = (text: string, name = "main.circuit.hcl"): Configuration =>
  compileFiles([new SourceFile(name, text)], { directory: ".", kinds });

describe.each(readdirSync(fixtures).sort())("circuit %s", (name) => {
  const read = (file: string): string => readFileSync(join(fixtures, name, file), "utf8");
  const configuration = compile(read("main.circuit.hcl"));
  const outputs = emitHcl(configuration);

  it("has no errors", () => {
    expect(configuration.diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  });

  it("compiles to the expected output", () => {
    expect(withoutHeader(outputs.get("main.circuit.tf")!)).toBe(read("expected.tf"));
  });

  it("compiles to canonically formatted HCL", () => {
    expect(formatText(outputs.get("main.circuit.tf")!)).toBe(outputs.get("main.circuit.tf"));
  });

  it("compiles to a configuration that the compiler reads as the same resources", () => {
    const reread = compile(outputs.get("main.circuit.tf")!, "main.tf");
    expect(hasErrors(reread.diagnostics)).toBe(false);
    const shape = ({ resources, locals }: Configuration) => ({
      resources: resources.map(({ address, dependsOn }) => ({ address, dependsOn })).sort(byAddress),
      locals: [...locals.keys()].sort(),
    });
    expect(shape(withoutBarriers(withoutLogins(inlineLoopLocals(reread))))).toEqual(shape(configuration));
  });

  it("compiles to JSON that the compiler reads as the same resources and values", () => {
    const reread = compile(emitJson(configuration).get("main.circuit.tf.json")!, "main.tf.json");
    expect(reread.diagnostics).toEqual([]);
    expect(inJson(withoutBarriers(withoutLogins(inlineLoopLocals(reread))))).toEqual(
      inJson(withoutLogins(configuration)),
    );
    expect(inJson(reread)).toEqual(inJson(compile(read("expected.tf"), "main.tf")));
  });

  it("compiles to the same output regardless of its location", () => {
    expect(emitHcl(compile(read("main.circuit.hcl"), "/some/where/main.circuit.hcl"))).toEqual(outputs);
  });
});

/** Removes the logins, the order checks and the write-only arguments, which only compiled files have in this form. */
const withoutLogins = (configuration: Configuration): Configuration => ({
  ...configuration,
  locals: new Map([...configuration.locals].filter(([name]) => !/^conn3x_.+_(ssh|_order)$/.test(name))),
  resources: configuration.resources.map(({ body, ...resource }) => ({
    ...resource,
    body: {
      ...body,
      items: body.items.filter((item) => !/^(ssh|sensitive_values|execution)$/.test(getItemName(item))),
    },
  })),
});

/** Replaces the local values of steps with `for_each` by their expressions, which the model has in their place. */
function inlineLoopLocals(configuration: Configuration): Configuration {
  const isHoisted = (name: string) => /^conn3x_.+__.+_(for_each|instances)$/.test(name);
  const inline = (expression: Expression) =>
    rewriteExpression(expression, (node) =>
      node.kind === "attributeAccess" && isHoisted(node.name)
        ? configuration.locals.get(node.name)!.expression
        : undefined,
    );
  return {
    ...configuration,
    locals: new Map([...configuration.locals].filter(([name]) => !isHoisted(name))),
    resources: configuration.resources.map((resource) => ({
      ...resource,
      forEach: resource.forEach && inline(resource.forEach),
      body: rewriteBody(resource.body, inline),
      lifecycle: resource.lifecycle && rewriteBody(withoutAddedChecks(resource.lifecycle, resource), inline),
    })),
  };
}

/** Removes the checks of results that the compiler adds when it reads a compiled file. They have the range of their resource. */
const withoutAddedChecks = (body: HclBody, { range }: Resource): HclBody => ({
  ...body,
  items: body.items.filter(({ start, end }) => start !== range.start || end !== range.end),
});

/** Returns every resource, local value, output and variable default as a sorted list of JSON strings. */
function inJson({ resources, locals, variables, outputs }: Configuration): readonly string[] {
  const named = [...locals.values(), ...outputs.values()];
  const defaults = [...variables.values()].flatMap((one) => (one.default === undefined ? [] : [one.default]));
  return [
    ...resources.map((resource) => JSON.stringify(blockToJson(resourceBlock(resource, locals)))),
    ...named.map(({ name, expression }) =>
      JSON.stringify([name, expressionToJson(foldSettings(expression))]),
    ),
    ...defaults.map((value) => JSON.stringify(expressionToJson(value))),
  ].sort();
}

const withoutHeader = (text: string): string => text.split("\n").slice(3).join("\n");

const byAddress = (a: { readonly address: string }, b: { readonly address: string }): number =>
  a.address < b.address ? -1 : 1;

describe("the override file", () => {
  it("names the provider by its full address", () => {
    const outputs = emitHcl(compile('circuit "a" {\n  hosts = {}\n}\n'));
    expect(withoutHeader(outputs.get("conn3x_override.tf")!).split("\n\n")[0]).toBe(
      'terraform {\n  required_providers {\n    conn3x = {\n      source = "registry.opentofu.org/conn3x/conn3x"\n    }\n  }\n}',
    );
  });

  it("is not written if there is no circuit file", () => {
    expect(emitHcl(compile("locals {\n}\n", "main.tf"))).toEqual(new Map());
  });
});
