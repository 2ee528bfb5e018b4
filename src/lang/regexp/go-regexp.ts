/**
 * @module Compiles regular expressions in Go's RE2 syntax, for both HCL functions and resource settings.
 * Using Go's syntax ensures that patterns behave as they do in OpenTofu. Matching takes linear time, so a pattern
 * cannot make a plan hang.
 */
import type { RE2JS, RE2JSSyntaxException } from "re2js";
import { preparePattern } from "./go-pattern.ts";

/** A compiled regular expression in Go's syntax. */
export interface GoRegExp {
  /** Checks whether the pattern matches anywhere in a string. */
  readonly test: (text: string) => boolean;
  /** The name of each capture group in order, or undefined for an unnamed group. */
  readonly groupNames: readonly (string | undefined)[];
  /**
   * Returns all non-overlapping matches from left to right. As in Go, an empty match directly after another match is
   * skipped.
   */
  readonly matches: (text: string) => Iterable<GoMatch>;
}

/** One match of a {@link GoRegExp}. */
export interface GoMatch {
  /** The offset at which the match starts, in UTF-16 code units. */
  readonly start: number;
  readonly end: number;
  /** The matched text. */
  readonly text: string;
  /** The text of each capture group, or undefined for a group that did not participate in the match. */
  readonly groups: readonly (string | undefined)[];
  /**
   * Maps each capture group name to its indexes in `groups`, in ascending order. Go allows several groups to share a
   * name.
   */
  readonly positions: ReadonlyMap<string, readonly number[]>;
}

/** Returns the text of the first group with the given name that participated in the match, or undefined if none did. */
export const getNamedGroup = ({ groups, positions }: GoMatch, name: string): string | undefined =>
  positions
    .get(name)
    ?.map((position) => groups[position])
    .find((group) => group !== undefined);

/** The error for an invalid pattern. The message follows Go's wording and has no trailing full stop. */
export interface RegExpSyntaxError {
  readonly problem: string;
}

export const isGoRegExp = (compiled: GoRegExp | RegExpSyntaxError): compiled is GoRegExp =>
  "matches" in compiled;

/** The cache of compiled patterns. A loop can have one for each item, which every phase of a run uses again. */
const compiled = new Map<string, GoRegExp | RegExpSyntaxError>();
const maximumCacheSize = 2000;

/** Compiles a pattern in Go's syntax and caches the result. Returns an error object if Go would reject the pattern. */
export function compileGoRegExp(pattern: string): GoRegExp | RegExpSyntaxError {
  const cached = compiled.get(pattern);
  if (cached !== undefined) return cached;
  if (compiled.size >= maximumCacheSize) compiled.clear();
  const result = compile(pattern);
  compiled.set(pattern, result);
  return result;
}

function compile(pattern: string): GoRegExp | RegExpSyntaxError {
  // The library is loaded on demand, so that a plan without regular expressions does not pay for loading it.
  const library: typeof import("re2js") = require("re2js");
  try {
    return wrapRegExp(library.RE2JS.compile(pattern), new Map());
  } catch (firstError) {
    let error = firstError;
    const prepared = preparePattern(pattern);
    if (prepared.pattern !== pattern) {
      try {
        return wrapRegExp(library.RE2JS.compile(prepared.pattern), prepared.names);
      } catch (other) {
        // Report the error for the rewritten pattern. The first error may only mean that re2js does not support some
        // valid Go syntax.
        error = other;
      }
    }
    if (error instanceof library.RE2JSSyntaxException) return toPatternError(error);
    if (error instanceof library.RE2JSException) return { problem: error.message };
    throw error;
  }
}

/**
 * Wraps a compiled re2js pattern in the {@link GoRegExp} interface.
 *
 * @param names the original name of each renamed group
 */
function wrapRegExp(regExp: RE2JS, names: ReadonlyMap<string, string>): GoRegExp {
  const groupNames: (string | undefined)[] = new Array(regExp.groupCount()).fill(undefined);
  for (const [name, group] of Object.entries(regExp.namedGroups()))
    groupNames[group - 1] = names.get(name) ?? name;
  const positions = new Map<string, number[]>();
  for (const [position, name] of groupNames.entries())
    if (name !== undefined) positions.getOrInsert(name, []).push(position);
  return {
    groupNames,
    test: (text) => regExp.matcher(text).find(),
    *matches(text) {
      const matcher = regExp.matcher(text);
      for (let previousEnd = -1; matcher.find();) {
        const [start, end] = [matcher.start(), matcher.end()];
        if (start === end && end === previousEnd) continue;
        previousEnd = end;
        const groups = groupNames.map((_, position) => matcher.group(position + 1) ?? undefined);
        yield { start, end, text: text.slice(start, end), groups, positions };
      }
    },
  };
}

function toPatternError({ error, input }: RE2JSSyntaxException): RegExpSyntaxError {
  const part = input === null || input === "" ? "" : ` in ${input}`;
  const missing = /^(?:\(\?(?:[=!]|<[=!])|\\[1-9])/.test(input ?? "");
  const hint = missing
    ? "; regular expressions use RE2 syntax, which does not support lookaround or backreferences"
    : "";
  return { problem: `${error}${part}${hint}` };
}

/**
 * Expands a replacement string for a match, using Go's syntax: `$1`, `${1}`, `$name` and `$$`. Names are read greedily,
 * so `$1x` refers to the group "1x". A missing group expands to the empty string.
 */
export function expandReplacement(replacement: string, match: GoMatch): string {
  return replacement.replace(
    /\$(?:(\$)|([\p{L}\p{Nd}_]+)|\{([\p{L}\p{Nd}_]+)\})/gu,
    (_, dollar, bare, braced) => {
      if (dollar !== undefined) return "$";
      const name = String(bare ?? braced);
      if (/^\d+$/.test(name)) return name === "0" ? match.text : (match.groups[Number(name) - 1] ?? "");
      return getNamedGroup(match, name) ?? "";
    },
  );
}
