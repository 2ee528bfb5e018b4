import { wildcardRegExp } from "../../../framework/index.ts";

/** Checks whether a package name matches any of the wildcard patterns. */
export const matchesAnyPattern = (patterns: readonly string[], name: string): boolean =>
  patterns.some((pattern) => wildcardRegExp(pattern).test(name));
