/**
 * @module Replaces every match of a regular expression in a text.
 */
import type { PlainObject } from "../../../values/plain.ts";
import { compile, expandMatch } from "../../framework/regexp.ts";
import { EditError } from "../../framework/text/edit-error.ts";
import { withPlainEnds } from "../../framework/text/lines.ts";

/** `^` and `$` match at each line. */
const multiline = (source: string) => compile(`(?m)${source}`);

/** The searched part; undefined where one of its bounds is missing. */
function region(
  text: string,
  { after, before }: PlainObject,
): readonly [start: number, end: number] | undefined {
  const [opening] = typeof after === "string" ? multiline(after).matches(text) : [{ end: 0 }];
  if (opening === undefined) return undefined;
  if (typeof before !== "string") return [opening.end, text.length];
  const [closing] = multiline(before).matches(text.slice(opening.end));
  return closing && [opening.end, opening.end + closing.start];
}

export interface Replaced {
  readonly text: string;
  readonly matches: number;
  /** Matches that their replacement differs from. */
  readonly changes: number;
}

/** @param want a `conn3x_replace` */
export function replaceAll(original: string, want: PlainObject): Replaced {
  const [text, restore] = withPlainEnds(original);
  const bounds = region(text, want);
  if (bounds === undefined) return { text: original, matches: 0, changes: 0 };
  const [start, end] = bounds;
  let [result, position, matches, changes] = ["", 0, 0, 0];
  for (const match of multiline(String(want.regexp)).matches(text.slice(start, end))) {
    const replacement = expandMatch(String(want.replacement), match);
    result += text.slice(position, start + match.start) + replacement;
    position = start + match.end;
    matches++;
    if (replacement !== match.text) changes++;
  }
  return { text: restore(result + text.slice(position)), matches, changes };
}

/** @throws EditError where a second run would change the result again */
export function replaceForGood(original: string, want: PlainObject): string {
  const { text } = replaceAll(original, want);
  if (replaceAll(text, want).changes === 0) return text;
  throw new EditError(
    "would be changed again in every run: regexp also matches what the replacement leaves. Write one that does not, for instance with ^ and $ around it",
  );
}
