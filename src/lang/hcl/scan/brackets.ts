/**
 * @module Matches opening and closing brackets, even if some brackets in the source are unbalanced.
 *
 * Matching runs before parsing. This lets the parser distinguish an unclosed bracket from an unexpected token inside a
 * balanced pair, and skip a whole pair during error recovery.
 */
import { TokenKind, type Tokens } from "./tokens.ts";

/** Maps each opening token, such as `{` or `(`, to its closing token. All other tokens map to 0. */
export const closingKinds = new Uint8Array(64);
closingKinds[TokenKind.OpenBrace] = TokenKind.CloseBrace;
closingKinds[TokenKind.OpenBracket] = TokenKind.CloseBracket;
closingKinds[TokenKind.OpenParenthesis] = TokenKind.CloseParenthesis;
closingKinds[TokenKind.OpenQuote] = TokenKind.CloseQuote;
closingKinds[TokenKind.OpenHeredoc] = TokenKind.CloseHeredoc;
closingKinds[TokenKind.OpenInterpolation] = TokenKind.CloseSequence;
closingKinds[TokenKind.OpenDirective] = TokenKind.CloseSequence;

const isCloser = new Uint8Array(64);
for (const closer of closingKinds) if (closer !== 0) isCloser[closer] = 1;

/**
 * Returns the index of the matching bracket for each token, or -1 if the token is unmatched or is not a bracket.
 *
 * A closing bracket matches the innermost open bracket of its kind, and any open brackets in between remain unmatched.
 */
export function matchBrackets({ kinds, count }: Tokens): Int32Array {
  const partners = new Int32Array(count).fill(-1);
  const open: number[] = [];
  /** Counts the open brackets of each type, so that a stray closing bracket is detected without searching the stack. */
  const openCounts = new Int32Array(64);
  for (let at = 0; at < count; at++) {
    const kind = kinds[at]!;
    if (closingKinds[kind] !== 0) {
      open.push(at);
      openCounts[closingKinds[kind]!]!++;
    } else if (isCloser[kind] === 1 && openCounts[kind]! > 0) {
      let opener = open.pop()!;
      while (closingKinds[kinds[opener]!] !== kind) {
        openCounts[closingKinds[kinds[opener]!]!]!--;
        opener = open.pop()!;
      }
      openCounts[kind]!--;
      partners[opener] = at;
      partners[at] = opener;
    }
  }
  return partners;
}
