/**
 * @module Translates glob patterns to regular expressions that match a whole string.
 *
 * There are four dialects, because each one has to agree with another program. No pattern causes catastrophic backtracking.
 *
 * | Function | Follows | Syntax |
 * |---|---|---|
 * | {@link wildcardRegExp} | PATTERNS in ssh_config(5) | `*`, `?` |
 * | {@link fnmatchRegExp} | fnmatch(3) | also `[a-c]` and `[[:digit:]]`, negated by `!` or `^` |
 * | {@link hostGlobRegExp} | Ansible's host patterns | also `[a-c]`, negated only by `!` |
 * | {@link globRegExp} | OpenTofu's `fileset` | also `[a-c]`, negated only by `^`, `{a,b}`, `**` and `\` |
 */
import { type GoRegExp, goRegExp, type PatternProblem } from "./go-regexp.ts";

/** Translates a pattern in which `*` matches any string and `?` any character. Every other character is literal. */
export const wildcardRegExp = (pattern: string): RegExp => joinAtStars(pattern.split("").map(translate), "s");

/** Translates a pattern of fnmatch(3) with `FNM_NOESCAPE`. As in find(1)'s `-path`, wildcards also match slashes. */
export function fnmatchRegExp(pattern: string): RegExp {
  const parts = [...pattern.matchAll(fnmatchToken)].map(([token, negation, members]) =>
    members === undefined ? translate(token) : `[${negation ? "^" : ""}${translateMembers(members)}]`,
  );
  return joinAtStars(parts, "s");
}

/** A bracket expression (POSIX, section 9.3.5) or one character. A `]` directly after the bracket or its negation is a member. */
const fnmatchToken =
  /\[([!^]|(?![!^]))(\](?:\[:\w+:\]|(?!\[:\w+:\])[^\]])*|(?:\[:\w+:\]|(?!\[:\w+:\])[^\]])+)\]|./gs;

/** The character classes of the POSIX locale. */
const characterClasses = new Map([
  ["alnum", "0-9A-Za-z"],
  ["alpha", "A-Za-z"],
  ["blank", " \\t"],
  ["cntrl", "\\0-\\x1f\\x7f"],
  ["digit", "0-9"],
  ["graph", "!-~"],
  ["lower", "a-z"],
  ["print", " -~"],
  ["punct", "!-/:-@[-`{-~"],
  ["space", " \\t-\\r"],
  ["upper", "A-Z"],
  ["xdigit", "0-9A-Fa-f"],
]);

/** Translates the inside of a bracket expression. A reversed range and an unknown class match nothing. */
function translateMembers(members: string): string {
  const escaped = (character: string) => character.replace(/[\\\]^-]/, "\\$&");
  return members.replace(/\[:(\w+):\]|(.)-(.)|./gs, (member, name?: string, from?: string, to = "") => {
    if (name !== undefined) return characterClasses.get(name) ?? "";
    if (from === undefined) return escaped(member);
    return from <= to ? `${escaped(from)}-${escaped(to)}` : "";
  });
}

/**
 * Translates a pattern for the names of hosts, groups or steps. A character is a Unicode code point.
 *
 * @returns undefined if a range is reversed, such as `[3-1]`.
 */
export function hostGlobRegExp(pattern: string): RegExp | undefined {
  const parts = [...pattern.matchAll(/\[(!?)([^\]]+)\]|./gsu)].map(([token, negation, set]) =>
    set === undefined
      ? translate(token)
      : `[${negation === "!" ? "^" : ""}${set.replace(/[\\^[]/g, "\\$&")}]`,
  );
  try {
    return joinAtStars(parts, "su");
  } catch {
    return undefined;
  }
}

/** Translates one character outside brackets. A star stays as it is, for {@link joinAtStars}. */
function translate(character: string): string {
  if (character === "*") return character;
  return character === "?" ? "." : literal(character);
}

/**
 * Builds a regular expression from parts, each of which is a star or an expression for exactly one character.
 *
 * The earliest match of a segment between two stars is always as good as any later one. A lookahead with a backreference acts
 * as an atomic group, so the later ones are never tried, and the time is at most the product of the two lengths.
 */
function joinAtStars(parts: readonly string[], flags: string): RegExp {
  const segments = [""];
  for (const part of parts) {
    if (part === "*") segments.push("");
    else segments[segments.length - 1] += part;
  }
  const [first, ...rest] = segments;
  const last = rest.pop();
  const middle = rest.map((segment, index) => `(?=(.*?${segment}))\\${index + 1}`).join("");
  return new RegExp(`^${first}${middle}${last === undefined ? "" : `.*${last}`}$`, flags);
}

const brokenPattern: PatternProblem = { problem: "syntax error in pattern" };

/** Translates a pattern for relative paths. `*` and `?` do not match slashes, and `**` matches any number of directories. */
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
