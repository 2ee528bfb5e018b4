/** @module Generates YAML documents in all styles for `yamldecode`. */
import * as fc from "fast-check";
import { stringify } from "yaml";
import { concatenation, oneWord, text } from "./literals.ts";

/** Generates unquoted scalars that resemble numbers, booleans, nulls and timestamps. */
const plainScalar = fc.oneof(
  oneWord("y No on OFF true tRUE ~ null Null .inf -.Inf .nan .Nan -.nan +.nan word << 22:22 1.2.3"),
  concatenation(oneWord("0 1 7 9 - + . e E _ 0x 0X 0o 0b f"), 4).filter((scalar) => scalar !== "-"),
  fc
    .tuple(
      oneWord("2001-12-14 2001-2-3 2001-02-30 0001-01-01"),
      fc.constantFrom(
        "",
        "T21:59:43",
        "t1:2:3",
        " 21:59:43",
        "  21:59:43",
        "T24:00:00",
        "T21:59:43.10",
        "T21:59:43,5",
      ),
      fc.constantFrom("", "Z", "-05:00", "+00:00", "-00:00", "+25:00"),
    )
    .map((parts) => parts.join("")),
);

const scalar = fc
  .tuple(
    fc.oneof(fc.constant(""), oneWord("!!str !!int !!float !!bool !!null !!timestamp !!binary !other")),
    fc.oneof(
      { arbitrary: plainScalar, weight: 3 },
      { arbitrary: plainScalar.map((plain) => `"${plain}"`), weight: 1 },
      { arbitrary: fc.tuple(oneWord("| |- >-"), plainScalar).map((parts) => parts.join("\n  ")), weight: 1 },
    ),
  )
  .map((parts) => parts.join(" "));

const string = text.filter((content) => !/[^\n\t\x20-\x7e\xa0-\u2027\u3000-\u9fff]/.test(content));
const tree = fc.letrec((tie) => ({
  node: fc.oneof(
    { maxDepth: 3 },
    fc.oneof(string, fc.integer(), fc.boolean(), fc.constant(null)),
    fc.array(tie("node"), { maxLength: 3 }),
    fc.dictionary(fc.oneof(oneWord("a b on 1"), string), tie("node"), { maxKeys: 3 }),
  ),
})).node;

const style = fc.record({
  collectionStyle: fc.constantFrom("block", "flow"),
  defaultStringType: fc.constantFrom(
    "PLAIN",
    "QUOTE_SINGLE",
    "QUOTE_DOUBLE",
    "BLOCK_LITERAL",
    "BLOCK_FOLDED",
  ),
  indent: fc.constantFrom(2, 4),
  lineWidth: fc.constantFrom(40, 80),
});

/** Generates single scalars with and without tags, and nested documents in block and flow style. */
export const yamlDocument = fc.oneof(
  fc.tuple(scalar, fc.constantFrom("", "\n")).map(([content, end]) => `a: ${content}${end}`),
  plainScalar.map((key) => `${key}: 1`),
  fc.tuple(tree, style).map(([content, options]) => stringify({ root: content }, options)),
);
