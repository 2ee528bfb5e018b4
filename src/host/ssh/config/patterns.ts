/** @module Matches host and user names against patterns (ssh_config(5), PATTERNS). */
import { wildcardRegExp } from "../../../lang/regexp/glob.ts";

/**
 * Checks whether a name matches one pattern. Patterns without wildcards are compared as strings for speed, because a
 * large fleet can have thousands of them.
 */
const matches = (pattern: string, name: string): boolean =>
  /[*?]/.test(pattern) ? wildcardRegExp(pattern).test(name) : pattern === name;

/** Checks whether a name matches at least one pattern and no negated (`!`) pattern. */
export function matchesPatterns(patterns: readonly string[], name: string): boolean {
  if (patterns.some((p) => p.startsWith("!") && matches(p.slice(1), name))) return false;
  return patterns.some((p) => !p.startsWith("!") && matches(p, name));
}
