/**
 * @module Splits HCL code into tokens, including the expressions inside `${…}` and `%{…}`. Literal string content is
 * handled in `scan-template-text.ts`.
 * Source: HCL Native Syntax Specification, "Lexical Elements".
 */
import { identifierPattern } from "../../../values/lexical-rules.ts";
import { isDigit, isIdentifierPart, isIdentifierStart } from "./characters.ts";
import { type CodeNestingLevel, charCodes, emit, pop, push, type Scanner } from "./scanner.ts";
import { TokenKind } from "./tokens.ts";

/**
 * The token kind of each single-character operator or bracket, indexed by character code. Other characters have the
 * value 0.
 */
const singleCharacterKinds = new Uint8Array(128);
/**
 * A lookup table for two-character operators such as `<=`. It maps the first character's code to the second character's
 * code and the token type.
 */
const twoCharacterOperators: (readonly [second: number, kind: TokenKind] | undefined)[] = Array.from({
  length: 128,
});
for (const [operator, kind] of [
  ["[", TokenKind.OpenBracket],
  ["]", TokenKind.CloseBracket],
  ["(", TokenKind.OpenParenthesis],
  [")", TokenKind.CloseParenthesis],
  [".", TokenKind.Dot],
  [",", TokenKind.Comma],
  [":", TokenKind.Colon],
  ["?", TokenKind.Question],
  ["=", TokenKind.Assign],
  ["<", TokenKind.Less],
  [">", TokenKind.Greater],
  ["+", TokenKind.Plus],
  ["-", TokenKind.Minus],
  ["*", TokenKind.Star],
  ["/", TokenKind.Slash],
  ["%", TokenKind.Percent],
  ["!", TokenKind.Not],
] as const) {
  singleCharacterKinds[operator.charCodeAt(0)] = kind;
}
for (const [operator, kind] of [
  ["::", TokenKind.DoubleColon],
  ["!=", TokenKind.NotEqual],
  ["<=", TokenKind.LessOrEqual],
  [">=", TokenKind.GreaterOrEqual],
  ["&&", TokenKind.And],
  ["||", TokenKind.Or],
] as const) {
  twoCharacterOperators[operator.charCodeAt(0)] = [operator.charCodeAt(1), kind];
}

/** Skips spaces and tabs, and emits the next code token. */
export function scanCode(s: Scanner, level: CodeNestingLevel): void {
  const { text } = s;
  let char = text.charCodeAt(s.at);
  while (char === charCodes.space || char === charCodes.tab) char = text.charCodeAt(++s.at);
  if (s.at >= text.length) return;
  if (isIdentifierStart(char < 128 ? char : text.codePointAt(s.at)!)) {
    emit(s, TokenKind.Identifier, identifierLength(text, s.at));
  } else if (isDigit(char)) {
    emit(s, TokenKind.Number, numberLength(text, s.at));
  } else if (!scanSpecial(s, level, char, text.charCodeAt(s.at + 1))) {
    scanOperator(s, char, text.charCodeAt(s.at + 1));
  }
}

/** Scans a newline, comment, brace or the start of a template. Returns false if the next token is of any other kind. */
function scanSpecial(s: Scanner, level: CodeNestingLevel, char: number, next: number): boolean {
  switch (char) {
    case charCodes.lineFeed:
      emit(s, TokenKind.Newline, 1);
      return true;
    case charCodes.carriageReturn:
      if (next !== charCodes.lineFeed) return false;
      emit(s, TokenKind.Newline, 2);
      return true;
    case charCodes.quote:
      emit(s, TokenKind.OpenQuote, 1);
      push(s, { kind: "quoted" });
      return true;
    case charCodes.openBrace:
      level.braces++;
      emit(s, TokenKind.OpenBrace, 1);
      return true;
    case charCodes.closeBrace:
      scanCloseBrace(s, level);
      return true;
    case charCodes.tilde:
      if (next !== charCodes.closeBrace) return false;
      closeSequence(s, level, 2);
      return true;
    case charCodes.hash:
      scanLineComment(s);
      return true;
    case charCodes.slash:
      if (next === charCodes.slash) scanLineComment(s);
      else if (next === charCodes.star) scanBlockComment(s);
      return next === charCodes.slash || next === charCodes.star;
    case charCodes.less:
      return next === charCodes.less && openHeredoc(s);
    default:
      return false;
  }
}

