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

/**
 * Reduces each line that is redrawn with carriage returns, such as a progress bar, to its last segment with text. Segments
 * are never joined, so masked text stays masked.
 */
export const keepLastSegments = (lines: string): string =>
  lines
    .split("\n")
    .map((line) => line.split("\r").findLast((segment) => segment.trim() !== "") ?? "")
    .join("\n");
