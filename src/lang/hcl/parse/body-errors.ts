/**
 * @module Reports syntax errors in the structure of an HCL file, such as a malformed block header, a missing brace or a
 * duplicate attribute.
 */
import type { SourceRange } from "../../../diagnostics/source.ts";
import { quote } from "../print/quote.ts";
import { TokenKind } from "../scan/tokens.ts";
import type { Attribute, Block, BlockLabel } from "../syntax-tree.ts";
import { failUnclosed, indentation } from "./error-recovery.ts";
import { accept, describeLine, fail, failHere, type Parser, peek, reportSyntaxError } from "./parser.ts";

export function reportDuplicateAttribute(p: Parser, earlier: Attribute, attribute: Attribute): void {
  const { name, nameRange } = attribute;
  const where = describeLine(p, earlier.start);
  const detail = `"${name}" is already set on ${where}. Each attribute can be set only once, so remove one of the definitions.`;
  reportSyntaxError(p, "duplicate-attribute", "Duplicate attribute", detail, nameRange.start, nameRange.end);
}

/** Checks whether a token can continue an expression but cannot start an attribute or block. */
const continuesExpression = (kind: TokenKind): boolean =>
  kind === TokenKind.Question ||
  kind === TokenKind.Colon ||
  kind === TokenKind.Dot ||
  (kind >= TokenKind.Or && kind <= TokenKind.Percent);

/** Reports a syntax error for a token that cannot start an attribute or block. */
export function failAtItem(p: Parser, kind: TokenKind): void {
  if (continuesExpression(kind)) {
    failHere(
      p,
      "multi-line-expression",
      "Invalid multi-line expression",
      "An expression can continue on the next line only inside brackets. Wrap it in parentheses: name = ( … ).",
    );
  } else if (kind === TokenKind.OpenQuote) {
    failHere(
      p,
      "quoted-name",
      "Invalid quoted name",
      "Attribute names and block types must not be quoted. Remove the quotes: name = VALUE.",
    );
  } else if (!failStrayCloser(p, kind)) {
    failHere(
      p,
      "attribute-or-block-expected",
      "Attribute or block expected",
      'An attribute (name = VALUE) or a block (type "label" { … }) is required here.',
    );
  }
}

/** Reports a syntax error and returns true if the current token is a closing bracket that was never opened. */
function failStrayCloser(p: Parser, kind: TokenKind): boolean {
  const isCloser =
    kind === TokenKind.CloseBrace || kind === TokenKind.CloseBracket || kind === TokenKind.CloseParenthesis;
  if (!isCloser || p.matchingBrackets[p.at] !== -1) return false;
  failHere(
    p,
    "unexpected-closing-bracket",
    "Unexpected closing bracket",
    "This bracket has no matching opening bracket. Remove it, or add the opening bracket.",
  );
  return true;
}

/** Reports a syntax error for unexpected text that follows an attribute or block on the same line. */
export function failItemEnd(p: Parser, item: Attribute | Block): void {
  const kind = peek(p);
  if (failStrayCloser(p, kind)) return;
  const isBlock = item.kind === "block";
  if (kind === TokenKind.Comma) {
    failHere(
      p,
      "unexpected-comma",
      `Unexpected comma after ${isBlock ? "a block" : "an attribute"}`,
      "Attributes and blocks are separated by newlines, not commas. Remove the comma, and start each one on a new line.",
    );
  } else if (isBlock) {
    failHere(
      p,
      "missing-newline",
      "Missing newline after block",
      "A block must end with a newline. Move the text after the closing brace to a new line.",
    );
  } else if (kind === TokenKind.CloseBrace) {
    failHere(
      p,
      "missing-newline",
      "Missing newline before closing brace",
      "The closing brace of a multi-line block must be on its own line.",
    );
  } else {
    failHere(
      p,
      "missing-newline",
      "Missing newline after attribute",
      `Unexpected text follows the value of "${item.name}". Move the text to a new line or, if it is part of the value, put the whole value in quotes.`,
    );
  }
}

/** Reports a syntax error for a name that is followed by neither `=` nor the rest of a block header. */
export function failAtName(p: Parser, name: string, range: SourceRange): void {
  const kind = peek(p);
  if (kind === TokenKind.Newline || kind === TokenKind.EndOfFile) {
    const detail = `"${name}" is not a complete definition. Use ${name} = VALUE for an attribute, or ${name} { … } for a block.`;
    fail(p, "attribute-or-block-expected", "Attribute or block expected", detail, range.start, range.end);
  } else if (kind === TokenKind.Dot) {
    const detail = `An attribute name cannot contain dots. Use an object for nested values: ${name} = { … }.`;
    failHere(p, "missing-equals-sign", 'Missing "="', detail);
  } else {
    failHere(
      p,
      "missing-equals-sign",
      'Missing "="',
      `To set an attribute, follow "${name}" with "=" and a value. To start a block, follow it with the block labels, if any, and "{".`,
    );
  }
}

