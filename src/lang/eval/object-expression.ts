/** @module Evaluates object constructors: `{ key = value }`. */

import { convert, isConversionError } from "../../values/convert.ts";
import { withMarks } from "../../values/marks.ts";
import { stringType } from "../../values/type.ts";
import { isUnknown, objectValue, stringValue, type Value, type ValueMark } from "../../values/value.ts";
import type { Expression, ObjectExpression } from "../hcl/syntax-tree.ts";
import { dynamicUnknown, type Evaluator, reportFailure } from "./evaluator.ts";
import { evaluateOperand } from "./unevaluated-operands.ts";

/**
 * Evaluates an object constructor. The whole object is unknown if any key is unknown. If a key occurs more than once,
 * the last value wins.
 */
export function evaluateObject(expression: ObjectExpression, evaluator: Evaluator): Value {
  const attributes = new Map<string, Value>();
  const marks: ValueMark[] = [];
  let known = true;
  for (const item of expression.items) {
    const key = evaluateKey(item.key, evaluator);
    const value = evaluator.evaluate(item.value);
    if (key?.marks !== undefined) marks.push(...key.marks);
    if (typeof key?.data === "string") attributes.set(key.data, value);
    else known = false;
  }
  return withMarks(known ? objectValue(attributes) : dynamicUnknown, marks);
}

/**
 * Evaluates an object key to a string or an unknown value. Reports an error and returns undefined if the key is
 * invalid.
 */
function evaluateKey(expression: Expression, evaluator: Evaluator): Value | undefined {
  if (expression.kind === "variable") return stringValue(expression.name);
  if (expression.kind === "keyword") return stringValue(String(expression.value));
  if (expression.kind === "attributeAccess") {
    reportFailure(
      evaluator,
      expression,
      "ambiguous-attribute-key",
      "Ambiguous attribute key",
      "If this expression is intended to be a reference, wrap it in parentheses. If it's instead intended as a literal name containing periods, wrap it in quotes to create a string literal.",
    );
    return undefined;
  }
  const key = evaluateOperand(expression, evaluator);
  if (key.data === null) {
    reportFailure(
      evaluator,
      expression,
      "invalid-object-key",
      "Null value as key",
      "Can't use a null value as a key.",
    );
    return undefined;
  }
  const text = convert(key, stringType);
  if (isConversionError(text)) {
    reportFailure(
      evaluator,
      expression,
      "invalid-object-key",
      "Incorrect key type",
      `Can't use this value as a key: ${text.error}.`,
    );
    return undefined;
  }
  return isUnknown(text.value)
    ? { ...dynamicUnknown, ...(text.value.marks && { marks: text.value.marks }) }
    : text.value;
}
