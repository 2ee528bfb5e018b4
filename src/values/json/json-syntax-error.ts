/** @module The error for invalid JSON syntax. Source: RFC 8259. */

/** The maximum nesting depth of a document. The limit prevents a stack overflow. */
export const maxNestingDepth = 500;

/**
 * The syntax that the scanner expected when it failed. `itemOrEnd…` applies after an item of an object or array, and
 * `end` after the top-level value.
 */
export type ExpectedJsonToken =
  | "value"
  | "object"
  | "array"
  | "string"
  | "key"
  | "colon"
  | "itemOrEndOfObject"
  | "itemOrEndOfArray"
  | "closingQuote"
  | "escape"
  | "lessNesting"
  | "smallerExponent"
  | "end";

const expectations: Readonly<Record<ExpectedJsonToken, string>> = {
  value: "a value",
  object: "an object",
  array: "an array",
  string: "a string",
  key: "a quoted key",
  colon: "a colon",
  itemOrEndOfObject: 'a comma or "}"',
  itemOrEndOfArray: 'a comma or "]"',
  closingQuote: "a string that has a closing quote and contains no control characters",
  escape: "a valid escape sequence",
  lessNesting: `at most ${maxNestingDepth} levels of nesting`,
  smallerExponent: "a number with a smaller exponent",
  end: "the end of the input",
};

/** The error for input that is not valid JSON. */
export class JsonSyntaxError extends SyntaxError {
  override readonly name = "JsonSyntaxError";
  readonly expected: ExpectedJsonToken;
  readonly at: number;
  readonly start: number;

  /**
   * @param at the offset at which the expected syntax is missing
   * @param start the offset at which the invalid token starts, such as the opening quote of a string
   */
  constructor(expected: ExpectedJsonToken, at: number, start = at) {
    super(`expected ${expectations[expected]} at offset ${at}`);
    this.expected = expected;
    this.at = at;
    this.start = start;
  }
}
