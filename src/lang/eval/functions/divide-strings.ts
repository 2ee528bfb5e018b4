/** @module Divides the results of the string functions that keep the public text of a sensitive argument. */
import { concatenateDivisions, divideString } from "../../../values/secrets/division.ts";
import type { Division, Value } from "../../../values/value.ts";
import { elements } from "./arguments.ts";

type Trim = (text: string) => string;

/** Divides the result of `join`. The length of a sensitive list is a secret, so the whole result is one too. */
export function divideJoined([separator, ...lists]: readonly Value[]): Division | undefined {
  if (lists.some(({ marks }) => marks?.size)) return undefined;
  const items = lists.flatMap((list) => elements(list));
  const joined = items.flatMap((item, index) => (index === 0 ? [item] : [separator!, item]));
  return concatenateDivisions(joined.map(divideString));
}

/** Divides a trimmed string. If no public text is left at one end, the secret at that end is trimmed too. */
export function divideTrimmed(value: Value, trimEnd: Trim, trimStart: Trim = (text) => text): Division {
  const parts = [...divideString(value)];
  const last = parts.length - 1;
  parts[0] = trimStart(parts[0]!);
  parts[last] = trimEnd(parts[last]!);
  if (last > 0 && parts[0] === "") parts[1] = trimStart(parts[1]!);
  if (last > 0 && parts[last] === "") parts[last - 1] = trimEnd(parts[last - 1]!);
  return parts;
}
