/**
 * @module Patterns of host and user names, as ssh_config(5) defines them under PATTERNS.
 */
import { wildcardRegExp } from "../../../lang/regexp/glob.ts";

/** Most patterns are plain names, and a fleet has a thousand of them. */
const matches = (pattern: string, name: string): boolean =>
  /[*?]/.test(pattern) ? wildcardRegExp(pattern).test(name) : pattern === name;

/** Whether one of the patterns matches and none that starts with `!` does. */
export function matchesPatterns(patterns: readonly string[], name: string): boolean {
  if (patterns.some((p) => p.startsWith("!") && matches(p.slice(1), name))) return false;
  return patterns.some((p) => !p.startsWith("!") && matches(p, name));
}
