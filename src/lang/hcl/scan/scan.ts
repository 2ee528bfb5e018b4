/**
 * @module Splits HCL source text into tokens.
 *
 * Scanning never fails. An unrecognised character becomes an `Invalid` token, which the parser reports.
 */
import { scanCode } from "./scan-code.ts";
import { scanHeredoc, scanQuoted, scanTemplate } from "./scan-template-text.ts";
import { charCodes, createScanner, type ScanMode } from "./scanner.ts";
import { TokenKind, type Tokens } from "./tokens.ts";

export function scan(text: string, mode: ScanMode): Tokens {
  const s = createScanner(text, mode);
  if (text.charCodeAt(0) === charCodes.byteOrderMark) s.at = 1;
  while (s.at < text.length) {
    switch (s.level.kind) {
      case "code":
        scanCode(s, s.level);
        break;
      case "quoted":
        scanQuoted(s);
        break;
      case "heredoc":
        scanHeredoc(s, s.level);
        break;
      case "template":
        scanTemplate(s);
    }
  }
  s.buffer.add(TokenKind.EndOfFile, text.length, text.length);
  return s.buffer.tokens();
}
