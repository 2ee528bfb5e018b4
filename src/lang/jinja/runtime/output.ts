/** @module Combines the output of a template into its result, by the rules of ansible-core 2.19 and later. */
import { containerCost, joinStrings, spend, stepCost } from "../python/budget.ts";
import { capture, fail } from "../python/marker.ts";
import { toText } from "../python/to-text.ts";
import {
  emptyUndefined,
  getTypeName,
  isMapping,
  isScalar,
  listEntries,
  omit,
  Range,
  type Scalar,
  type Value,
} from "../python/value.ts";

/** A fully evaluated value: it has no markers, tuples, lazy mappings or other objects. */
export type JinjaData = Scalar | JinjaData[] | Map<Scalar, JinjaData>;

/** Combines output. None is dropped, a single value keeps its type, and several values are joined as text. */
export function concatenate(output: readonly Value[]): Value {
  const values = output.filter((value) => value !== null);
  if (values.length <= 1) return values[0] ?? null;
  return capture(() => joinStrings(values.map(formatOutput)));
}

/**
 * Converts one of several output values to text.
 * @throws {Marker} the first marker in the value
 */
export const formatOutput = (value: Value): string =>
  value === null || value === omit || value === emptyUndefined ? "" : toText(finalize(value));

/**
 * Converts a result to plain data, and removes `omit` from its lists and dictionaries.
 * @throws {Marker} the first marker in the value
 */
export function finalize(value: Value): JinjaData {
  // A value can contain the same part many times, as with YAML aliases. The caller converts each occurrence to HCL.
  spend(2 * stepCost + (typeof value === "string" ? value.length / 4 : 0));
  if (isScalar(value)) return value;
  spend(4 * containerCost);
  if (value === emptyUndefined) fail('An inline "if" without "else" has no value here.');
  if (Array.isArray(value) && !(value instanceof Range))
    return value.filter((item) => item !== omit).map(finalize);
  if (isMapping(value)) {
    const entries = listEntries(value).filter(([, item]) => item !== omit);
    return new Map(entries.map(([key, item]) => [finalize(key) as Scalar, finalize(item)]));
  }
  if (value === omit) return fail('The result is "omit", which is not a value.');
  const advice = value instanceof Range ? ' Add the filter "list".' : "";
  return fail(`A value of the type ${getTypeName(value)} cannot be output.${advice}`);
}

/** Restores the newlines at the end of a template that rendering has removed. */
export function restoreNewlines(result: Value, source: string, newline: string): Value {
  if (typeof result !== "string") return result;
  return result + newline.repeat(Math.max(countFinalNewlines(source) - countFinalNewlines(result), 0));
}

export function countFinalNewlines(text: string): number {
  let count = 0;
  while (text[text.length - 1 - count] === "\n") count++;
  return count;
}