/**
 * Reports that a block header is not followed by `{`. Returns true if the brace is on a later line, in which case
 * parsing can continue.
 */
export function failHeader(
  p: Parser,
  type: string,
  labels: readonly BlockLabel[],
  range: SourceRange,
): boolean {
  const kind = peek(p);
  const written = labels.map((label) => (label.quoted ? quote(label.value) : label.value));
  const header = [type, ...written].join(" ");
  if (kind === TokenKind.Newline || kind === TokenKind.EndOfFile) {
    const detail = `The opening brace must be on the same line as the block header: ${header} {`;
    const { at } = p;
    while (accept(p, TokenKind.Newline));
    if (peek(p) === TokenKind.OpenBrace) {
      reportSyntaxError(p, "missing-opening-brace", 'Missing "{"', detail, range.start, range.end);
      return true;
    }
    p.at = at;
    fail(p, "missing-opening-brace", 'Missing "{"', detail, range.start, range.end);
  } else if (kind === TokenKind.Assign) {
    const detail = `Only blocks can have labels, and a block header must not contain an equals sign. Use ${header} { … }.`;
    failHere(p, "unexpected-equals-sign", 'Unexpected "=" after block labels', detail);
  } else {
    const detail = `The block header ${header} must be followed by "{" or by another label, which is a quoted string or an identifier.`;
    failHere(p, "missing-opening-brace", 'Missing "{"', detail);
  }
  return false;
}

export function failSingleLine(p: Parser, type: string): void {
  failHere(
    p,
    "invalid-single-line-block",
    "Invalid single-line block",
    `A single-line block can contain only one attribute: ${type} { name = VALUE }. Otherwise, put each attribute, each nested block and the closing brace on its own line.`,
  );
}

/**
 * Reports a block that has no closing brace, and suggests where the brace is missing.
 *
 * @param items the attributes and blocks that were parsed inside the block
 */
export function failUnclosedBlock(
  p: Parser,
  header: SourceRange,
  opener: number,
  items: readonly (Attribute | Block)[],
): void {
  if (p.stopped) return;
  const guesses = [guessFromItems(p, opener, items), guessFromBraces(p, opener)];
  const [guess] = guesses.filter((one) => one !== undefined).sort((a, b) => a.at - b.at);
  if (guess === undefined) {
    failUnclosed(p, opener);
    return;
  }
  const name = p.text.slice(header.start, header.end);
  const where = describeLine(p, header.start);
  fail(
    p,
    "unclosed-block",
    "Unclosed block",
    `The block ${name} on ${where} is never closed. ${guess.text}`,
    header.start,
    header.end,
  );
}

interface MissingBraceHint {
  /** The offset in the source text where the closing brace is probably missing. */
  readonly at: number;
  readonly text: string;
}

/**
 * Uses indentation to guess where a missing `}` belongs. It picks the first attribute or nested block that is indented
 * no further than the block header.
 */
function guessFromItems(
  p: Parser,
  opener: number,
  items: readonly (Attribute | Block)[],
): MissingBraceHint | undefined {
  const limit = indentation(p, p.tokens.starts[opener]!);
  const item = items.find(({ start }) => indentation(p, start) <= limit);
  if (item === undefined) return undefined;
  const text = `The indentation suggests that a "}" is missing before ${describeLine(p, item.start)}.`;
  return { at: item.start, text };
}

/**
 * The number of errors after which the parser stops searching for mismatched braces. Each search scans the rest of the
 * file, which would be slow for a file with many errors.
 */
const maximumGuesses = 20;

/**
 * Guesses which nested block is missing its `}`, by finding the first pair of braces whose indentation does not match.
 */
function guessFromBraces(p: Parser, opener: number): MissingBraceHint | undefined {
  const { kinds, starts, count } = p.tokens;
  if (p.diagnostics.length >= maximumGuesses) return undefined;
  for (let at = opener + 1; at < count; at++) {
    const partner = p.matchingBrackets[at]!;
    if (kinds[at] !== TokenKind.OpenBrace || partner === -1) continue;
    const before = kinds[partner - 1];
    const startsLine = before === TokenKind.Newline || before === TokenKind.LineComment;
    const [start, end] = [starts[at]!, starts[partner]!];
    if (!startsLine || indentation(p, start) === indentation(p, end)) continue;
    const text = `The indentation suggests that the "{" on ${describeLine(p, start)} is missing its "}", and that the "}" on ${describeLine(p, end)} was meant to close an outer block.`;
    return { at: end, text };
  }
  return undefined;
}
