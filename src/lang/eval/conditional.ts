/** @module Evaluates conditional expressions: `condition ? then : otherwise`. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { BigFloat } from "../../values/big-float.ts";
import { convert, isConversionError } from "../../values/convert.ts";
import { friendlyTypeName } from "../../values/format-type.ts";
import { divideString, withDivision } from "../../values/secrets/division.ts";
import { boolType, type Type, typeEquals } from "../../values/type.ts";
import { findUnevaluated } from "../../values/unevaluated-value.ts";
import { unify } from "../../values/unify.ts";
import { isUnknown, Unknown, type Value, type ValuePayload } from "../../values/value.ts";
import type { ConditionalExpressionNode } from "../hcl/syntax-tree.ts";
import { dynamicUnknown, type Evaluator, reportFailure, withMarksOf } from "./evaluator.ts";
import type { EvaluationResult } from "./function-definition.ts";
import { evaluateOperand, reportUnevaluated } from "./unevaluated-operands.ts";

export function evaluateConditional(expression: ConditionalExpressionNode, evaluator: Evaluator): Value {
  return selectBranch(
    evaluator,
    expression,
    { range: expression.condition, value: evaluateOperand(expression.condition, evaluator) },
    evaluator.tryEvaluate(expression.then),
    evaluator.tryEvaluate(expression.otherwise),
  );
}

/**
 * Selects one of two evaluated branches and converts it to the common type of both.
 *
 * Only the diagnostics of the selected branch are reported, so `x == null ? 0 : x.size` does not fail when `x` is null.
 */
export function selectBranch(
  evaluator: Evaluator,
  range: SourceRange,
  condition: { readonly range: SourceRange; readonly value: Value },
  then: EvaluationResult,
  otherwise: EvaluationResult,
): Value {
  const type = commonType(then.value, otherwise.value);
  if (type === undefined) {
    const unevaluated = findUnevaluated(then.value) ?? findUnevaluated(otherwise.value);
    if (unevaluated !== undefined) return reportUnevaluated(unevaluated, range, evaluator);
    const difference = describeDifference(then.value.type, otherwise.value.type);
    return reportFailure(
      evaluator,
      range,
      "inconsistent-conditional-types",
      "Inconsistent conditional result types",
      `The true and false result expressions must have consistent types. ${difference}.`,
    );
  }
  if (condition.value.data === null) {
    const detail = "The condition value is null. Conditions must either be true or false.";
    return reportFailure(evaluator, condition.range, "null-condition", "Null condition", detail);
  }
  if (isUnknown(condition.value)) {
    const unknownResult = resultForUnknownCondition(type, then.value, otherwise.value);
    return withMarksOf(unknownResult, condition.value, then.value, otherwise.value);
  }
  const bool = convert(condition.value, boolType);
  if (isConversionError(bool)) {
    const detail = "The condition expression must be of type bool.";
    return reportFailure(
      evaluator,
      condition.range,
      "invalid-condition-type",
      "Incorrect condition type",
      detail,
    );
  }
  const chosen = bool.value.data === true ? then : otherwise;
  reportAll(evaluator, chosen.diagnostics);
  const converted = convert(chosen.value, type);
  // The result is sensitive if either branch is. Otherwise its sensitivity would reveal which branch was selected.
  if (!isConversionError(converted)) {
    const result = withMarksOf(converted.value, bool.value, then.value, otherwise.value);
    const isTemplate = then.value.division !== undefined || otherwise.value.division !== undefined;
    // A public condition selects a template as it is. The alternative to a whole secret may be a default password.
    const keepsDivision = isTemplate && !bool.value.marks?.size;
    return keepsDivision ? withDivision(result, divideString(converted.value)) : result;
  }
  const which = chosen === then ? "true" : "false";
  const detail = `The ${which} result value has the wrong type: ${converted.error}.`;
  return reportFailure(
    evaluator,
    range,
    "inconsistent-conditional-types",
    "Inconsistent conditional result types",
    detail,
  );
}

function reportAll(evaluator: Evaluator, diagnostics: readonly Diagnostic[]): void {
  for (const diagnostic of diagnostics) evaluator.report(diagnostic);
}

/**
 * Returns the result of a conditional whose condition is unknown. The result is also unknown, unless both branches are
 * null or the same number. If neither branch can be null, the result is known to be non-null.
 */
function resultForUnknownCondition(type: Type, then: Value, otherwise: Value): Value {
  if (isSame(then.data, otherwise.data)) return { type, data: then.data };
  const refined = isNeverNull(then) && isNeverNull(otherwise);
  return { type, data: new Unknown(refined ? { notNull: true } : undefined) };
}

/**
 * Checks whether two branch values are both null or are equal numbers. OpenTofu compares no other values when the
 * condition is unknown.
 */
function isSame(a: ValuePayload, b: ValuePayload): boolean {
  return a === null ? b === null : a instanceof BigFloat && b instanceof BigFloat && a.equals(b);
}

function isNeverNull({ data }: Value): boolean {
  return data !== null && (!(data instanceof Unknown) || data.refinement?.notNull === true);
}

/**
 * Returns the common type of two branches, or undefined if they are incompatible. An untyped `null` adopts the type of
 * the other branch. If either branch's type is not yet known, neither is the result's.
 */
function commonType(then: Value, otherwise: Value): Type | undefined {
  if (isUntypedNull(then)) return otherwise.type;
  if (isUntypedNull(otherwise)) return then.type;
  if (then.type.kind === "dynamic" || otherwise.type.kind === "dynamic") return dynamicUnknown.type;
  return unify([then.type, otherwise.type]);
}

function isUntypedNull(value: Value): boolean {
  return value.data === null && value.type.kind === "dynamic";
}

/** Describes the innermost difference between the types of two branches, for use in an error message. */
function describeDifference(then: Type, otherwise: Type): string {
  if (then.kind === "object" && otherwise.kind === "object") {
    for (const name of Object.keys(then.attributes).sort()) {
      const other = Object.hasOwn(otherwise.attributes, name) ? otherwise.attributes[name]! : undefined;
      if (other === undefined) {
        return `The 'true' value includes object attribute ${JSON.stringify(name)}, which is absent in the 'false' value`;
      }
      if (unify([then.attributes[name]!, other]) !== undefined) continue;
      const inner = describeDifference(then.attributes[name]!, other);
      return `Type mismatch for object attribute ${JSON.stringify(name)}: ${inner}`;
    }
    const extra = Object.keys(otherwise.attributes).find((name) => !Object.hasOwn(then.attributes, name));
    if (extra !== undefined) {
      return `The 'false' value includes object attribute ${JSON.stringify(extra)}, which is absent in the 'true' value`;
    }
  }
  if (then.kind === "tuple" && otherwise.kind === "tuple") {
    if (then.elements.length !== otherwise.elements.length) {
      return `The 'true' tuple has length ${then.elements.length}, but the 'false' tuple has length ${otherwise.elements.length}`;
    }
    const index = then.elements.findIndex((type, i) => unify([type, otherwise.elements[i]!]) === undefined);
    if (index >= 0) {
      const inner = describeDifference(then.elements[index]!, otherwise.elements[index]!);
      return `Type mismatch for tuple element ${index}: ${inner}`;
    }
  }
  if ("element" in then && then.kind === otherwise.kind && !typeEquals(then.element, otherwise.element)) {
    return `Mismatched ${then.kind} element types: ${describeDifference(then.element, otherwise.element)}`;
  }
  return `The 'true' value is ${friendlyTypeName(then)}, but the 'false' value is ${friendlyTypeName(otherwise)}`;
}
