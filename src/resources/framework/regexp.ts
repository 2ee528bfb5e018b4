/**
 * @module Regular expressions that users write for lines of text. They are evaluated here, on the controller, and mean
 * the same whatever tools a host has: RE2's, as in the language's `regex`.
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

/** @param source one that {@link badRegexp} finds nothing wrong with */
export function compile(source: string): GoRegExp {
  const regexp = compileGoRegExp(source);
  if (!isGoRegExp(regexp)) throw new Error(`unchecked regular expression ${source}: ${regexp.problem}`);
  return regexp;
}

/** What is wrong with a regular expression; undefined when it is fine. */
export function badRegexp(source: string, show: Show): string | undefined {
  const regexp = compileGoRegExp(source);
  return isGoRegExp(regexp) ? undefined : `must be a valid regular expression${show(`: ${regexp.problem}`)}`;
}

/** `\1` to `\9`, `\g<10>`, `\g<name>`, and `\\` for a backslash: no digit that follows is ever part of a reference. */
const reference = /\\(?:([0-9])|g<(\w+)>|(\\))/g;

/** The text with references replaced by what the groups of the first match got; a group that took no part gives nothing. */
export function expand(text: string, regexp: GoRegExp, subject: string): string {
  const [match] = regexp.matches(subject);
  return expandMatch(text, match);
}

/** The text with references replaced by what the groups of a match got. */
export function expandMatch(text: string, match: GoMatch | undefined): string {
  return text.replace(reference, (_, digit: string | undefined, name: string | undefined, backslash) =>
    backslash !== undefined ? "\\" : (groupOf(match, digit ?? name ?? "") ?? ""),
  );
}

function groupOf(match: GoMatch | undefined, group: string): string | undefined {
  if (!/^\d+$/.test(group)) return match && getNamedGroup(match, group);
  return Number(group) === 0 ? match?.text : match?.groups[Number(group) - 1];
}

/** A reference to a group that the regular expression does not have. */
export function unknownReference(text: string, regexp: GoRegExp): string | undefined {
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

/** @param pattern one that {@link badGlob} finds nothing wrong with */
export function compileGlob(pattern: string): GoRegExp {
  const regexp = globRegExp(pattern);
  if (!isGoRegExp(regexp)) throw new Error(`unchecked pattern ${pattern}: ${regexp.problem}`);
  return regexp;
}

/** What is wrong with a pattern for file names; undefined when it is fine. */
export const badGlob = (pattern: string, show: Show): string | undefined =>
  pattern !== "" && isGoRegExp(globRegExp(pattern))
    ? undefined
    : `must be a glob pattern in the syntax of fileset, with all brackets closed${show(`, not "${pattern}"`)}`;
