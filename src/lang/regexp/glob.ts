/**
 * @module Patterns for relative paths: `*`, `?`, `[…]`, `{a,b}`, and `**` for any number of directories.
 */
import { type GoRegExp, goRegExp, type PatternProblem } from "./go-regexp.ts";

const brokenPattern: PatternProblem = { problem: "syntax error in pattern" };

/** A regular expression that matches the whole of each path that the pattern stands for. */
export function globRegExp(pattern: string): GoRegExp | PatternProblem {
  let source = "";
  let braces = 0;
  for (let at = 0; at < pattern.length; ) {
    const token = /^(?:\*\*\/|\*\*|\*|\?|\[(\^?)((?:\\.|[^\]])+)\]|\\([\s\S])|[\s\S])/u.exec(
      pattern.slice(at),
    )!;
    const [found, negated, set, escaped] = token;
    at += found.length;
    if (found === "**/") source += "(?:[^/]+/)*";
    else if (found === "**") source += ".*";
    else if (found === "*") source += "[^/]*";
    else if (found === "?") source += "[^/]";
    else if (set !== undefined) source += `[${negated}${set.replace(/[[\]&~^]/g, "\\$&")}]`;
    else if (escaped !== undefined) source += literal(escaped);
    else if (found === "[") return brokenPattern;
    else if (found === "{") {
      braces++;
      source += "(?:";
    } else if (found === "}" && braces > 0) {
      braces--;
      source += ")";
    } else source += found === "," && braces > 0 ? "|" : literal(found);
  }
  if (braces > 0) return brokenPattern;
  return goRegExp(`(?s)^(?:${source})$`);
}

const literal = (character: string): string => character.replace(/[\^$\\.*+?()[\]{}|]/, "\\$&");
