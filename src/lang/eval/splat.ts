/**
 * @module Evaluates the splat expressions `source[*].name` and `source.*.name`, which apply the same steps to each
 * element.
 */
import type { SourceRange } from "../../diagnostics/source.ts";
import { listOf, type Type, tupleOf, typeEquals } from "../../values/type.ts";
import { isUnknown, tupleValue, unknownValue, type Value } from "../../values/value.ts";
import { isElements } from "../../values/walk.ts";
import type { Splat, SplatStep } from "../hcl/tree.ts";
import { attributeOf, elementOf } from "./access.ts";
import { anything, type Evaluator, failed, withMarksOf } from "./evaluator.ts";

/**
 * Evaluates a splat expression. A list or set yields a list. A value that is not a list, tuple or set is treated as a
 * single element, or as empty if it is null.
 */
export function evaluateSplat(expression: Splat, at: Evaluator): Value {
  const apply = prepared(expression.steps, at);
  return splat(at.evaluate(expression.source), apply, expression, at);
}

type Apply = (value: Value, at: Evaluator) => Value;

/** Compiles the steps of a splat into a function. Index keys are evaluated once rather than for each element. */
function prepared(steps: readonly SplatStep[], at: Evaluator): Apply {
  const functions = steps.map((step): Apply => {
    if (step.kind === "attribute") return (value, where) => attributeOf(value, step.name, step, where);
    if (step.kind === "index") {
      const key = at.evaluate(step.key);
      return (value, where) => elementOf(value, key, step.key, where);
    }
    const inner = prepared(step.steps, at);
    return (value, where) => splat(value, inner, step, where);
  });
  return (value, where) => functions.reduce((inner, apply) => apply(inner, where), value);
}

function splat(source: Value, steps: Apply, range: SourceRange, at: Evaluator): Value {
  const { type, data } = source;
  const inner = at.within(at.scope, (source.marks?.size ?? 0) > 0);
  const apply = (value: Value): Value => steps(value, inner);
  const isSequence = type.kind === "tuple" || type.kind === "list" || type.kind === "set";
  if (data === null) {
    if (!isSequence) return withMarksOf(tupleValue([]), source);
    const detail = "Splat expressions (with the * symbol) cannot be applied to null sequences.";
    return failed(at, range, "null-splat", "Splat of null value", detail);
  }
  if (type.kind === "dynamic") return withMarksOf(anything, source);
  if (!isSequence) {
    const value = apply(source);
    // An unknown source may turn out to be null, so the number of elements is unknown.
    return withMarksOf(isUnknown(source) ? anything : tupleValue([value]), source);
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
