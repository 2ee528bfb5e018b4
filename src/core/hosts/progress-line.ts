/** @module Extracts the line that the progress display shows from the output of a running command. */

import { mask as placeholder } from "../../diagnostics/program-output.ts";
import { defaultMinMaskLength } from "../../diagnostics/string-masker.ts";
import { escapeCiCommands, sanitizeLine, stripControlSequences } from "../../diagnostics/terminal-text.ts";
import type { OutputMask } from "./secret-masker.ts";

/** The maximum number of characters of a line. */
const maxLength = 120;

/** The shortest start of a secret that is masked in an unfinished line. Most lines match a single character by chance. */
const minPartialLength = 2;

/**
 * Returns the last line of the output that is not blank, or undefined if there is none. A carriage return also ends a
 * line, as in a progress bar. The line is masked before it is shortened, and cannot control a terminal or a CI runner.
 */
export function extractProgressLine(output: string, mask: OutputMask): string | undefined {
  const text = stripControlSequences(output, "output").replaceAll("\r\n", "\n");
  const line = maskWithEnd(text, mask, minPartialLength)
    .split(/[\r\n]/)
    .findLast((one) => one.trim() !== "")
    ?.trim();
  if (line === undefined) return undefined;
  if (!maskUnwrapped(text, mask).endsWith(line)) return placeholder;
  const characters = [...sanitizeLine(line.replace(/\s+/g, " "))];
  const shown = characters.length > maxLength ? [...characters.slice(0, maxLength - 1), "…"] : characters;
  return escapeCiCommands(shown.join(""));
}

/** Masks the text without its line breaks, which reveals a secret that a program has wrapped across lines. */
function maskUnwrapped(text: string, mask: OutputMask): string {
  const minLength = /[\r\n]$/.test(text) ? defaultMinMaskLength : minPartialLength;
  return maskWithEnd(text.replace(/[\r\n]/g, ""), mask, minLength).trimEnd();
}

/** Masks the secrets in a text, and also the start of a secret at its end if that has at least `minLength` characters. */
function maskWithEnd(text: string, mask: OutputMask, minLength: number): string {
  const whole = mask(text, false);
  const cut = mask(text, true);
  const kept = cut.slice(0, -placeholder.length);
  return whole.startsWith(kept) && whole.length - kept.length < minLength ? whole : cut;
}
