/** @module Formats the output of a command that is still running. */
import type { Colors } from "picocolors/types";
import { sanitizeLine, sanitizeText } from "../../diagnostics/terminal-text.ts";

/**
 * Escapes whole lines from a host, and starts each one with its source, as in `web1 | text`.
 * @param lines text that ends with a line break
 */
export function formatLiveLines(source: string, lines: string, colors: Colors): string {
  const prefix = `${colors.bold(sanitizeLine(source))} | `;
  return `${prefix}${sanitizeText(lines).slice(0, -1).split("\n").join(`\n${prefix}`)}\n`;
}
