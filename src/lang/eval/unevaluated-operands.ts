/**
 * @module Rejects computations with an inventory value whose Jinja template is not evaluated. Such a value can be stored
 * in a collection and passed on, for example to `provider::conn3x::jinja`, but any other use would give a wrong result.
 */
import type { SourceRange } from "../../diagnostics/source.ts";
import { unevaluatedVariableError } from "../../diagnostics/unevaluated-variable.ts";
import { isElements } from "../../values/nested-values.ts";
import { describeUnevaluated, findUnevaluated, isUnevaluated } from "../../values/unevaluated-value.ts";
import type { Value } from "../../values/value.ts";
import type { Expression } from "../hcl/syntax-tree.ts";
import { dynamicUnknown, type Evaluator } from "./evaluator.ts";

/** Reports an error for an unevaluated inventory value, and returns an unknown value. */
export function reportUnevaluated(
  value: Value,
  { file, start, end }: SourceRange,
  evaluator: Evaluator,
): Value {
  evaluator.report(unevaluatedVariableError(describeUnevaluated(value), { range: { file, start, end } }));
  return dynamicUnknown;
}

/** Evaluates an expression whose value is used in a computation, and rejects an unevaluated inventory value. */
export function evaluateOperand(expression: Expression, evaluator: Evaluator): Value {
  const value = evaluator.evaluate(expression);
  return isUnevaluated(value) ? reportUnevaluated(value, expression, evaluator) : value;
}

/** The functions whose results depend on nested values of any type. */
const deepFunctions = new Set(
  "contains distinct format formatlist index jsonencode toset yamlencode".split(" "),
);

/** Returns the unevaluated inventory value that a function would compute with, if an argument has one. */
export function findUnevaluatedArgument(name: string, position: number, value: Value): Value | undefined {
  if (deepFunctions.has(name)) return findUnevaluated(value);
  if (name === "flatten") return findInSequences(value);
  if (!isUnevaluated(value)) return undefined;
  const isPassedOn = /^provider::|sensitive$/.test(name) || (name === "lookup" && position === 2);
  return isPassedOn ? undefined : value;
}

function findInSequences(value: Value): Value | undefined {
  if (!isElements(value.data)) return isUnevaluated(value) ? value : undefined;
  return value.data.map(findInSequences).find((found) => found !== undefined);
}
