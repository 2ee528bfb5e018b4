/** @module The filters that format text and take paths apart. */
import { posix } from "node:path";
import { joinStrings, spend } from "../python/budget.ts";
import { type BuiltinTable, defineBuiltin, noKeywords } from "../python/define-builtin.ts";
import { formatPercent } from "../python/format.ts";
import { fail, failUnsupported } from "../python/marker.ts";
import { checkMarkup, recordMarkup } from "../python/markup.ts";
import { repeat } from "../python/operators.ts";
import { splitLines, stringMethods } from "../python/string-methods.ts";
import { toText } from "../python/to-text.ts";
import {
  asIndex,
  asString,
  type Builtin,
  createTuple,
  failType,
  getLength,
  isTruthy,
  iterate,
  type Value,
} from "../python/value.ts";
import { stripEnd, whitespaceClass } from "../python/whitespace.ts";
import { wrapText } from "./wrap-text.ts";

/** Defines a filter that converts its value to a string and calls a method of the string. */
const fromMethod =
  (method: Builtin): Builtin =>
  ([value = null, ...args], keywords) =>
    method([toText(value), ...args], keywords);

const replaceAll = (text: Value, old: Value, replacement: Value, count: Value = null): string =>
  stringMethods.replace([toText(text), toText(old), toText(replacement), count ?? -1n], noKeywords) as string;

