/**
 * @module Matches hosts against `-limit` patterns. A pattern is a host name, a group name or a glob such as `web*`,
 * `db?` or `web[1-3]`. `!db1` excludes hosts, and `&*.example.org` keeps only the hosts that also match that pattern.
 */

import { hostGlobRegExp } from "../../../lang/regexp/glob.ts";
import { memoize } from "../../../values/memoize.ts";

/** Checks whether a list of patterns selects a host. An empty list selects every host. */
export function isHostSelected(
  patterns: readonly string[],
  name: string,
  groups: readonly string[] = [],
): boolean {
  const { included, required, excluded } = indexPatterns(patterns);
  const matchesAny = ({ names, globs }: PatternIndex): boolean =>
    names.has(name) ||
    groups.some((group) => names.has(group)) ||
    globs.some((pattern) => matchesHost(pattern, name, groups));
  return (
    (included.names.size + included.globs.length === 0 || matchesAny(included)) &&
    required.every((pattern) => matchesHost(pattern, name, groups)) &&
    !matchesAny(excluded)
  );
}

/** Patterns of which any one may match. A retry file has thousands of plain names, so those are looked up in a set. */
interface PatternIndex {
  readonly names: ReadonlySet<string>;
  readonly globs: readonly string[];
}

const indexPatterns = memoize((patterns: readonly string[]) => {
  const select = (prefix: string) => patterns.filter((pattern) => patternPrefix(pattern) === prefix);
  const isGlob = (pattern: string) => hasWildcard(pattern) || stripPatternPrefix(pattern) === "all";
  const index = (own: readonly string[]): PatternIndex => ({
    names: new Set(own.filter((pattern) => !isGlob(pattern)).map(stripPatternPrefix)),
    globs: own.filter(isGlob),
  });
  return { included: index(select("")), required: select("&"), excluded: index(select("!")) };
});

/**
 * Checks whether a pattern matches a host's name or one of its groups, ignoring a leading `!` or `&`. As in Ansible,
 * `all` matches every host.
 */
export function matchesHost(pattern: string, name: string, groups: readonly string[] = []): boolean {
  const glob = stripPatternPrefix(pattern);
  return glob === "all" || matchesGlob(glob, name) || groups.some((group) => matchesGlob(glob, group));
}

/**
 * Checks whether a pattern contains a numeric range such as `[1:3]` (Ansible's inventory syntax) or `[10-12]`. Treating
 * these as character classes would select the wrong hosts: `web1` and `web3` but not `web2`, or `web1` instead of
 * `web10`.
 */
const hasNumberRange = (pattern: string): boolean =>
  /\[(?:!?\w*:[\w:]*|!?\d{2,}-\d+|!?\d-\d{2,})\]/.test(pattern);

/**
 * Returns a hint for a host pattern with an unsupported numeric range, such as `web[10-12]`. Returns an empty string
 * for any other pattern.
 */
export const numberRangeHint = (pattern: string): string =>
  hasNumberRange(pattern)
    ? " Brackets match a single character, not a range of numbers. For example, web[1-3] matches web1 to web3, and web1[0-2] matches web10 to web12."
    : "";

/** Returns a syntax hint if the pattern appears to use another tool's syntax, and an empty string otherwise. */
export function patternSyntaxHint(pattern: string): string {
  if (hasNumberRange(pattern)) return numberRangeHint(pattern);
  return /[{}^~:]/.test(pattern)
    ? " Separate patterns with commas. In a pattern, * matches any characters, ? matches one character, and [1-3] matches one character in that range. !PATTERN excludes hosts, and &PATTERN keeps only the hosts that also match PATTERN."
    : "";
}

const hasWildcard = (pattern: string): boolean => /[*?[]/.test(pattern);

const patternPrefix = (pattern: string): string => (/^[!&]/.test(pattern) ? pattern[0]! : "");

/** Removes the leading `!` or `&` from a pattern. */
export const stripPatternPrefix = (pattern: string): string =>
  pattern.slice(patternPrefix(pattern).length).trim();

/**
 * Checks whether a glob matches the entire name. `*` matches any characters, `?` matches one character, `[1-3]` and
 * `[abc]` match one of the listed characters, and `[!abc]` matches any other character.
 */
export function matchesGlob(pattern: string, name: string): boolean {
  if (!hasWildcard(pattern)) return pattern === name;
  if (hasNumberRange(pattern)) return false;
  return hostGlobRegExp(pattern)?.test(name) ?? false;
}
