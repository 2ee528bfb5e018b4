/** @module Python's `str()` and `repr()`. */
import { joinStrings, reserveString, spend, stepCost } from "./budget.ts";
import { failUnsupported } from "./marker.ts";
import { formatFloat } from "./numbers.ts";
import { emptyUndefined, getTypeName, isList, isMapping, listEntries, Tuple, type Value } from "./value.ts";

/** Returns the result of Python's `str()`. */
export const toText = (value: Value): string =>
  typeof value === "string" ? value : value === emptyUndefined ? "" : toRepr(value);

/** Returns the result of Python's `repr()`. */
export function toRepr(value: Value): string {
  spend(stepCost);
  if (value === null) return "None";
  if (typeof value === "boolean") return value ? "True" : "False";
  if (typeof value === "bigint") return String(value);
  if (typeof value === "number") return formatFloat(value);
  if (typeof value === "string") return quoteString(value);
  if (isList(value)) return `[${joinStrings(value.map(toRepr), ", ")}]`;
  if (value instanceof Tuple)
    return `(${joinStrings(value.map(toRepr), ", ")}${value.length === 1 ? "," : ""})`;
  if (!isMapping(value))
    return failUnsupported(`Converting a value of the type ${getTypeName(value)} to a string`);
  const entries = listEntries(value).map(([key, item]) => `${toRepr(key)}: ${toRepr(item)}`);
  return `{${joinStrings(entries, ", ")}}`;
}

/** Returns the escape sequence `\xNN`, `\uNNNN` or `\UNNNNNNNN` for a character, with lower-case digits. */
export function escapeCharacter(character: string): string {
  const hex = character.codePointAt(0)!.toString(16);
  if (hex.length <= 2) return `\\x${hex.padStart(2, "0")}`;
  return hex.length <= 4 ? `\\u${hex.padStart(4, "0")}` : `\\U${hex.padStart(8, "0")}`;
}

const escapes: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r", "\t": "\\t", "\\": "\\\\" };

function quoteString(text: string): string {
  reserveString(text.length);
  const quote = text.includes("'") && !text.includes('"') ? '"' : "'";
  const content = text.replace(/(?! )[\\'\p{C}\p{Z}]/gu, (character) => {
    spend(stepCost);
    if (character === "'") return quote === "'" ? "\\'" : "'";
    return escapes[character] ?? escapeCharacter(character);
  });
  return quote + content + quote;
}
