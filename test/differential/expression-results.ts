/**
 * @module Loads the test expressions and evaluates them with our evaluator, formatting the results like the engine's
 * console.
 */
import { readFileSync } from "node:fs";
import { hasErrors } from "../../src/diagnostics/diagnostic.ts";
import { SourceFile } from "../../src/diagnostics/source.ts";
import { evaluate } from "../../src/lang/eval/evaluate.ts";
import { createFunctionTable } from "../../src/lang/eval/functions/function-table.ts";
import { createScope } from "../../src/lang/eval/scope.ts";
import { parseExpression } from "../../src/lang/hcl/parse/parse.ts";
import { showValue } from "../../src/values/format-value.ts";
import { boolType, dynamicType, listOf, numberType, setOf, stringType } from "../../src/values/type.ts";
import { objectValue, unknownValue } from "../../src/values/value.ts";
import { failure } from "./console.ts";

/**
 * A configuration whose locals are unknown until apply: a string, a number, a bool, a list, a set and a value of any
 * type.
 */
export const configuration = `
resource "terraform_data" "made" {
  input = "x"
}
locals {
  string = terraform_data.made.id
  number = parseint(terraform_data.made.id, 10)
  bool   = terraform_data.made.id == "x"
  list   = split(",", terraform_data.made.id)
  set    = toset(split(",", terraform_data.made.id))
  any    = terraform_data.made.output
}`;

const unknowns = objectValue({
  string: unknownValue(stringType),
  number: unknownValue(numberType, { notNull: true }),
  bool: unknownValue(boolType),
  list: unknownValue(listOf(stringType), { notNull: true }),
  set: unknownValue(setOf(stringType), { notNull: true }),
  any: unknownValue(dynamicType),
});

const scope = createScope({ local: unknowns }, createFunctionTable({ baseDirectory: "/nonexistent" }));

export function evaluateLikeConsole(text: string): string {
  const { expression, diagnostics } = parseExpression(new SourceFile("expression", text));
  if (hasErrors(diagnostics)) return `not parsed: ${diagnostics[0]!.detail}`;
  const outcome = evaluate(expression, scope);
  return hasErrors(outcome.diagnostics) ? failure : showValue(outcome.value, 2);
}

/**
 * Reads the expressions for an engine from `expressions.txt`, which has one per line. Lines that start with `#` are
 * comments. `# only: tofu` or `# only: terraform` restricts a paragraph to that engine.
 */
export function loadExpressions(engine: string): readonly string[] {
  const source = readFileSync(new URL("expressions.txt", import.meta.url), "utf8");
  return source.split(/\n\n+/).flatMap((paragraph) => {
    const only = /^# only: (\w+)$/m.exec(paragraph)?.[1];
    if (only !== undefined && only !== engine) return [];
    return paragraph.split("\n").filter((line) => line !== "" && !line.startsWith("#"));
  });
}
