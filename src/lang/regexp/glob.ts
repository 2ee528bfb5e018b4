/**
 * @module Translates glob patterns to regular expressions that match a whole string.
 *
 * There are four dialects, because each one has to agree with another program. No pattern causes catastrophic backtracking.
 *
 * | Function | Follows | Syntax |
 * |---|---|---|
 * | {@link wildcardRegExp} | PATTERNS in ssh_config(5) | `*`, `?` |
 * | {@link compileFnmatch} | fnmatch(3) and glob(3) | also `[a-c]`, `[[:digit:]]` and `\` |
 * | {@link hostGlobRegExp} | Ansible's host patterns | also `[a-c]`, negated only by `!` |
 * | {@link globRegExp} | OpenTofu's `fileset` | also `[a-c]`, negated only by `^`, `{a,b}`, `**` and `\` |
 *
 * Two places cannot import this module: the host filter of the HTML report runs in a browser, and `compiler/lower/host-order.ts`
 * emits HCL.
 */
import { compileGoRegExp, type GoRegExp, type RegExpSyntaxError } from "./go-regexp.ts";

/** Translates a pattern in which `*` matches any string and `?` any character. Every other character is literal. */
export const wildcardRegExp = (pattern: string): RegExp => joinAtStars(pattern.split("").map(translate), "s");

/** The characters that negate a bracket expression. OpenSSH's glob(3) accepts only `!`, and fnmatch(3) also `^`. */
export type GlobNegationCharacters = "!" | "!^";

/**
 * Compiles a pattern as fnmatch(3) does without flags in the C locale: wildcards also match slashes, a backslash escapes the next
 * character, and `?` and a bracket expression match one byte of UTF-8.
 *
 * @returns a function that tests a whole string
 */
export function compileFnmatch(
  pattern: string,
  negations: GlobNegationCharacters = "!^",
): (text: string) => boolean {
  const bracket = String.raw`\[([${negations}]|(?![${negations}]))(\]${member}*|${member}+)\]`;
  const tokens = toBytes(pattern).matchAll(new RegExp(String.raw`${bracket}|\\(.?)|.`, "gs"));
  const parts = [...tokens].map(([token, negation, members, escaped]) => {
    if (members !== undefined) return translateBracket(members, negation !== "");
    if (escaped === undefined) return translate(token);
    return escaped === "" ? matchesNothing : literal(escaped);
  });
  const expression = joinAtStars(parts, "s");
  return (text) => expression.test(toBytes(text));
}

/** Returns a string with one character for each byte of the UTF-8 form. */
const toBytes = (text: string): string => Buffer.from(text).toString("latin1");

const matchesNothing = "[]";

/** A character class, an equivalence class or a collating symbol (POSIX, section 9.3.5). */
const namedMember = String.raw`\[(?::\w+:|=.=|\..\.)\]`;
/**
 * Matches one element inside a glob's `[…]`, such as `a` or `[:digit:]`. It excludes `]`, which is literal only in the
 * first position.
 */
const member = String.raw`(?:${namedMember}|\\.|(?!${namedMember})[^\]\\])`;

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

/** Matches a character class such as `[:digit:]`, a range such as `a-z`, or a single character. */
const classOrRange = /\[:(\w+):\]|(\[=.=\]|\[\..\.\]|\\?.)(?:-(\[\..\.\]|\\?.))?/gs;

/**
 * Translates the content of a glob's `[…]` to a regular expression. A reversed range such as `z-a` is ignored. If a
 * class name is unknown, the result never matches.
 */
function translateBracket(members: string, isNegated: boolean): string {
  const character = (written: string) => (written.length > 2 ? written[2]! : written.at(-1)!);
  const escaped = (single: string) => single.replace(/[\\\]^-]/, "\\$&");
  const ranges = [...members.matchAll(classOrRange)].map(([, name, first, last = first]) => {
    if (name !== undefined) return characterClasses.get(name);
    const [from, to] = [character(first!), character(last!)];
    return from <= to ? `${escaped(from)}-${escaped(to)}` : "";
  });
  return ranges.includes(undefined) ? matchesNothing : `[${isNegated ? "^" : ""}${ranges.join("")}]`;
}

/**
 * Converts a glob for host, group or step names, such as `web[1-3]*`, to a regular expression. `?` matches one Unicode
 * code point.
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

/** Translates one character outside brackets. A star is returned unchanged, because {@link joinAtStars} handles it. */
function translate(character: string): string {
  if (character === "*") return character;
  return character === "?" ? "." : literal(character);
}

/**
 * Builds a regular expression from the parts of a glob. Each part is `*` or matches exactly one character.
 *
 * To avoid catastrophic backtracking, the text between two stars is matched only at its earliest position, which is
 * always sufficient. JavaScript has no atomic groups, so a lookahead with a backreference emulates one. The time is at
 * most the pattern length times the input length.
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

const brokenPattern: RegExpSyntaxError = { problem: "syntax error in pattern" };

/** Translates a pattern for relative paths. `*` and `?` do not match slashes, and `**` matches any number of directories. */
export function globRegExp(pattern: string): GoRegExp | RegExpSyntaxError {
  let source = "";
  let braces = 0;
  for (let at = 0; at < pattern.length;) {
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
  return compileGoRegExp(`(?s)^(?:${source})$`);
}

const literal = (character: string): string => character.replace(/[\^$\\.*+?()[\]{}|]/, "\\$&");
