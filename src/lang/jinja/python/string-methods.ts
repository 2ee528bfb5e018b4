/** @module The methods of Python's `str`. */
import { chargeSearch, joinStrings, reserveList, reserveString, spend } from "./budget.ts";
import { type BuiltinTable, defineBuiltin } from "./define-builtin.ts";
import { pad } from "./format.ts";
import { fail, failUnsupported } from "./marker.ts";
import { checkMarkup } from "./markup.ts";
import {
  asIndex,
  asString,
  type Builtin,
  createTuple,
  getLength,
  isTruthy,
  iterate,
  Tuple,
  toCharacters,
  type Value,
} from "./value.ts";
import { isSpace, strip, whitespaceClass } from "./whitespace.ts";

const method = (signature: string, implementation: (text: string, ...args: Value[]) => Value): Builtin =>
  defineBuiltin(`self ${signature}`, (text, ...args) => implementation(asString(text), ...args));

const reverse = (text: string): string => [...text].reverse().join("");

/** Returns the result of `str.splitlines`. */
export function splitLines(text: string, keepEnds = false): string[] {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: Python ends lines at these characters.
  const parts = text.split(/(\r\n|[\n-\r\x1c-\x1e\x85\u2028\u2029])/);
  reserveList(parts.length);
  if (parts.at(-1) === "") parts.pop();
  return parts.flatMap((part, i) => (i % 2 === 1 ? [] : keepEnds ? part + (parts[i + 1] ?? "") : part));
}

function split(text: string, separator: Value, limit: number): string[] {
  if (separator === "") fail("The separator is empty.");
  if (separator !== null) {
    chargeSearch(text, asString(separator));
    const parts = text.split(asString(separator));
    reserveList(parts.length);
    if (limit < 0 || parts.length <= limit) return parts;
    return [...parts.slice(0, limit), parts.slice(limit).join(asString(separator))];
  }
  const words: string[] = [];
  for (const match of text.matchAll(new RegExp(`[^${whitespaceClass}]+`, "g"))) {
    spend(4);
    if (words.length === limit) return [...words, text.slice(match.index)];
    words.push(match[0]);
  }
  return words;
}

function replace(text: string, old: string, replacement: string, count: number): string {
  checkMarkup(text, replacement);
  chargeSearch(text, old);
  const parts = old === "" ? ["", ...text, ""] : text.split(old);
  spend(parts.length);
  if (count < 0 || count >= parts.length - 1) return joinStrings(parts, replacement);
  return joinStrings([...parts.slice(0, count), parts.slice(count).join(old)], replacement);
}

const defineStrip = (fromStart: boolean, fromEnd: boolean): Builtin =>
  method("chars?", (text, chars = null) => {
    const set = chars === null ? undefined : new Set(asString(chars));
    const isRemoved = (character: string) => (set ? set.has(character) : isSpace(character));
    const characters = toCharacters(text);
    let [start, end] = [0, characters.length];
    while (fromStart && start < end && isRemoved(characters[start]!)) start++;
    while (fromEnd && start < end && isRemoved(characters[end - 1]!)) end--;
    return sliceCharacters(characters, start, end);
  });

function sliceCharacters(characters: string | string[], start: number, end?: number): string {
  const part = characters.slice(start, end);
  return typeof part === "string" ? part : part.join("");
}

/** Defines a method that searches between optional positions. `part` is undefined if the start is after the end. */
const defineSearch = (search: (part: string | undefined, needle: Value, offset: number) => Value): Builtin =>
  method("sub start? end?", (text, needle, start = null, end = null) => {
    const characters = toCharacters(text);
    const resolve = (index: number) => (index < 0 ? Math.max(index + characters.length, 0) : index);
    const from = start === null ? 0 : resolve(asIndex(start));
    const to = Math.min(end === null ? characters.length : resolve(asIndex(end)), characters.length);
    return search(from > to ? undefined : sliceCharacters(characters, from, to), needle, from);
  });

const defineFind = (find: "indexOf" | "lastIndexOf", isRequired: boolean): Builtin =>
  defineSearch((part, needle, offset) => {
    chargeSearch(part ?? "", asString(needle));
    // `lastIndexOf` can take quadratic time even for a short substring.
    if (find === "lastIndexOf") spend(((part?.length ?? 0) * asString(needle).length) / 64);
    const index = part?.[find](asString(needle)) ?? -1;
    if (index >= 0) return BigInt(offset + getLength(part!.slice(0, index)));
    return isRequired ? fail("The substring was not found.") : -1n;
  });

const defineAffixTest = (test: "startsWith" | "endsWith"): Builtin =>
  defineSearch((part, affix) =>
    (affix instanceof Tuple ? affix : [affix]).some((one) => part?.[test](asString(one))),
  );

