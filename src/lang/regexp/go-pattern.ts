/**
 * @module Rewrites the regular expression syntax that Go accepts but re2js does not: duplicate group names, and
 * alternative spellings of Unicode class names.
 *
 * Source: the regexp/syntax package of Go 1.25, which OpenTofu is built with.
 */

/** A Go pattern that has been rewritten for re2js. */
export interface Re2jsPattern {
  readonly pattern: string;
  /** The original name of each renamed group, keyed by its new name. */
  readonly names: ReadonlyMap<string, string>;
}

/**
 * Matches one token of a pattern: quoted text, a Unicode class, an escape, the start of a named group, a POSIX class,
 * an opening bracket or any other character.
 */
const patternToken =
  /\\Q[\s\S]*?(?:\\E|$)|\\[pP](?:\{[^}]*\}|[A-Za-z])|\\[\s\S]|\(\?P?<\w+>|\[:\^?\w+:\]|\[\^?\]?|[\s\S]/gu;

/** Rewrites a Go pattern for re2js by making group names unique and normalising the names of Unicode classes. */
export function preparePattern(pattern: string): Re2jsPattern {
  const names = new Map<string, string>();
  const seen = new Set<string>();
  let inBrackets = false;
  const prepared = pattern.replace(patternToken, (text) => {
    if (/^\\[pP]/.test(text)) return normalizeUnicodeClass(text, inBrackets);
    if (text.startsWith("(?") && !inBrackets) return makeGroupNameUnique(text, seen, names);
    if (text.startsWith("[") && !text.startsWith("[:")) inBrackets = !inBrackets || !text.endsWith("]");
    else if (text === "]") inBrackets = false;
    return text;
  });
  return { pattern: prepared, names };
}

function makeGroupNameUnique(text: string, seen: Set<string>, names: Map<string, string>): string {
  const name = text.replace(/^\(\?P?<|>$/g, "");
  if (!seen.has(name)) {
    seen.add(name);
    return text;
  }
  let other = name;
  for (let count = 2; seen.has(other); count++) other = `${name}_${count}`;
  seen.add(other);
  names.set(other, name);
  return `(?P<${other}>`;
}

/** Rewrites a Unicode class such as `\p{…}`, `\P{…}` or `\pL` in a form that re2js accepts. */
function normalizeUnicodeClass(text: string, inBrackets: boolean): string {
  const {
    sign = "p",
    caret = "",
    name = "",
  } = /^\\(?<sign>[pP])\{?(?<caret>\^?)(?<name>[^}]*)\}?$/.exec(text)?.groups ?? {};
  const key = name.replace(/[ _-]/g, "").toLowerCase();
  if (key === "ascii") {
    const range = (sign === "P") === (caret === "^") ? "\\x00-\\x7F" : "\\x{80}-\\x{10FFFF}";
    return inBrackets ? range : `[${range}]`;
  }
  return `\\${sign}{${caret}${categories.get(key) ?? capitalize(key)}}`;
}

const capitalize = (key: string): string =>
  key === "lc" ? "LC" : `${key.charAt(0).toUpperCase()}${key.slice(1)}`;

/**
 * Maps the long name of each Unicode general category to its abbreviation. Source: PropertyValueAliases.txt in the
 * Unicode Character Database.
 */
const categories: ReadonlyMap<string, string> = new Map(
  Object.entries({
    C: "other",
    Cc: "control cntrl",
    Cf: "format",
    Cn: "unassigned",
    Co: "privateuse",
    Cs: "surrogate",
    L: "letter",
    LC: "casedletter",
    Ll: "lowercaseletter",
    Lm: "modifierletter",
    Lo: "otherletter",
    Lt: "titlecaseletter",
    Lu: "uppercaseletter",
    M: "mark combiningmark",
    Mc: "spacingmark",
    Me: "enclosingmark",
    Mn: "nonspacingmark",
    N: "number",
    Nd: "decimalnumber digit",
    Nl: "letternumber",
    No: "othernumber",
    P: "punctuation punct",
    Pc: "connectorpunctuation",
    Pd: "dashpunctuation",
    Pe: "closepunctuation",
    Pf: "finalpunctuation",
    Pi: "initialpunctuation",
    Po: "otherpunctuation",
    Ps: "openpunctuation",
    S: "symbol",
    Sc: "currencysymbol",
    Sk: "modifiersymbol",
    Sm: "mathsymbol",
    So: "othersymbol",
    Z: "separator",
    Zl: "lineseparator",
    Zp: "paragraphseparator",
    Zs: "spaceseparator",
  }).flatMap(([category, names]) => names.split(" ").map((name) => [name, category] as const)),
);
