/** @module Ansible's filters and tests for regular expressions. */
import { joinStrings, spend } from "../python/budget.ts";
import { type BuiltinTable, defineBuiltin } from "../python/define-builtin.ts";
import { fail } from "../python/marker.ts";
import { toText } from "../python/to-text.ts";
import { asIndex, asString, createTuple, isTruthy, type Value } from "../python/value.ts";
import { findMatches } from "../regex/find-matches.ts";
import { controlEscapes, type Pattern, parsePattern } from "../regex/parse-pattern.ts";

const patterns = new Map<string, Pattern>();

function getPattern(source: Value, ignoreCase: Value, multiline: Value): Pattern {
  const flags = (isTruthy(ignoreCase) ? "i" : "") + (isTruthy(multiline) ? "m" : "");
  const key = `${flags}/${asString(source)}`;
  if (!patterns.has(key)) {
    spend(key.length * 64);
    if (patterns.size >= 500) patterns.clear();
    patterns.set(key, parsePattern(asString(source), flags));
  }
  return patterns.get(key)!;
}

function findGroup(pattern: Pattern, name: string): number {
  const index = /^\d+$/.test(name) ? Number(name) : pattern.groupNames.get(name);
  return index !== undefined && index <= pattern.groupCount
    ? index
    : fail("The regular expression has no such group.");
}

/** Parses the replacement of `re.sub` into literal text and numbers of groups. */
function parseReplacement(pattern: Pattern, replacement: string): (string | number)[] {
  const parts = replacement.matchAll(/\\(?:g<([^>]*)>|(0[0-7]{0,2}|[0-7]{3})|(\d\d?)|(.?))|[^\\]+/gs);
  return [...parts].map(([all, name, octal, number, escaped]) => {
    if (name !== undefined || number !== undefined) return findGroup(pattern, name ?? number!);
    if (octal) return String.fromCharCode(Number.parseInt(octal, 8));
    if (escaped === undefined) return all;
    return (
      controlEscapes[escaped] ??
      (/^[a-z]?$/i.test(escaped) ? fail("The replacement has an invalid escape sequence.") : all)
    );
  });
}

const escapedCharacters = new Map([
  ["python", /[()[\]{}?*+\-|^$\\.&~# \t-\r]/g],
  ["posix_basic", /[\].[^$*\\]/g],
  ["posix_extended", /[\^$.*+?[\]|(){}\\]/g],
]);

export const regexFilters: BuiltinTable = {
  regex_escape: defineBuiltin("string re_type?", (value, type = "python") =>
    toText(value).replace(
      escapedCharacters.get(asString(type)) ?? fail("The type of regular expression is invalid."),
      "\\$&",
    ),
  ),
  regex_findall: defineBuiltin(
    "value regex multiline? ignorecase?",
    (value, source, multiline = false, ignoreCase = false) =>
      Array.from(findMatches(getPattern(source, ignoreCase, multiline), toText(value)), ({ groups }) =>
        groups.length <= 2 ? (groups.at(-1) ?? "") : createTuple(groups.slice(1).map((group) => group ?? "")),
      ),
  ),
  regex_replace: defineBuiltin(
    "value pattern? replacement? ignorecase? multiline? count? mandatory_count?",
    (
      value,
      source = "",
      replacement = "",
      ignoreCase = false,
      multiline = false,
      count = 0n,
      mandatory = 0n,
    ) => {
      const [text, pattern] = [toText(value), getPattern(source, ignoreCase, multiline)];
      const template = parseReplacement(pattern, asString(replacement));
      const parts: string[] = [];
      let consumed = 0;
      for (const { before, groups } of findMatches(pattern, text)) {
        if (count !== 0n && parts.length >= asIndex(count)) break;
        spend(template.length);
        parts.push(
          joinStrings([
            before,
            ...template.map((part) => (typeof part === "string" ? part : (groups[part] ?? ""))),
          ]),
        );
        consumed += before.length + groups[0]!.length;
      }
      if (isTruthy(mandatory) && parts.length !== asIndex(mandatory))
        fail('The number of matches differs from "mandatory_count".');
      return joinStrings([...parts, text.slice(consumed)]);
    },
  ),
  regex_search: ([value = null, source = null, ...references], keywords) => {
    const pattern = getPattern(
      source,
      keywords.get("ignorecase") ?? false,
      keywords.get("multiline") ?? false,
    );
    const names = references.map(
      (reference) =>
        /^\\(?:g<(\S+)>|(\d+))/.exec(asString(reference)) ??
        fail("An argument is not a reference to a group."),
    );
    const [match] = findMatches(pattern, toText(value));
    if (!match || names.length === 0) return match?.groups[0] ?? null;
    return names.map(([, name, number]) => match.groups[findGroup(pattern, name ?? number!)] ?? null);
  },
};

function isMatch(
  value: Value,
  source: Value = "",
  ignoreCase: Value = false,
  multiline: Value = false,
  mode: Value = "search",
): boolean {
  if (mode !== "search" && mode !== "match" && mode !== "fullmatch")
    return fail('The "match_type" is invalid.');
  return !findMatches(getPattern(source, ignoreCase, multiline), toText(value), mode).next().done;
}

const signature = "value pattern? ignorecase? multiline?";

export const regexTests: BuiltinTable = {
  match: defineBuiltin(signature, (value, source, ignoreCase, multiline) =>
    isMatch(value, source, ignoreCase, multiline, "match"),
  ),
  regex: defineBuiltin(`${signature} match_type?`, isMatch),
  search: defineBuiltin(signature, isMatch),
};
