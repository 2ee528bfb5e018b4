/** @module Generates strings, numbers and nested values as HCL expressions. */
import * as fc from "fast-check";

/** Formats a string as an HCL literal. Only ASCII letters, digits and harmless punctuation are not escaped. */
export const quote = (text: string): string =>
  `"${text.replace(/[^\w ,.:;=+/&*<>[\]{}|!?#'-]/gu, (character) =>
    character === "\n" ? "\\n" : `\\U${character.codePointAt(0)!.toString(16).padStart(8, "0")}`,
  )}"`;

/** Generates strings that consist of up to `maxLength` pieces. */
export const concatenation = (piece: fc.Arbitrary<string>, maxLength: number): fc.Arbitrary<string> =>
  fc.array(piece, { maxLength, size: "max" }).map((pieces) => pieces.join(""));

/** Generates one of the words in a list that is separated by spaces. */
export const oneWord = (words: string): fc.Arbitrary<string> => fc.constantFrom(...words.split(" "));

/** Generates a character from an inclusive range of code points. */
export const characterIn = (min: number, max: number): fc.Arbitrary<string> =>
  fc.integer({ min, max }).map((code) => String.fromCodePoint(code));

const specialCharacter = fc.oneof(
  characterIn(0, 0xff),
  fc.constantFrom(..."\b\f\t\r\n\"'\\<>&\x7f\x85\xa0\u0301\u2028\u2029\ufeff\ufffd\ufffe\ue000é日😀"),
);
const prose = fc.constantFrom(" ", " ", " ", "  ", "a", "word", "configuration", "é", "日本語");

/** Generates strings with special characters, long lines or several lines. */
export const text = fc.oneof(
  concatenation(specialCharacter, 6),
  concatenation(prose, 90),
  concatenation(fc.oneof({ arbitrary: prose, weight: 9 }, { arbitrary: specialCharacter, weight: 1 }), 90),
  concatenation(fc.constantFrom("\n", "\n", "line", " indented", "é", "\u2028", "# x"), 6),
);

const numberLiteral = fc.oneof(
  oneWord("0 -0 0.0 -0.0 1 -1 0.5 -0.5 0.1 3 1e21 1e-7 9007199254740993 123456789012345678901234567890"),
  fc.integer().map(String),
);

/** Generates number literals and arithmetic on them. */
export const number = fc.oneof(
  numberLiteral,
  fc.tuple(numberLiteral, oneWord("+ - * / %"), numberLiteral).map((parts) => `(${parts.join(" ")})`),
);

/** Generates tuples and objects with the given leaves and keys, which are HCL expressions. */
function nested(leaf: fc.Arbitrary<string>, key: fc.Arbitrary<string>, depth: number): fc.Arbitrary<string> {
  if (depth === 0) return leaf;
  const inner = nested(leaf, key, depth - 1);
  return fc.oneof(
    leaf,
    fc.array(inner, { maxLength: 3 }).map((items) => `[${items.join(", ")}]`),
    fc
      .array(fc.tuple(key, inner), { maxLength: 3 })
      .map((entries) => `{ ${entries.map((entry) => entry.join(" = ")).join(", ")} }`),
  );
}

/** Generates values of all types. */
export const value = nested(
  fc.oneof(
    { arbitrary: text.map(quote), weight: 4 },
    { arbitrary: number, weight: 1 },
    {
      arbitrary: oneWord('true false null tostring(null) toset(["b","a"]) tolist([]) tomap({a=1})'),
      weight: 1,
    },
  ),
  fc.oneof(oneWord("a b 10 9 Z"), text).map(quote),
  3,
);
