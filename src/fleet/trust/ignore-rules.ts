/** @module Reads `.conn3xignore`, which selects the files of a bundle. Its patterns follow gitignore(5). */
import ignore, { type Ignore } from "ignore";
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
  // Git ignores a pattern that starts with "./", which would bundle the files that it names.
  const lines = text.split("\n").map((line) => line.trimEnd().replace(/^(!?)\.\//, "$1/"));
  lines.forEach(checkPattern);
  const matchers: Ignore[] = [];
  /** A module is bundled even below an excluded directory such as `..`, so the last patterns include all parents. */
  const createMatcher = (depth: number): Ignore =>
    ignore({ ignoreCase: false, allowRelativePaths: true })
      .add(lines)
      .add(Array.from({ length: depth }, (_, level) => `!/${"*/".repeat(level + 1)}`));
  return {
    additions: lines.filter((line) => /^!\.\.\/[^*?[{]*$/.test(line)).map((line) => line.slice(1)),
    decide(path, isDirectory) {
      const depth = path.split("/").length - 1;
      matchers[depth] ??= createMatcher(depth);
      const { ignored, unignored } = matchers[depth].test(isDirectory ? `${path}/` : path);
      return ignored ? "ignore" : unignored ? "include" : undefined;
    },
  };
}

/** Refuses the patterns that would silently match none of the files that they seem to name. */
function checkPattern(line: string, index: number): void {
  if (line.startsWith("#") || !/[[{]/.test(line.replace(/\\.|\[[^\]]+\]/g, ""))) return;
  throw new TrustError(
    "invalid-ignore-pattern",
    `Invalid pattern in ${ignoreFile}`,
    `Line ${index + 1} has a brace or an unclosed bracket. As in .gitignore, write each alternative on its own line, and put a backslash before a literal [ or {.`,
  );
}