function scanOperator(s: Scanner, char: number, next: number): void {
  const [second, kind] = twoCharacterOperators[char] ?? [];
  if (char === charCodes.equal && (next === charCodes.equal || next === charCodes.greater)) {
    emit(s, next === charCodes.equal ? TokenKind.Equal : TokenKind.FatArrow, 2);
  } else if (
    char === charCodes.dot &&
    next === charCodes.dot &&
    s.text.charCodeAt(s.at + 2) === charCodes.dot
  ) {
    emit(s, TokenKind.Ellipsis, 3);
  } else if (kind !== undefined && second === next) {
    emit(s, kind, 2);
  } else if (singleCharacterKinds[char]) {
    emit(s, singleCharacterKinds[char] as TokenKind, 1);
  } else {
    emit(s, TokenKind.Invalid, s.text.codePointAt(s.at)! > 0xffff ? 2 : 1);
  }
}

function scanCloseBrace(s: Scanner, level: CodeNestingLevel): void {
  if (level.sequence && level.braces === 0) {
    closeSequence(s, level, 1);
  } else {
    if (level.braces > 0) level.braces--;
    emit(s, TokenKind.CloseBrace, 1);
  }
}

function closeSequence(s: Scanner, level: CodeNestingLevel, length: number): void {
  emit(s, TokenKind.CloseSequence, length);
  if (level.sequence && level.braces === 0) pop(s);
  else if (level.braces > 0) level.braces--;
}

function identifierLength(text: string, start: number): number {
  let at = start;
  for (;;) {
    const char = text.charCodeAt(at);
    if (char < 128) {
      if (!isIdentifierPart(char)) break;
      at++;
    } else {
      const point = text.codePointAt(at);
      if (point === undefined || !isIdentifierPart(point)) break;
      at += point > 0xffff ? 2 : 1;
    }
  }
  return at - start;
}

/**
 * Returns the length of the number at `start`, excluding any trailing dot. A malformed number such as `1.2.3` is
 * deliberately read as one token, so that the parser can report it as an invalid number.
 */
function numberLength(text: string, start: number): number {
  let at = start;
  let end = start;
  for (;;) {
    const char = text.charCodeAt(at);
    if (isDigit(char)) end = ++at;
    else if (char === charCodes.dot) at++;
    else if (char === 101 || char === 69) {
      const sign = text.charCodeAt(at + 1);
      const digit = sign === charCodes.plus || sign === charCodes.minus ? at + 2 : at + 1;
      if (!isDigit(text.charCodeAt(digit))) break;
      at = digit + 1;
      end = at;
    } else break;
  }
  return end - start;
}

function scanLineComment(s: Scanner): void {
  const end = s.text.indexOf("\n", s.at);
  if (end === -1) emit(s, TokenKind.Comment, s.text.length - s.at);
  else emit(s, TokenKind.LineComment, end + 1 - s.at);
}

function scanBlockComment(s: Scanner): void {
  const end = s.text.indexOf("*/", s.at + 2);
  if (end === -1) emit(s, TokenKind.UnclosedComment, s.text.length - s.at);
  else emit(s, TokenKind.Comment, end + 2 - s.at);
}

/**
 * Matches the opening line of a heredoc. It also accepts quotes around the marker, and trailing spaces or a comment.
 * These are invalid, but the intent is clear, so the parser reports a specific error.
 */
const heredocIntroducer = new RegExp(
  String.raw`<<-?(["']?)(${identifierPattern})\1[ \t]*(?:(?:#|//)[^\n]*)?\r?\n`,
  "uy",
);

/** Emits the opening token of a heredoc if one starts at the current position, and returns whether it did. */
function openHeredoc(s: Scanner): boolean {
  heredocIntroducer.lastIndex = s.at;
  const match = heredocIntroducer.exec(s.text);
  if (match === null) return false;
  emit(s, TokenKind.OpenHeredoc, match[0].length);
  push(s, { kind: "heredoc", marker: match[2]!, lineStart: true });
  return true;
}
