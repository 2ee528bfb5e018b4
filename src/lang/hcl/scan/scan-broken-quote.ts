/**
 * @module Guesses whether a newline inside a quoted string indicates a missing quote or an intended multi-line string.
 *
 * Both are errors in HCL, but they need different recovery. After a wrong guess, the scanner would treat code as
 * strings and strings as code for the rest of the file.
 */
import { identifierPattern } from "../../../values/lexical-rules.ts";

/** Matches a line that starts with an attribute, a block header, a closing bracket or a comment. */
const looksLikeCode = new RegExp(
  String.raw`^\s*(?:${identifierPattern}\s*=|${identifierPattern}(?:\s+(?:"[^"]*"|${identifierPattern}))*\s*\{|[}\])]|#|//|/\*)`,
  "u",
);

/** The maximum number of lines that are searched for the closing quote. */
const maximumLines = 200;
/**
 * The maximum number of characters per line to search for a closing quote. The limit keeps very long lines from slowing
 * down the scanner.
 */
const maximumLength = 4096;

/**
 * Guesses whether a quoted string continues after a newline and is closed on a later line.
 *
 * @param start the source offset of the line after the newline
 */
export function continuesQuote(text: string, start: number): boolean {
  let at = start;
  for (let line = 0; line < maximumLines && at < text.length; line++) {
    const newline = text.indexOf("\n", at);
    const end = newline === -1 ? text.length : newline;
    const content = text.slice(at, Math.min(end, at + maximumLength));
    if (looksLikeCode.test(content)) return false;
    const quotes = content.replace(/\\./g, "").split('"').length - 1;
    if (quotes > 0) return quotes % 2 === 1;
    at = end + 1;
  }
  return false;
}
