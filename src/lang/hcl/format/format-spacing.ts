/**
 * @module Decides whether a space separates two adjacent tokens on a line.
 *
 * The rules and their order match `tofu fmt`. The first rule that applies determines the result.
 */

import { TokenKind } from "../scan/tokens.ts";
import { bracketChange, type FormatToken } from "./format-tokens.ts";

/**
 * Checks whether a space belongs between `subject` and `after`.
 *
 * @param before the token before `subject`, or undefined if `subject` starts a line or is an aligned `=`
 * @param after the token that follows `subject` on the same line
 */
export function needsSpace(
  before: FormatToken | undefined,
  subject: FormatToken,
  after: FormatToken,
): boolean {
  const [left, right] = [subject.kind, after.kind];
  if (right === TokenKind.Newline) return false;
  if (
    left === TokenKind.Identifier &&
    (right === TokenKind.OpenParenthesis || right === TokenKind.DoubleColon)
  )
    return false;
  if (left === TokenKind.DoubleColon && right === TokenKind.Identifier) return false;
  if (left === TokenKind.Dot || right === TokenKind.Dot) return false;
  if (right === TokenKind.Comma || right === TokenKind.Ellipsis) return false;
  if (left === TokenKind.Comma) return true;
  if (touchesText(left, right)) return false;
  if (left === TokenKind.Identifier && subject.text === "in" && before?.kind === TokenKind.Identifier)
    return true;
  if (right === TokenKind.OpenBracket && isIndexable(subject)) return false;
  if (left === TokenKind.Not) return false;
  if (left === TokenKind.Minus) return before !== undefined && !precedesNegation(before.kind);
  if (left === TokenKind.OpenBrace || right === TokenKind.CloseBrace) {
    return !(left === TokenKind.OpenBrace && right === TokenKind.CloseBrace);
  }
  if (isSequenceOpening(left) && right === TokenKind.OpenBrace) return true;
  if (left === TokenKind.CloseBrace && right === TokenKind.CloseSequence) return true;
  if (left === TokenKind.CloseSequence && isSequenceOpening(right)) return false;
  return bracketChange(subject) <= 0 && bracketChange(after) >= 0;
}

/** Checks whether the gap between two tokens is inside template text, where a space would change the value. */
const touchesText = (left: TokenKind, right: TokenKind): boolean =>
  left === TokenKind.QuotedText ||
  left === TokenKind.PlainText ||
  left === TokenKind.OpenQuote ||
  left === TokenKind.OpenHeredoc ||
  right === TokenKind.QuotedText ||
  right === TokenKind.PlainText ||
  right === TokenKind.CloseQuote ||
  right === TokenKind.CloseHeredoc;

const isSequenceOpening = (kind: TokenKind): boolean =>
  kind === TokenKind.OpenInterpolation || kind === TokenKind.OpenDirective;

const isIndexable = (token: FormatToken): boolean =>
  token.kind === TokenKind.Identifier || token.kind === TokenKind.Number || bracketChange(token) < 0;

/** Checks whether a minus sign after this kind of token must be a negation rather than a subtraction. */
function precedesNegation(kind: TokenKind): boolean {
  switch (kind) {
    case TokenKind.OpenParenthesis:
    case TokenKind.OpenBrace:
    case TokenKind.OpenBracket:
    case TokenKind.Assign:
    case TokenKind.Colon:
    case TokenKind.Comma:
    case TokenKind.Question:
    case TokenKind.Plus:
    case TokenKind.Minus:
    case TokenKind.Star:
    case TokenKind.Slash:
    case TokenKind.Percent:
    case TokenKind.Equal:
    case TokenKind.NotEqual:
    case TokenKind.Less:
    case TokenKind.LessOrEqual:
    case TokenKind.Greater:
    case TokenKind.GreaterOrEqual:
    case TokenKind.And:
    case TokenKind.Or:
    case TokenKind.Not:
      return true;
    default:
      return false;
  }
}
