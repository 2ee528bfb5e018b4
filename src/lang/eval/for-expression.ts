/** @module Evaluates `for` expressions: `[for …]` and `{for …}`. */

import { isEntries } from "../../values/compact-entries.ts";
import { convert, isConversionError } from "../../values/convert.ts";
import { friendlyTypeName } from "../../values/format-type.ts";
import { withMarks } from "../../values/marks.ts";
import { isElements } from "../../values/nested-values.ts";
import { sortedEntries } from "../../values/set-order.ts";
import { boolType, stringType } from "../../values/type.ts";
import {
  isUnknown,
  numberValue,
  objectValue,
  stringValue,
  tupleValue,
  type Value,
  type ValueMark,
} from "../../values/value.ts";
import type { Expression, ForExpression } from "../hcl/syntax-tree.ts";
import { dynamicUnknown, type Evaluator, maximumItems, reportFailure, withMarksOf } from "./evaluator.ts";
import { createInnerScope } from "./scope.ts";
import { evaluateOperand } from "./unevaluated-operands.ts";

export function evaluateFor(expression: ForExpression, evaluator: Evaluator): Value {
  const collection = evaluateOperand(expression.collection, evaluator);
  const items = getLoopItems(collection, expression.collection, evaluator);
  if (items === undefined)
    return isUnknown(collection) ? withMarksOf(dynamicUnknown, collection) : dynamicUnknown;
  if (!evaluator.countItems(items.length)) {
    const detail = `An expression can iterate over at most ${maximumItems} items, including those of nested loops.`;
    return reportFailure(evaluator, expression, "too-many-items", "Too many items", detail);
  }
  const marks = new Set<ValueMark>(collection.marks);
  const key = expression.key;
  const result =
    key === undefined
      ? buildTuple(expression, collection, items, evaluator, marks)
      : buildObject(expression, key, collection, items, evaluator, marks);
  return withMarks(result ?? dynamicUnknown, marks);
}

/**
 * Returns the items that a `for` iterates over, or undefined if the collection is unknown. Reports an error and returns
 * undefined if the value is null or not iterable.
 */
export function getLoopItems(
  collection: Value,
  expression: Expression,
  evaluator: Evaluator,
): readonly ForLoopKeyValue[] | undefined {
  if (collection.data === null) {
    const detail = "A null value cannot be used as the collection in a 'for' expression.";
    reportFailure(evaluator, expression, "null-iteration", "Iteration over null value", detail);
    return undefined;
  }
  const { kind } = collection.type;
  if (kind === "string" || kind === "number" || kind === "bool") {
    const detail = `A value of type ${friendlyTypeName(collection.type)} cannot be used as the collection in a 'for' expression.`;
    reportFailure(evaluator, expression, "non-iterable-value", "Iteration over non-iterable value", detail);
    return undefined;
  }
  return listCollectionItems(collection);
}

/**
 * Creates the evaluator for one iteration of a `for` expression, with the loop variables bound to the item's key and
 * value.
 */
export function bindLoopVariables(
  names: { readonly keyName: string | undefined; readonly valueName: string },
  item: ForLoopKeyValue,
  collection: Value,
  evaluator: Evaluator,
): Evaluator {
  const locals = new Map<string, Value>();
  if (names.keyName !== undefined) locals.set(names.keyName, item.key);
  // If both variables have the same name, the value takes precedence, as in OpenTofu.
  locals.set(names.valueName, item.value);
  return evaluator.withScope(createInnerScope(evaluator.scope, locals), (collection.marks?.size ?? 0) > 0);
}

function buildTuple(
  expression: ForExpression,
  collection: Value,
  items: readonly ForLoopKeyValue[],
  evaluator: Evaluator,
  marks: Set<ValueMark>,
): Value | undefined {
  const values: Value[] = [];
  let known = true;
  for (const item of items) {
    const inner = bindLoopVariables(expression, item, collection, evaluator);
    const included = isIncluded(expression.condition, inner, marks);
    if (included === false) continue;
    const value = inner.evaluate(expression.value);
    if (included === undefined) known = false;
    else values.push(value);
  }
  return known ? tupleValue(values) : undefined;
}

