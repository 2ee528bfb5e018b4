/**
 * @module Evaluates the splat expressions `source[*].name` and `source.*.name`, which access the same attribute or
 * index on each element.
 */

import type { SourceRange } from "../../diagnostics/source.ts";
import { isElements } from "../../values/nested-values.ts";
import { listOf, type Type, tupleOf, typeEquals } from "../../values/type.ts";
import { isUnknown, tupleValue, unknownValue, type Value } from "../../values/value.ts";
import type { SplatAccessStep, SplatExpression } from "../hcl/syntax-tree.ts";
import { getAttribute, getElement } from "./attribute-and-index-access.ts";
import { dynamicUnknown, type Evaluator, reportFailure, withMarksOf } from "./evaluator.ts";
import { evaluateOperand } from "./unevaluated-operands.ts";

/**
 * Evaluates a splat expression. A list or set yields a list. A value that is not a list, tuple or set is treated as a
 * single element, or as empty if it is null.
 */
export function evaluateSplat(expression: SplatExpression, evaluator: Evaluator): Value {
  const apply = compileSteps(expression.steps, evaluator);
  return applySplat(evaluateOperand(expression.source, evaluator), apply, expression, evaluator);
}

type SplatElementMapper = (value: Value, evaluator: Evaluator) => Value;

/**
 * Compiles the accesses that follow `[*]` into a function. Index keys are evaluated once rather than for each element.
 */
function compileSteps(steps: readonly SplatAccessStep[], evaluator: Evaluator): SplatElementMapper {
  const functions = steps.map((step): SplatElementMapper => {
    if (step.kind === "attribute")
      return (value, elementEvaluator) => getAttribute(value, step.name, step, elementEvaluator);
    if (step.kind === "index") {
      const key = evaluateOperand(step.key, evaluator);
      return (value, elementEvaluator) => getElement(value, key, step.key, elementEvaluator);
    }
    const inner = compileSteps(step.steps, evaluator);
    return (value, elementEvaluator) => applySplat(value, inner, step, elementEvaluator);
  });
  return (value, elementEvaluator) =>
    functions.reduce((inner, apply) => apply(inner, elementEvaluator), value);
}

function applySplat(
  source: Value,
  steps: SplatElementMapper,
  range: SourceRange,
  evaluator: Evaluator,
): Value {
  const { type, data } = source;
  const inner = evaluator.withScope(evaluator.scope, (source.marks?.size ?? 0) > 0);
  const apply = (value: Value): Value => steps(value, inner);
  const isSequence = type.kind === "tuple" || type.kind === "list" || type.kind === "set";
  if (data === null) {
    if (!isSequence) return withMarksOf(tupleValue([]), source);
    const detail = "Splat expressions (with the * symbol) cannot be applied to null sequences.";
    return reportFailure(evaluator, range, "null-splat", "Splat of null value", detail);
  }
  if (type.kind === "dynamic") return withMarksOf(dynamicUnknown, source);
  if (!isSequence) {
    const value = apply(source);
    // An unknown source may turn out to be null, so the number of elements is unknown.
    return withMarksOf(isUnknown(source) ? dynamicUnknown : tupleValue([value]), source);
  }
  if (!isElements(data)) return withMarksOf(unknownResult(type, apply), source);
  return withMarksOf(knownResult(type, data.map(apply), apply), source);
}

type SequenceType = Extract<Type, { kind: "list" | "set" | "tuple" }>;

function knownResult(type: SequenceType, values: readonly Value[], apply: (value: Value) => Value): Value {
  if (type.kind === "tuple") return tupleValue(values);
  const element = values[0]?.type ?? apply(unknownValue(type.element)).type;
  // With a dynamic element type, the results can differ in type and cannot form a list.
  if (!values.every((value) => typeEquals(value.type, element))) return tupleValue(values);
  return { type: listOf(element), data: values };
}

function unknownResult(type: SequenceType, apply: (value: Value) => Value): Value {
  if (type.kind === "tuple") {
    return unknownValue(tupleOf(type.elements.map((element) => apply(unknownValue(element)).type)));
  }
  return unknownValue(listOf(apply(unknownValue(type.element)).type), { notNull: true });
}
