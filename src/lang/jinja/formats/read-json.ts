import { spend, stepCost } from "../python/budget.ts";
import { fail } from "../python/marker.ts";
import { parseInteger } from "../python/numbers.ts";
import type { Value } from "../python/value.ts";

const invalid = (): never => fail("The string is not valid JSON.");

/** Returns the result of Python's `json.loads`. `JSON.parse` would reorder numeric keys and lose the type of numbers. */
export function readJson(text: string): Value {
  const pattern =
    /[ \t\r\n]*("[^"\\]*(?:\\.[^"\\]*)*"|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null|NaN|-?Infinity|[[\]{},:]|$)/y;
  const next = (): string => pattern.exec(text)?.[1] ?? invalid();
  const readItems = <T>(closing: string, readItem: (token: string) => T): T[] => {
    const items: T[] = [];
    for (let token = next(); token !== closing; token = next())
      items.push(readItem(items.length === 0 ? token : token === "," ? next() : invalid()));
    return items;
  };
  const readValue = (token: string): Value => {
    spend(stepCost);
    if (token === "[") return readItems("]", readValue);
    if (token === "{")
      return new Map(
        readItems("}", (key) =>
          key.startsWith('"') && next() === ":"
            ? ([readLiteral(key) as string, readValue(next())] as const)
            : invalid(),
        ),
      );
    if (/^-?\d+$/.test(token)) return parseInteger(token) ?? invalid();
    return /^(NaN|-?Infinity)$/.test(token) ? Number(token) : readLiteral(token);
  };
  const value = readValue(next());
  return next() === "" ? value : invalid();
}

function readLiteral(token: string): Value {
  try {
    return JSON.parse(token);
  } catch {
    return invalid();
  }
}
