/** @module Builds commands for `/bin/sh` from parameters, so that no value can be interpreted as shell syntax. */
import { call, type Expr, hcl, list, reference, template } from "../../expression/expr.ts";
import type { ModuleTask, Settings, StepDraft } from "../module-translator.ts";
import { listSamples } from "./choices.ts";
import { joinList, matchParts, outline, splitParts } from "./strings.ts";

const quoteText = (text: string): string => text.replaceAll("'", "'\\''");

/** Quotes a string as one word. */
function quoteWord(value: Expr): Expr {
  if (/^[\w./:=,@%+-]+$/.test(outline(value))) return template(value);
  const parts = splitParts(value).map((part) =>
    typeof part === "string"
      ? quoteText(part)
      : part.type === "number"
        ? part
        : call("string", "replace", part, "'", "'\\''"),
  );
  return template("'", ...parts, "'");
}

/** Quotes each element of a list as one word. */
export const quoteWords = (words: Expr): Expr =>
  words.shape?.kind === "list"
    ? joinList(" ", list(words.shape.items.map(quoteWord)))
    : hcl("string")`join(" ", [for word in ${words} : ${quoteWord(reference("word", "string"))}])`;

/** Quotes a path as one word, except for a leading `~` or `~USER`, which Ansible expands. */
function quotePath(path: Expr): Expr {
  const [user, slash, rest] = matchParts(path, /^~([\w.@\0-]*)(\/|$)(.*)$/s) ?? [];
  if (!user || !slash || !rest) return quoteWord(path);
  // The shell does not expand a quoted name, so a computed one is checked instead.
  const name = outline(user).includes("\0") ? call("string", "regex", String.raw`^[\w.@-]*\$?$`, user) : user;
  return template("~", name, slash, outline(rest) === "" ? "" : quoteWord(rest));
}

/** Builds a command in which each expression is one quoted word. Strings and `{ raw }` are inserted as they are. */
export const sh = (
  strings: TemplateStringsArray,
  ...values: readonly (string | Expr | { readonly raw: Expr })[]
): Expr =>
  template(
    ...strings.raw.flatMap((text, at) => {
      const value = values[at] ?? "";
      return [text, typeof value === "string" ? value : "raw" in value ? value.raw : quotePath(value)];
    }),
  );

/** Returns a `command` step that runs whenever the check `unless` fails. */
export const conditionalCommand = (run: Expr, unless: Expr, key?: Expr, settings?: Settings): StepDraft => ({
  kind: "command",
  settings: { run, unless, ...settings },
  key,
});

/** The patterns for a computed value in each quoting context that the shell treats as Python's `shlex` does. */
const safeValues = {
  "": String.raw`^(?:[\w ./:=,@%+~-]|'[^']*'|"[^"$\x60\\]*")*$`,
  "'": "^[^']*$",
  '"': String.raw`^[^"$\x60\\]*$`,
};

/**
 * Returns the expansion of a reference to an environment variable, for use between double quotes. Ansible leaves an
 * unset variable as it is. Names that are not in upper case, such as awk's fields, are treated as unset.
 */
function expandVariable(reference: string): string | undefined {
  const name = /^\$\{?([A-Z_][A-Z\d_]{2,}|\w+_proxy)\}?$/.exec(reference)?.[1];
  if (name === undefined) return undefined;
  if (["HOME", "USER", "LOGNAME", "PATH"].includes(name)) return reference;
  return `\${${name}-\\${reference.replace("}", "\\}")}}`;
}

/**
 * Converts a command line that Ansible splits into arguments without a shell, for a setting that has no argument list,
 * such as `validate`. Shell syntax in the literal parts is escaped. A computed part passes through `regex`, which fails
 * if the shell would interpret the value.
 */
export function escapeCommandLine(task: ModuleTask, line: Expr): Expr {
  const scanner = { quote: "" as keyof typeof safeValues };
  // A line from a Jinja block ends in a line break, which is shell syntax.
  const parts = outline(line) === "\0" ? [call("string", "trimspace", line)] : splitParts(line);
  const escaped = parts.map((part) => {
    if (typeof part === "string") return escapeText(part, scanner);
    const pattern = safeValues[scanner.quote];
    if (!listSamples(task, part).every((one) => new RegExp(pattern).test(String(one))))
      task.manual(
        "A variable in the command line contains shell syntax, which Ansible passes on literally. Write the command by hand, and quote the value.",
      );
    const isFixed = part.type === "number" || task.evaluate(part) !== undefined;
    return isFixed ? part : call("string", "regex", pattern, part);
  });
  if (scanner.quote !== "") task.manual("The command line has an unclosed quote. Write the command by hand.");
  return template(...escaped);
}

/** Escapes the shell syntax in literal text, and tracks the quote that is open at its end. */
function escapeText(text: string, scanner: { quote: string }): string {
  return text.replace(/\\.|\$(?:\{\w+\}|\w+)?|[^\w ]/gs, (token) => {
    const { quote } = scanner;
    const expansion = expandVariable(token);
    if (expansion !== undefined) return quote === '"' ? expansion : `${quote}"${expansion}"${quote}`;
    if (quote === "'") {
      if (token.endsWith("'")) scanner.quote = "";
      return token;
    }
    if (token === '"' || (token === "'" && quote === "")) scanner.quote = quote === "" ? token : "";
    // Between double quotes, shlex keeps the backslash before these characters, whereas the shell removes it.
    if (quote === '"')
      return /^\\[$`\n]/.test(token)
        ? `\\\\${token.slice(1).replace(/[$`]/, "\\$&")}`
        : token.replace(/^[$`]/, "\\$&");
    if (token.endsWith("\n")) return " ";
    return token.replace(/^[;&|<>()$`*?[#{!]/, "\\$&");
  });
}
