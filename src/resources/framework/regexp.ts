/**
 * @module Compiles user-supplied regular expressions and glob patterns. They are evaluated on the controller, so their
 * meaning does not depend on the host's tools. Regular expressions use RE2 syntax, like the `regex` function of the
 * configuration language.
 */

import { globRegExp } from "../../lang/regexp/glob.ts";
import {
  compileGoRegExp,
  type GoMatch,
  type GoRegExp,
  getNamedGroup,
  isGoRegExp,
} from "../../lang/regexp/go-regexp.ts";
import type { Show } from "../../values/schema/schema.ts";

/** Compiles a regular expression that {@link checkRegexp} has already accepted. Throws if the expression is invalid. */
export function compileRegexp(source: string): GoRegExp {
  const regexp = compileGoRegExp(source);
  if (!isGoRegExp(regexp)) throw new Error(`unchecked regular expression ${source}: ${regexp.problem}`);
  return regexp;
}

/** Validates a regular expression. Returns the error message, or undefined if the expression is valid. */
export function checkRegexp(source: string, show: Show): string | undefined {
  const regexp = compileGoRegExp(source);
  return isGoRegExp(regexp) ? undefined : `must be a valid regular expression${show(`: ${regexp.problem}`)}`;
}

/**
 * Matches the backreferences `\1` to `\9`, `\g<10>` and `\g<name>`, and the escape `\\`. A digit that follows `\1` is
 * literal text.
 */
const reference = /\\(?:([0-9])|g<(\w+)>|(\\))/g;

/**
 * Replaces the backreferences in `text` with the groups from the first match in `subject`. An unmatched group expands
 * to an empty string.
 */
export function expandBackreferences(text: string, regexp: GoRegExp, subject: string): string {
  const [match] = regexp.matches(subject);
  return expandMatch(text, match);
}

/** Replaces the backreferences in `text` with the groups captured by a match. */
export function expandMatch(text: string, match: GoMatch | undefined): string {
  return text.replace(reference, (_, digit: string | undefined, name: string | undefined, backslash) =>
    backslash !== undefined ? "\\" : (getCaptureGroup(match, digit ?? name ?? "") ?? ""),
  );
}

function getCaptureGroup(match: GoMatch | undefined, group: string): string | undefined {
  if (!/^\d+$/.test(group)) return match && getNamedGroup(match, group);
  return Number(group) === 0 ? match?.text : match?.groups[Number(group) - 1];
}

/**
 * Returns the first backreference in `text` to a group that the regular expression does not define, or undefined if all
 * are valid.
 */
export function findUnknownBackreference(text: string, regexp: GoRegExp): string | undefined {
  for (const [whole, digit, name] of text.matchAll(reference)) {
    const group = digit ?? name;
    if (group === undefined) continue;
    const known = /^\d+$/.test(group)
      ? Number(group) <= regexp.groupNames.length
      : regexp.groupNames.includes(group);
    if (!known) return whole;
  }
  return undefined;
}

/** Compiles a glob pattern that {@link checkGlob} has already accepted. Throws if the pattern is invalid. */
export function compileGlob(pattern: string): GoRegExp {
  const regexp = globRegExp(pattern);
  if (!isGoRegExp(regexp)) throw new Error(`unchecked pattern ${pattern}: ${regexp.problem}`);
  return regexp;
}

/** Validates a glob pattern. Returns the error message, or undefined if the pattern is valid. */
export const checkGlob = (pattern: string, show: Show): string | undefined =>
  pattern !== "" && isGoRegExp(globRegExp(pattern))
    ? undefined
    : `must be a glob pattern in the syntax of fileset, with all brackets closed${show(`, not "${pattern}"`)}`;
