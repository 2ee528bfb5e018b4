import { joinStrings, reserveString, spend, stepCost } from "../python/budget.ts";
import { sortBy } from "../python/compare.ts";
import { fail } from "../python/marker.ts";
import { formatFloat } from "../python/numbers.ts";
import { repeat } from "../python/operators.ts";
import {
  getTypeName,
  isMapping,
  isScalar,
  listEntries,
  Range,
  type Scalar,
  type Value,
} from "../python/value.ts";

export interface JsonOptions {
  /** The text for one level of indentation, or `undefined` for a single line. */
  readonly indent: string | undefined;
  readonly itemSeparator: string;
  readonly keySeparator: string;
  readonly sortsKeys: boolean;
  readonly isAscii: boolean;
}

/** Returns the result of Python's `json.dumps`. */
export function writeJson(value: Value, options: JsonOptions, depth = 0): string {
  spend(stepCost);
  if (typeof value === "string") {
    reserveString(value.length);
    const text = JSON.stringify(value);
    return options.isAscii ? text.replace(/[^ -~]/g, escapeUnit) : text;
  }
  if (isScalar(value)) return writeScalar(value);
  const { indent, itemSeparator, keySeparator, sortsKeys } = options;
  const enclose = (open: string, items: readonly string[], close: string): string => {
    const startLine = (level: number) =>
      indent === undefined || items.length === 0 ? "" : `\n${repeat(indent, level)}`;
    return (
      open +
      startLine(depth + 1) +
      joinStrings(items, itemSeparator + startLine(depth + 1)) +
      startLine(depth) +
      close
    );
  };
  if (Array.isArray(value) && !(value instanceof Range))
    return enclose(
      "[",
      value.map((item) => writeJson(item, options, depth + 1)),
      "]",
    );
  if (!isMapping(value))
    return fail(`A value of the type ${getTypeName(value)} cannot be converted to JSON.`);
  const entries = sortsKeys ? sortBy(listEntries(value, false), ([key]) => key) : listEntries(value);
  const members = entries.map(
    ([key, item]) =>
      writeJson(writeScalar(key), options) + keySeparator + writeJson(item, options, depth + 1),
  );
  return enclose("{", members, "}");
}

/** Returns the escape sequence `\uNNNN` for a UTF-16 unit. */
export function escapeUnit(unit: string): string {
  spend(4);
  return `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

const writeScalar = (value: Scalar): string =>
  typeof value === "number" && Number.isFinite(value) ? formatFloat(value) : String(value);
