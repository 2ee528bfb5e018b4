/**
 * @module Converts strings to upper, lower and title case as Go does: one code point at a time, using Unicode's simple
 * case mappings.
 *
 * Sources: Go's `strings.Title`, and UnicodeData.txt from Unicode 15.0, the version that OpenTofu is built with.
 */

/** Matches the letters whose case mappings were added in Unicode 16 or 17. OpenTofu leaves them unchanged. */
const postUnicode15Letters =
  /^[\u019b\u0264\u1c89\u1c8a\ua7cb-\ua7cf\ua7d2-\ua7d5\ua7da-\ua7dc\u{10d50}-\u{10d65}\u{10d70}-\u{10d85}\u{16ea0}-\u{16ed3}]$/u;

/**
 * Applies a case mapping to each code point. A character that would map to several code points, such as "ß", is left
 * unchanged.
 */
function mapCodePoints(value: string, change: (character: string) => string): string {
  let changed = "";
  for (const character of value) {
    const result = postUnicode15Letters.test(character) ? character : change(character);
    changed += [...result].length === 1 ? result : character;
  }
  return changed;
}

export const upper = (value: string): string => mapCodePoints(value, upperCaseCharacter);

export const lower = (value: string): string =>
  mapCodePoints(value, (character) => (character === "İ" ? "i" : character.toLowerCase()));

/**
 * Matches the Greek letters with an iota subscript. JavaScript's `toUpperCase` turns each into two letters, whereas
 * OpenTofu produces one.
 */
const withIota = /^[\u1f80-\u1f87\u1f90-\u1f97\u1fa0-\u1fa7\u1fb3\u1fc3\u1ff3]$/;

function upperCaseCharacter(character: string): string {
  if (!withIota.test(character)) return character.toUpperCase();
  const distance = character < "\u1fb0" ? 8 : 9;
  return String.fromCharCode(character.charCodeAt(0) + distance);
}

/** Maps the upper, lower and title case of each single-character digraph, such as "ǆ", to its title-case form ("ǅ"). */
const digraphs: ReadonlyMap<string, string> = new Map(
  ["\u01c4\u01c5\u01c6", "\u01c7\u01c8\u01c9", "\u01ca\u01cb\u01cc", "\u01f1\u01f2\u01f3"].flatMap(
    ([upperCase = "", titleCase = "", lowerCase = ""]) =>
      [upperCase, titleCase, lowerCase].map((one) => [one, titleCase] as const),
  ),
);

/** Matches the Georgian letters. Georgian uses capitals only in all-caps text, so title case does not change them. */
const georgian = /^[\u10d0-\u10fa\u10fd-\u10ff]$/;

const titleCaseCharacter = (character: string): string =>
  georgian.test(character) ? character : (digraphs.get(character) ?? upperCaseCharacter(character));

/**
 * Capitalises the first letter of each word. Words are separated by whitespace and by any ASCII character other than a
 * letter, digit or underscore.
 */
export const title = (value: string): string =>
  value.replace(/(?<=^|(?!\w)[\0-\x7f]|[\p{White_Space}])[\s\S]/gu, (first) =>
    mapCodePoints(first, titleCaseCharacter),
  );
