/** @module Inspects literal expressions without evaluating them. */
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { BigFloat } from "../../values/big-float.ts";

/** Returns the value of a string literal without interpolations, or undefined for any other expression. */
export function literalString(expression: Expression): string | undefined {
  if (expression.kind === "parentheses") return literalString(expression.inner);
  if (expression.kind !== "template") return undefined;
  let text = "";
  for (const part of expression.parts) {
    if (part.kind !== "literal") return undefined;
    text += part.value;
  }
  return text;
}

/**
 * Returns the string value of an object key, or undefined if the key is computed. An unquoted key, even `null`, is
 * treated as a string. Numbers are normalised, so `1.50` becomes "1.5".
 */
export function literalKey(key: Expression): string | undefined {
  if (key.kind === "variable") return key.name;
  if (key.kind === "keyword") return String(key.value);
  if (key.kind === "number") return BigFloat.parse(key.text)?.toString();
  return literalString(key);
}

/** Checks whether an expression is known to be non-null, regardless of the values that it refers to. */
export function isNeverNull(expression: Expression): boolean {
  switch (expression.kind) {
    case "number":
    case "tuple":
    case "object":
    case "binary":
    case "unary":
    case "for":
      return true;
    case "call":
      return expression.name === "concat";
    case "keyword":
      return expression.value !== null;
    case "template":
      return isKnownString(expression);
    case "parentheses":
      return isNeverNull(expression.inner);
    default:
      return false;
  }
}

/**
 * Checks whether an expression is known to be a string. This is false for `"${x}"`, which evaluates to `x` unchanged.
 */
export function isKnownString(expression: Expression): boolean {
  if (expression.kind === "parentheses") return isKnownString(expression.inner);
  if (expression.kind === "meant") return isKnownString(expression.meaning);
  if (expression.kind !== "template") return false;
  const [only, second] = expression.parts;
  return second !== undefined || only?.kind !== "interpolation";
}

/** Checks whether an expression is the literal `null`. */
export const isNullLiteral = (expression: Expression): boolean =>
  expression.kind === "parentheses"
    ? isNullLiteral(expression.inner)
    : expression.kind === "keyword" && expression.value === null;

/**
 * Returns the distinct keys of `toset(["a", "b"])`, `["a"]` or `{ a = … }`, or undefined if they are not all literals.
 */
export function literalKeys(expression: Expression): readonly string[] | undefined {
  switch (expression.kind) {
    case "parentheses":
      return literalKeys(expression.inner);
    case "call":
      return expression.name === "toset" && expression.args.length === 1
        ? literalKeys(expression.args[0]!)
        : undefined;
    case "tuple":
      return uniqueIfAllKnown(expression.items.map(literalString));
    case "object":
      return uniqueIfAllKnown(expression.items.map(({ key }) => literalKey(key)));
    default:
      return undefined;
  }
}

const uniqueIfAllKnown = (keys: readonly (string | undefined)[]): readonly string[] | undefined =>
  keys.every((key) => key !== undefined) ? [...new Set(keys)] : undefined;
