/** @module Implements the regular expression search and replace for the `replace` step. */
import { compileRegexp, EditError, expandMatch, normalizeText, type Plain } from "../../framework/index.ts";

/**
 * The settings of a `replace` step. `after` and `before` are optional patterns that limit the search to part of the
 * file.
 */
export type RegexReplacementSettings = {
  readonly regexp: string;
  readonly replacement: string;
  readonly after: string | null;
  readonly before: string | null;
};

/**
 * Returns the search-and-replace settings. Returns undefined if any of them is unknown until apply, or if the step was
 * just imported and has no `replacement` yet.
 */
export function getKnownReplacement(
  settings: { readonly [K in keyof RegexReplacementSettings]: Plain | undefined },
): RegexReplacementSettings | undefined {
  const { regexp, replacement, after, before } = settings;
  const isBound = (value: Plain | undefined) => value === null || typeof value === "string";
  return typeof regexp === "string" && typeof replacement === "string" && isBound(after) && isBound(before)
    ? { regexp, replacement, after, before }
    : undefined;
}

/** Compiles a regular expression in multiline mode, in which `^` and `$` match at the start and end of each line. */
const compileMultiline = (source: string) => compileRegexp(`(?m)${source}`);

/**
 * Returns the offsets of the text between the matches of `after` and `before`, or undefined if either pattern does not
 * match.
 */
function findSearchRange(
  text: string,
  { after, before }: RegexReplacementSettings,
): readonly [start: number, end: number] | undefined {
  const [opening] = after !== null ? compileMultiline(after).matches(text) : [{ end: 0 }];
  if (opening === undefined) return undefined;
  if (before === null) return [opening.end, text.length];
  const [closing] = compileMultiline(before).matches(text.slice(opening.end));
  return closing && [opening.end, opening.end + closing.start];
}

export interface RegexReplacementResult {
  readonly text: string;
  readonly matches: number;
  /** The number of matches whose text was actually changed by the replacement. */
  readonly changes: number;
}

/**
 * Replaces every match of `regexp` between the `after` and `before` patterns, and counts the matches. The original line
 * endings are preserved.
 */
export function replaceAll(original: string, settings: RegexReplacementSettings): RegexReplacementResult {
  const [text, restore] = normalizeText(original);
  const bounds = findSearchRange(text, settings);
  if (bounds === undefined) return { text: original, matches: 0, changes: 0 };
  const [start, end] = bounds;
  let [result, position, matches, changes] = ["", 0, 0, 0];
  for (const match of compileMultiline(settings.regexp).matches(text.slice(start, end))) {
    const replacement = expandMatch(settings.replacement, match);
    result += text.slice(position, start + match.start) + replacement;
    position = start + match.end;
    matches++;
    if (replacement !== match.text) changes++;
  }
  return { text: restore(result + text.slice(position)), matches, changes };
}

/**
 * Replaces every match and verifies that the replacement is idempotent.
 *
 * @throws EditError if a second run would change the result again
 */
export function replaceIdempotently(original: string, settings: RegexReplacementSettings): string {
  const { text } = replaceAll(original, settings);
  if (replaceAll(text, settings).changes === 0) return text;
  throw new EditError(
    'would change again on every run because "regexp" also matches the result of the replacement. Use a more specific pattern, for example by anchoring it with ^ and $',
  );
}
