/**
 * @module Scans the tokens of quoted templates, heredocs and template files.
 *
 * A `~` marker strips whitespace from only one token, so this module must split text exactly where HCL's scanner does.
 * Source: HCL Native Syntax Specification, "Templates".
 */
import { isWhiteSpace } from "./characters.ts";
import { continuesQuote } from "./scan-broken-quote.ts";
import { charCodes, emit, type HeredocNestingLevel, pop, push, type Scanner } from "./scanner.ts";
import { TokenKind } from "./tokens.ts";

/**
 * Scans a `$` or `%` in template text. It can start an interpolation or directive (`${`, `%{`), start an escape (`$${`,
 * `%%{`), or be a literal character.
 */
function scanMarkerCharacter(s: Scanner, char: number, textKind: TokenKind): void {
  const { text, at } = s;
  const next = text.charCodeAt(at + 1);
  if (next === charCodes.openBrace) {
    const length = text.charCodeAt(at + 2) === charCodes.tilde ? 3 : 2;
    emit(s, char === charCodes.dollar ? TokenKind.OpenInterpolation : TokenKind.OpenDirective, length);
    push(s, { kind: "code", sequence: true, braces: 0 });
    return;
  }
  if (next === char && text.charCodeAt(at + 2) === charCodes.openBrace) {
    emit(s, textKind, 3);
    return;
  }
  emit(s, textKind, textKind === TokenKind.PlainText && isLastByteOfLine(text, at + 1) ? 2 : 1);
}

/**
 * Checks whether exactly one ASCII character remains on the line after a literal `$` or `%`. HCL's scanner combines the
 * two into one token, which affects how much whitespace a following `~` marker strips.
 */
const isLastByteOfLine = (text: string, at: number): boolean =>
  /^[\0-\x7f]\r?\n/.test(text.slice(at, at + 3));

export function scanQuoted(s: Scanner): void {
  const { text } = s;
  const first = text.charCodeAt(s.at);
  if (first === charCodes.dollar || first === charCodes.percent) {
    scanMarkerCharacter(s, first, TokenKind.QuotedText);
    return;
  }
  if (first === charCodes.quote) {
    emit(s, TokenKind.CloseQuote, 1);
    pop(s);
    return;
  }
  const end = quotedTextEnd(text, s.at);
  if (end > s.at) emit(s, TokenKind.QuotedText, end - s.at);
  else scanBrokenLine(s);
}

/** Returns the offset of the next line break, unescaped quote, `$` or `%` in a quoted string. */
function quotedTextEnd(text: string, start: number): number {
  let end = start;
  for (; end < text.length; end++) {
    const char = text.charCodeAt(end);
    if (char === charCodes.quote || char === charCodes.dollar || char === charCodes.percent) break;
    if (char === charCodes.lineFeed || char === charCodes.carriageReturn) break;
    if (char === charCodes.backslash) {
      const escaped = text.charCodeAt(end + 1);
      if (!(escaped === charCodes.lineFeed || escaped === charCodes.carriageReturn)) end++;
    }
  }
  return Math.min(end, text.length);
}

/**
 * Scans a line break inside a quoted string, which is always an error. If the string appears to continue on a later
 * line, scanning stays inside it. Otherwise, the string ends here, so that the following lines are scanned as code.
 */
function scanBrokenLine(s: Scanner): void {
  let end = s.at;
  for (let char = s.text.charCodeAt(end); char === charCodes.lineFeed || char === charCodes.carriageReturn;) {
    char = s.text.charCodeAt(++end);
  }
  if (continuesQuote(s.text, end)) {
    emit(s, TokenKind.BrokenLine, end - s.at);
    return;
  }
  emit(s, TokenKind.BrokenLine, 0);
  pop(s);
}

export function scanHeredoc(s: Scanner, level: HeredocNestingLevel): void {
  const { text } = s;
  const first = text.charCodeAt(s.at);
  if (first === charCodes.dollar || first === charCodes.percent) {
    level.lineStart = false;
    scanMarkerCharacter(s, first, TokenKind.PlainText);
    return;
  }
  const end = plainTextEnd(text, s.at);
  const char = text.charCodeAt(end);
  const lineEnd =
    char === charCodes.lineFeed
      ? 1
      : char === charCodes.carriageReturn && text.charCodeAt(end + 1) === charCodes.lineFeed
        ? 2
        : 0;
  if (lineEnd === 0) {
    level.lineStart = false;
    if (end > s.at) emit(s, TokenKind.PlainText, end - s.at);
    if (char === charCodes.carriageReturn) emit(s, TokenKind.Invalid, 1);
    return;
  }
  if (level.lineStart && isMarker(text, s.at, end, level.marker)) {
    emit(s, TokenKind.CloseHeredoc, end - s.at);
    emit(s, TokenKind.Newline, lineEnd);
    pop(s);
    return;
  }
  level.lineStart = true;
  emit(s, TokenKind.PlainText, end + lineEnd - s.at);
}

/** Returns the offset of the next line break, `$` or `%`. If none is found, returns the length of the text. */
function plainTextEnd(text: string, start: number): number {
  let end = start;
  for (; end < text.length; end++) {
    const char = text.charCodeAt(end);
    if (char === charCodes.lineFeed || char === charCodes.carriageReturn) break;
    if (char === charCodes.dollar || char === charCodes.percent) break;
  }
  return end;
}

function isMarker(text: string, start: number, end: number, marker: string): boolean {
  let from = start;
  while (from < end && isWhiteSpace(text.charCodeAt(from))) from++;
  if (!text.startsWith(marker, from)) return false;
  for (let at = from + marker.length; at < end; at++) {
    if (!isWhiteSpace(text.charCodeAt(at))) return false;
  }
  return from + marker.length <= end;
}

/**
 * Scans the next token of a template file. HCL treats everything after a carriage return without a line feed as literal
 * text, even `${…}`. This function copies that quirk, so that templates render exactly as in OpenTofu.
 */
export function scanTemplate(s: Scanner): void {
  const { text } = s;
  const first = text.charCodeAt(s.at);
  if (first === charCodes.dollar || first === charCodes.percent) {
    scanMarkerCharacter(s, first, TokenKind.PlainText);
    return;
  }
  let end = plainTextEnd(text, s.at);
  if (text.charCodeAt(end) === charCodes.carriageReturn) {
    if (text.charCodeAt(end + 1) === charCodes.lineFeed) end++;
    else if (end === s.at) end = text.length;
  }
  if (text.charCodeAt(end) === charCodes.lineFeed) end++;
  emit(s, TokenKind.PlainText, end - s.at);
}