function buildObject(
  expression: ForExpression,
  keyExpression: Expression,
  collection: Value,
  items: readonly ForLoopKeyValue[],
  evaluator: Evaluator,
  marks: Set<ValueMark>,
): Value | undefined {
  const groups = new Map<string, Value[]>();
  let known = true;
  for (const item of items) {
    const inner = bindLoopVariables(expression, item, collection, evaluator);
    const included = isIncluded(expression.condition, inner, marks);
    if (included === false) continue;
    const key = evaluateKey(keyExpression, inner);
    for (const mark of key?.marks ?? []) marks.add(mark);
    const value = inner.evaluate(expression.value);
    if (included === undefined || typeof key?.data !== "string") {
      known = false;
      continue;
    }
    const group = groups.get(key.data);
    if (group === undefined) groups.set(key.data, [value]);
    else if (expression.grouped) group.push(value);
    else reportDuplicateKey(keyExpression, key, inner);
  }
  if (!known) return undefined;
  const entries = [...groups].map(([name, values]): [string, Value] => {
    return [name, expression.grouped ? tupleValue(values) : values[0]!];
  });
  return objectValue(new Map(entries));
}

/**
 * Evaluates the `if` clause of a `for` expression. Returns undefined if the condition is unknown or invalid. An invalid
 * condition is also reported as an error.
 */
function isIncluded(
  condition: Expression | undefined,
  evaluator: Evaluator,
  marks: Set<ValueMark>,
): boolean | undefined {
  if (condition === undefined) return true;
  const value = evaluateOperand(condition, evaluator);
  for (const mark of value.marks ?? []) marks.add(mark);
  if (value.data === null) {
    reportFailure(
      evaluator,
      condition,
      "null-condition",
      "Condition is null",
      "The value of the 'if' clause must not be null.",
    );
    return undefined;
  }
  const bool = convert(value, boolType);
  if (isConversionError(bool)) {
    reportFailure(
      evaluator,
      condition,
      "invalid-condition-type",
      "Invalid 'for' condition",
      `The 'if' clause value is invalid: ${bool.error}.`,
    );
    return undefined;
  }
  return isUnknown(bool.value) ? undefined : bool.value.data === true;
}

function evaluateKey(expression: Expression, evaluator: Evaluator): Value | undefined {
  const key = evaluateOperand(expression, evaluator);
  const invalid = (detail: string): undefined => {
    reportFailure(evaluator, expression, "invalid-object-key", "Invalid object key", detail);
  };
  if (key.data === null) return invalid("Key expression in 'for' expression must not produce a null value.");
  const text = convert(key, stringType);
  if (isConversionError(text))
    return invalid(`The key expression produced an invalid result: ${text.error}.`);
  return text.value;
}

function reportDuplicateKey(expression: Expression, key: Value, evaluator: Evaluator): void {
  const hidden = evaluator.secret || (key.marks !== undefined && key.marks.size > 0);
  const shown = hidden ? "one key" : `the key ${JSON.stringify(key.data)}`;
  reportFailure(
    evaluator,
    expression,
    "duplicate-object-key",
    "Duplicate object key",
    `Two different items produced ${shown} in this 'for' expression. If duplicates are expected, use the ellipsis (...) after the value expression to enable grouping by key.`,
  );
}

/** The key and value for one iteration over a collection. */
export interface ForLoopKeyValue {
  /** The index in a list or tuple, the key in a map or object, or the element itself in a set. */
  readonly key: Value;
  readonly value: Value;
}

/**
 * Returns the keys and values of a collection in the order in which `for` visits them. Returns undefined if the value
 * is unknown or is not a collection.
 */
export function listCollectionItems({ type, data }: Value): readonly ForLoopKeyValue[] | undefined {
  if (isElements(data)) {
    if (type.kind === "set") return data.map((value) => ({ key: value, value }));
    return data.map((value, index) => ({ key: numberValue(index), value }));
  }
  if (!isEntries(data)) return undefined;
  return sortedEntries(data).map(([name, value]) => ({ key: stringValue(name), value }));
}
