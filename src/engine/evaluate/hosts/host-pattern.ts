/**
 * @module Which hosts a `-limit` leaves: names of hosts and groups, and patterns such as `web*`, `db?`, `web[1-3]`; `!db1` leaves hosts out, and of
 * the others `&*.example.org` keeps only those that fit as well.
 */
import { hostGlobRegExp } from "../../../lang/regexp/glob.ts";

/** @param patterns none: every host is left */
export function isLeft(patterns: readonly string[], name: string, groups: readonly string[] = []): boolean {
  const fitting = (kind: string): boolean[] =>
    patterns.filter((pattern) => kindOf(pattern) === kind).map((pattern) => isOfHost(pattern, name, groups));
  const chosen = fitting("");
  return (
    (chosen.length === 0 || chosen.includes(true)) &&
    !fitting("&").includes(false) &&
    !fitting("!").includes(true)
  );
}

/** Whether a pattern, with or without `!`, fits the name of a host or of one of its groups. As in Ansible, `all` has every host. */
export function isOfHost(pattern: string, name: string, groups: readonly string[] = []): boolean {
  const glob = namesIn(pattern);
  return glob === "all" || matches(glob, name) || groups.some((group) => matches(glob, group));
}

/**
 * `[1:3]`, as inventories write it, or `[10-12]`. Read as single characters they would fit `web1` and `web3` without `web2`, or
 * `web1` instead of `web10`: a part of what was meant, or other hosts.
 */
const hasNumberRange = (pattern: string): boolean =>
  /\[(?:!?\w*:[\w:]*|!?\d{2,}-\d+|!?\d-\d{2,})\]/.test(pattern);

/** Why a pattern with a range of numbers fits nothing; empty for any other. */
export const rangeAdvice = (pattern: string): string =>
  hasNumberRange(pattern)
    ? " Brackets match a single character, not a range of numbers. For example, web[1-3] matches web1 to web3, and web1[0-2] matches web10 to web12."
    : "";

/** For who writes what other programs know in patterns; empty where nothing of the kind is there. */
export function patternAdvice(pattern: string): string {
  if (hasNumberRange(pattern)) return rangeAdvice(pattern);
  return /[{}^~:]/.test(pattern)
    ? " Separate patterns with commas. In a pattern, * matches any characters, ? matches one character, and [1-3] matches one character in that range. !PATTERN excludes hosts, and &PATTERN keeps only the hosts that also match PATTERN."
    : "";
}

const kindOf = (pattern: string): string => (/^[!&]/.test(pattern) ? pattern[0]! : "");

/** A pattern without its `!` or `&`. */
export const namesIn = (pattern: string): string => pattern.slice(kindOf(pattern).length).trim();

/** Whether all of the name fits: `*` is any text, `?` any one character, `[1-3]` and `[abc]` one of these, `[!abc]` another. */
export function matches(pattern: string, name: string): boolean {
  if (!/[*?[]/.test(pattern)) return pattern === name;
  if (hasNumberRange(pattern)) return false;
  return hostGlobRegExp(pattern)?.test(name) ?? false;
}
