/** @module Converts Python's regular expressions and replacement strings to the syntax of the kinds, which use RE2. */
import { compileGoRegExp, isGoRegExp } from "../../../lang/regexp/go-regexp.ts";
import type { Expr } from "../../expression/expr.ts";
import { mapValue } from "../../expression/logic.ts";
import type { ModuleTask } from "../module-translator.ts";
import { listSamples } from "./choices.ts";
import { editOutline, outline } from "./strings.ts";

const convertSyntax = (pattern: string): string =>
  pattern.replace(/\\.|\{,(?=\d+\})/gs, (token) => ({ "\\Z": "\\z", "{,": "{0," })[token] ?? token);

/**
 * Ansible matches a line together with its line ending, and Conn3x without it. A final `\s` or `\n` therefore also has
 * to match the end of the line.
 */
const convertLineEnding = (pattern: string): string =>
  pattern
    .replace(/(?<!\\)((?:\\\\)*)\\n\$?$/, "$1$$")
    .replace(/(?<!\\)((?:\\\\)*)(\\s\+?)(?=(?:\.\*)?\$?$)/, "$1(?:$2|$$)");

/**
 * Takes a regular expression. The task is manual if RE2 rejects a value, or would read it differently.
 *
 * @param unit the text that Ansible matches the pattern against
 */
export function takeRegExp(
  task: ModuleTask,
  unit: "line" | "file",
  ...names: readonly string[]
): Expr | undefined {
  const given = task.takeString(...names);
  const convert = (text: string) =>
    unit === "line" ? convertLineEnding(convertSyntax(text)) : convertSyntax(text);
  const converted = given && mapValue(given, (pattern) => editOutline(pattern, convert));
  if (converted === undefined) return undefined;
  const samples = listSamples(task, converted).map(String);
  for (const pattern of samples.length > 0 ? samples : [outline(converted, "1")]) {
    const regexp = compileGoRegExp(pattern);
    if (!isGoRegExp(regexp) || /\[:\^?[a-z]+:\]/.test(pattern) || convertSyntax(pattern) !== pattern)
      task.manual(
        `The pattern in ${names[0]} is invalid or has another meaning in RE2, which has no lookaround or backreferences. Rewrite the pattern.`,
      );
    if (convert(pattern) !== pattern) task.differ("line-ending-match");
  }
  return converted;
}

const escapes: Readonly<Record<string, string>> = { "\\n": "\n", "\\t": "\t", "\\r": "\r" };

/** Converts a replacement string, in which Python expands character escapes as well as references to groups. */
export const convertReplacement = (replacement: Expr): Expr =>
  mapValue(replacement, (one) =>
    editOutline(one, (text) =>
      text.replace(/\\(?:[1-9]\d|.)/gs, (token) =>
        token.length > 2 ? `\\g<${token.slice(1)}>` : (escapes[token] ?? token),
      ),
    ),
  );
