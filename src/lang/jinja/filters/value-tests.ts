/** @module The tests of types, comparisons and task results. */
import { compare, contains, isEqual } from "../python/compare.ts";
import { type BuiltinTable, defineBuiltin, noKeywords } from "../python/define-builtin.ts";
import { failUnsupported, isSensitive, isUndefined } from "../python/marker.ts";
import { calculate } from "../python/operators.ts";
import { stringMethods } from "../python/string-methods.ts";
import { toText } from "../python/to-text.ts";
import {
  asMapping,
  asString,
  type Builtin,
  emptyUndefined,
  getEntry,
  isList,
  isMapping,
  isNumeric,
  isTruthy,
  listItems,
  PythonObject,
  use,
  type Value,
} from "../python/value.ts";
import { strip } from "../python/whitespace.ts";
import { versionTest } from "./version-test.ts";

const unary = (test: (value: Value) => Value): Builtin => defineBuiltin("value", test);
const binary = (test: (a: Value, b: Value) => boolean): Builtin => defineBuiltin("value other", test);

/** Gives one function several names, which are separated by spaces. */
const alias = (names: string, test: Builtin): BuiltinTable =>
  Object.fromEntries(names.split(" ").map((name) => [name, test]));

const isDefined = (value: Value): boolean =>
  isSensitive(value) || (!isUndefined(value) && use(value) !== emptyUndefined);
const isCollection = (value: Value): boolean =>
  typeof value === "string" || Array.isArray(value) || isMapping(value) || value === emptyUndefined;
const hasFlag = (result: Value, name: string): boolean => isTruthy(getEntry(asMapping(result), name) ?? null);

function isChanged(result: Value): boolean {
  const results = getEntry(asMapping(result), "results");
  return !contains(result, "changed") && isList(results)
    ? results.some((item) => hasFlag(item, "changed"))
    : hasFlag(result, "changed");
}

function isTruthyText(value: Value, convert: Value = false): boolean {
  const isFalseWord = typeof value === "string" && /^(n|no|off|0|false|f)$/.test(strip(value).toLowerCase());
  return isTruthy(value) && !(isFalseWord && isTruthy(convert));
}

function isSame(a: Value, b: Value): boolean {
  if (a === null || b === null || typeof a === "boolean" || typeof b === "boolean") return a === b;
  return (
    isEqual(a, b) &&
    (a instanceof PythonObject ||
      failUnsupported('"sameas" for values other than None and booleans', 'Use "==".'))
  );
}

export const valueTests: BuiltinTable = {
  ...alias("== eq equalto", binary(isEqual)),
  ...alias(
    "!= ne",
    binary((a, b) => !isEqual(a, b)),
  ),
  ...alias(
    "< lt lessthan",
    binary((a, b) => compare(a, b) < 0),
  ),
  ...alias(
    "<= le",
    binary((a, b) => compare(a, b) <= 0),
  ),
  ...alias(
    "> gt greaterthan",
    binary((a, b) => compare(a, b) > 0),
  ),
  ...alias(
    ">= ge",
    binary((a, b) => compare(a, b) >= 0),
  ),
  ...alias(
    "abs is_abs",
    unary((path) => asString(path).startsWith("/")),
  ),
  ...alias("changed change", unary(isChanged)),
  ...alias(
    "failed failure",
    unary((result) => hasFlag(result, "failed")),
  ),
  ...alias(
    "succeeded success successful",
    unary((result) => !hasFlag(result, "failed")),
  ),
  ...alias(
    "skipped skip",
    unary((result) => hasFlag(result, "skipped")),
  ),
  ...alias(
    "nan isnan",
    unary((value) => Number.isNaN(value)),
  ),
  ...alias("version version_compare", versionTest),
  all: unary((items) => listItems(items).every(isTruthy)),
  any: unary((items) => listItems(items).some(isTruthy)),
  boolean: unary((value) => typeof value === "boolean"),
  callable: unary(
    (value) => value instanceof PythonObject && (value.call !== undefined || value.typeName === "Undefined"),
  ),
  contains: binary(contains),
  defined: unary(isDefined),
  divisibleby: defineBuiltin("value num", (value, divisor) => isEqual(calculate("%", value, divisor), 0n)),
  even: unary((value) => isEqual(calculate("%", value, 2n), 0n)),
  false: unary((value) => value === false),
  falsy: defineBuiltin("value convert_bool?", (value, convert) => !isTruthyText(value, convert)),
  float: unary((value) => typeof value === "number"),
  in: defineBuiltin("value seq", (value, container) => contains(container, value)),
  integer: unary((value) => typeof value === "bigint"),
  iterable: unary(isCollection),
  lower: unary((value) => stringMethods.islower([toText(value)], noKeywords)),
  mapping: unary(isMapping),
  none: unary((value) => value === null),
  number: unary(isNumeric),
  odd: unary((value) => isEqual(calculate("%", value, 2n), 1n)),
  sameas: binary(isSame),
  sequence: unary(isCollection),
  string: unary((value) => typeof value === "string"),
  true: unary((value) => value === true),
  truthy: defineBuiltin("value convert_bool?", isTruthyText),
  undefined: unary((value) => !isDefined(value)),
  upper: unary((value) => stringMethods.isupper([toText(value)], noKeywords)),
};
