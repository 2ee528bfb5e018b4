import { JsonScanner } from "../../../values/json/json-scanner.ts";
import { spend, stepCost } from "../python/budget.ts";
import { fail } from "../python/marker.ts";
import { parseInteger } from "../python/numbers.ts";
import type { Value } from "../python/value.ts";

const invalid = (): never => fail("The string is not valid JSON.");

/** Returns the result of Python's `json.loads`. `JSON.parse` would reorder numeric keys and lose the type of numbers. */
export function readJson(text: string): Value {
  const scanner = new JsonScanner(text);
  try {
    const value = readValue(scanner);
    scanner.finish();
    return value;
  } catch (error) {
    if (error instanceof SyntaxError) return invalid();
    throw error;
  }
}

function readValue(scanner: JsonScanner): Value {
  spend(stepCost);
  if (scanner.kind() === "array") {
    const items: Value[] = [];
    scanner.array(() => items.push(readValue(scanner)));
    return items;
  }
  if (scanner.kind() === "object") {
    const entries = new Map<string, Value>();
    scanner.object((key) => entries.set(key, readValue(scanner)));
    return entries;
  }
  const token = scanner.raw();
  if (/^-?(0|[1-9]\d*)$/.test(token)) return parseInteger(token) ?? invalid();
  return /^(NaN|-?Infinity)$/.test(token) ? Number(token) : JSON.parse(token);
}