const entities: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&#34;",
  "'": "&#39;",
};
const escapeHtml = (text: string): string =>
  recordMarkup(text.replace(/[&<>"']/g, (character) => entities[character]!));

const escapeOnce = defineBuiltin("s", (value) => {
  checkMarkup(toText(value), toText(value));
  return escapeHtml(toText(value));
});

/** The first line, the start of each line of text, and the last line of each style of the `comment` filter. */
const commentStyles = new Map([
  ["plain", ["", "# ", ""]],
  ["erlang", ["", "% ", ""]],
  ["c", ["", "// ", ""]],
  ["cblock", ["/*", " * ", " */"]],
  ["xml", ["<!--", " - ", "-->"]],
]);

const comment = defineBuiltin(
  "text style? decoration? beginning? end? prefix? postfix? prefix_count? postfix_count? newline?",
  (text, style = "plain", ...settings) => {
    const [first = "", start = "", last = ""] =
      commentStyles.get(asString(style)) ?? fail("The comment style is invalid.");
    const read = (index: number, fallback: string) =>
      settings[index] === undefined ? fallback : asString(settings[index]);
    const [decoration, beginning, end, newline] = [
      read(0, start),
      read(1, first),
      read(2, last),
      read(7, "\n"),
    ];
    const blank = stripEnd(decoration);
    const [prefix, postfix] = [read(3, blank), read(4, blank)];
    const lines = decoration + replaceAll(asString(text), newline, newline + decoration);
    return [
      beginning && beginning + newline,
      prefix && repeat(prefix === newline ? newline : prefix + newline, asIndex(settings[5] ?? 1n)),
      replaceAll(lines, decoration + newline, blank + newline),
      repeat(newline + postfix, asIndex(settings[6] ?? 1n)),
      end && newline + end,
    ].join("");
  },
);

const definePathFilter = (convert: (path: string) => Value): Builtin =>
  defineBuiltin("path", (path) => convert(asString(path)));

function trimSlashes(path: string): string {
  let end = path.length;
  while (path[end - 1] === "/") end--;
  return path.slice(0, end);
}

export const textFilters: BuiltinTable = {
  basename: definePathFilter((path) => path.slice(path.lastIndexOf("/") + 1)),
  capitalize: fromMethod(stringMethods.capitalize),
  center: defineBuiltin("value width?", (value, width = 80n) =>
    stringMethods.center([toText(value), width], noKeywords),
  ),
  comment,
  dirname: definePathFilter((path) => {
    const head = path.slice(0, path.lastIndexOf("/") + 1);
    return trimSlashes(head) || head;
  }),
  e: escapeOnce,
  escape: escapeOnce,
  forceescape: defineBuiltin("value", (value) => escapeHtml(toText(value))),
  format: ([value = null, ...args], keywords) => {
    if (args.length > 0 && keywords.size > 0) fail("Use either positional or keyword arguments.");
    return formatPercent(toText(value), keywords.size > 0 ? new Map(keywords) : createTuple(args));
  },
  indent: defineBuiltin("s width? first? blank?", (text, width = 4n, first = false, blank = false) => {
    const prefix = typeof width === "string" ? width : repeat(" ", asIndex(width));
    const isIndented = (line: string, i: number) =>
      i === 0 ? isTruthy(first) : line !== "" || isTruthy(blank);
    return joinStrings(
      splitLines(`${asString(text)}\n`).map((line, i) => (isIndented(line, i) ? prefix + line : line)),
      "\n",
    );
  }),
  lower: fromMethod(stringMethods.lower),
  normpath: definePathFilter(
    (path) => (/^\/\/(?!\/)/.test(path) ? "/" : "") + (trimSlashes(posix.normalize(path)) || "/"),
  ),
  path_join: defineBuiltin("paths", (paths) => {
    if (typeof paths === "string") return paths;
    if (!Array.isArray(paths) || paths.length === 0)
      return failType("a string or a list that is not empty", paths);
    return iterate(paths)
      .map(asString)
      .reduce((path, part) => {
        spend((path.length + part.length) / 4);
        return part.startsWith("/") || path === ""
          ? part
          : path.endsWith("/")
            ? path + part
            : `${path}/${part}`;
      });
  }),
  quote: defineBuiltin("a", (value) => {
    const text = toText(value ?? "");
    return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${replaceAll(text, "'", `'"'"'`)}'`;
  }),
  relpath: defineBuiltin("path start", (path, start) =>
    asString(path).startsWith("/") && asString(start).startsWith("/")
      ? posix.relative(asString(start), asString(path)) || "."
      : failUnsupported('"relpath" with a relative path'),
  ),
  replace: defineBuiltin("s old new count?", replaceAll),
  safe: defineBuiltin("value", (value) => recordMarkup(toText(value))),
  split: stringMethods.split,
  splitext: definePathFilter((path) => {
    const dot = path.lastIndexOf(".");
    const hasExtension = dot > 0 && /[^.]/.test(path.slice(path.lastIndexOf("/") + 1, dot));
    return createTuple(hasExtension ? [path.slice(0, dot), path.slice(dot)] : [path, ""]);
  }),
  string: defineBuiltin("s", toText),
  title: defineBuiltin("s", (value) =>
    toText(value).replace(
      new RegExp(`([^-({[<${whitespaceClass}])([^-({[<${whitespaceClass}]*)`, "gu"),
      (_, first: string, rest: string) => {
        spend(8);
        return first.toUpperCase() + rest.toLowerCase();
      },
    ),
  ),
  trim: fromMethod(stringMethods.strip),
  truncate: defineBuiltin(
    "s length? killwords? end? leeway?",
    (text, length = 255n, killWords = false, end = "...", leeway = null) => {
      const kept = asIndex(length) - getLength(asString(end));
      if (kept < 0 || asIndex(leeway ?? 5n) < 0) fail("The length or the leeway is too small.");
      if (getLength(text) <= asIndex(length) + asIndex(leeway ?? 5n)) return text;
      const start = [...asString(text)].slice(0, kept).join("");
      return (
        (isTruthy(killWords) || !start.includes(" ") ? start : start.slice(0, start.lastIndexOf(" "))) +
        asString(end)
      );
    },
  ),
  upper: fromMethod(stringMethods.upper),
  wordcount: defineBuiltin("s", (value) => BigInt(toText(value).match(/[\p{L}\p{N}_]+/gu)?.length ?? 0)),
  wordwrap: defineBuiltin(
    "s width? break_long_words? wrapstring? break_on_hyphens?",
    (text, width = 79n, breakWords = true, separator = null, breakHyphens = true) => {
      const newline = asString(separator ?? "\n");
      const wrap = (line: string) =>
        joinStrings(wrapText(line, asIndex(width), isTruthy(breakWords), isTruthy(breakHyphens)), newline);
      return joinStrings(splitLines(asString(text)).map(wrap), newline);
    },
  ),
};
