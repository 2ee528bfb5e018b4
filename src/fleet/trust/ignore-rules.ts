/** @module Reads `.conn3xignore`, which selects the files of a bundle. Its patterns follow gitignore(5). */
import { basename } from "node:path";
import { globRegExp } from "../../lang/regexp/glob.ts";
import { isGoRegExp } from "../../lang/regexp/go-regexp.ts";
import { TrustError } from "./trust-error.ts";

export const ignoreFile = ".conn3xignore";

export interface IgnoreRules {
  /** The paths outside the configuration directory that lines such as `!../files` add. */
  readonly additions: readonly string[];
  /**
   * Returns the decision of the last pattern that matches an entry, or undefined if none matches.
   * @param path the path from the configuration directory
   */
  decide(path: string, isDirectory: boolean): "ignore" | "include" | undefined;
}

/**
 * Parses the text of an ignore file.
 * @throws TrustError if a pattern is invalid
 */
export function parseIgnoreRules(text: string): IgnoreRules {
  const lines = text.split("\n").map((line) => line.trimEnd());
  const rules = lines.flatMap((line, index) => (/^(?:#|$)/.test(line) ? [] : parseRule(line, index + 1)));
  return {
    additions: lines.filter((line) => /^!\.\.\/[^*?[{]*$/.test(line)).map((line) => line.slice(1)),
    decide: (path, isDirectory) => rules.findLast(({ matches }) => matches(path, isDirectory))?.decision,
  };
}

function parseRule(line: string, lineNumber: number) {
  const pattern = line.replace(/^!/, "").replace(/\/$/, "");
  const glob = globRegExp(pattern.replace(/^\.?\//, "").replaceAll("[!", "[^"));
  if (!isGoRegExp(glob))
    throw new TrustError(
      "invalid-ignore-pattern",
      `Invalid pattern in ${ignoreFile}`,
      `Line ${lineNumber} has an unclosed bracket or brace, or an invalid range. Put a backslash before a literal [ or {.`,
    );
  return {
    decision: line.startsWith("!") ? ("include" as const) : ("ignore" as const),
    matches: (path: string, isDirectory: boolean): boolean =>
      (isDirectory || !line.endsWith("/")) && glob.test(pattern.includes("/") ? path : basename(path)),
  };
}