const definePad = (getAlign: (text: string, width: number) => string): Builtin =>
  method("width fillchar?", (text, width, fill = " ") => {
    if (getLength(asString(fill)) !== 1) fail("The fill character must be exactly one character.");
    const align = getAlign(text, asIndex(width));
    // With an odd width, `str.center` puts the extra character on the left.
    const isShifted = align === "^" && asIndex(width) % 2 === 1 && getLength(text) < asIndex(width);
    return pad(isShifted ? asString(fill) + text : text, asIndex(width), align, asString(fill));
  });

function capitalize(text: string): string {
  const [first = ""] = text;
  const upper = first.toUpperCase();
  if (upper.length !== first.length || /[\u01c4-\u01cc\u01f1-\u01f3\u10d0-\u10ff]/.test(first))
    failUnsupported("Title case for a character such as a ligature");
  return upper + text.toLowerCase().slice(first.toLowerCase().length);
}

const defineClassTest = (pattern: RegExp): Builtin => method("", (text) => pattern.test(text));

function partition(text: string, separator: string, fromEnd: boolean): Value {
  const parts = split(fromEnd ? reverse(text) : text, fromEnd ? reverse(separator) : separator, 1);
  const result =
    parts.length === 2
      ? [parts[0]!, fromEnd ? reverse(separator) : separator, parts[1]!]
      : [parts[0]!, "", ""];
  return createTuple(fromEnd ? result.reverse().map(reverse) : result);
}

export const stringMethods = {
  capitalize: method("", capitalize),
  center: definePad(() => "^"),
  count: defineSearch((part, needle) => {
    if (part === undefined) return 0n;
    return BigInt(needle === "" ? getLength(part) + 1 : split(part, asString(needle), -1).length - 1);
  }),
  endswith: defineAffixTest("endsWith"),
  find: defineFind("indexOf", false),
  index: defineFind("indexOf", true),
  isalnum: defineClassTest(/^[\p{L}\p{N}]+$/u),
  isalpha: defineClassTest(/^\p{L}+$/u),
  isascii: defineClassTest(/^\p{ASCII}*$/u),
  isdecimal: defineClassTest(/^\p{Nd}+$/u),
  isdigit: method("", (text) =>
    /\p{No}/u.test(text) ? failUnsupported('"isdigit" for numeric symbols') : /^\p{Nd}+$/u.test(text),
  ),
  islower: method("", (text) => /\p{Lowercase}/u.test(text) && !/[\p{Uppercase}\p{Lt}]/u.test(text)),
  isnumeric: method("", (text) =>
    /\p{Script=Han}/u.test(text) ? failUnsupported('"isnumeric" for Han characters') : /^\p{N}+$/u.test(text),
  ),
  isspace: method("", (text) => text !== "" && strip(text) === ""),
  isupper: method("", (text) => /\p{Uppercase}/u.test(text) && !/[\p{Lowercase}\p{Lt}]/u.test(text)),
  join: method("iterable", (text, items) => joinStrings(iterate(items).map(asString), text)),
  ljust: definePad(() => "<"),
  lower: method("", (text) => text.toLowerCase()),
  lstrip: defineStrip(true, false),
  partition: method("sep", (text, separator) => partition(text, asString(separator), false)),
  removeprefix: method("prefix", (text, prefix) =>
    text.startsWith(asString(prefix)) ? text.slice(asString(prefix).length) : text,
  ),
  removesuffix: method("suffix", (text, suffix) =>
    text.endsWith(asString(suffix)) ? text.slice(0, text.length - asString(suffix).length) : text,
  ),
  replace: method("old new count?", (text, old, replacement, count = -1n) =>
    replace(text, asString(old), asString(replacement), asIndex(count)),
  ),
  rfind: defineFind("lastIndexOf", false),
  rindex: defineFind("lastIndexOf", true),
  rjust: definePad(() => ">"),
  rpartition: method("sep", (text, separator) => partition(text, asString(separator), true)),
  rsplit: method("sep? maxsplit?", (text, separator = null, limit = -1n) => {
    reserveList(text.length);
    const reversed = separator === null ? null : reverse(asString(separator));
    return split(reverse(text), reversed, asIndex(limit)).map(reverse).reverse();
  }),
  rstrip: defineStrip(false, true),
  split: method("sep? maxsplit?", (text, separator = null, limit = -1n) =>
    split(text, separator, asIndex(limit)),
  ),
  splitlines: method("keepends?", (text, keepEnds = false) => splitLines(text, isTruthy(keepEnds))),
  startswith: defineAffixTest("startsWith"),
  strip: defineStrip(true, true),
  title: method("", (text) => {
    reserveString(text.length * 8);
    return text.replace(/\p{Cased}+/gu, capitalize);
  }),
  upper: method("", (text) => text.toUpperCase()),
  zfill: method("width", (text, width) => {
    const sign = /^[+-]?/.exec(text)![0];
    return sign + pad(text.slice(sign.length), asIndex(width) - sign.length, ">", "0");
  }),
} satisfies BuiltinTable;
