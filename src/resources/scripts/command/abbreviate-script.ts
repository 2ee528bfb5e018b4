/** @module Abbreviates a script to the line that tells a reviewer most about it. */

/** A shell word that runs nothing, because it has no command substitution, operator or redirection. */
const plainWord = String.raw`(?:[^\s;&|<>()\x60'"\\]|'[^']*'|"(?:[^"\x60\\$]|\$(?!\())*")+`;
const assignment = String.raw`\w+=(?:${plainWord})?`;

/** Matches a statement that only prepares the shell for the following ones. */
const preparation = String.raw`(?:set|cd|export|umask)(?:\s+${plainWord})*|${assignment}(?:\s+${assignment})*`;
const preambleLine = new RegExp(String.raw`^(?:(?:${preparation})\s*(?:;\s*|$|(?<=\s)(?=#)))*(?:#.*)?$`);

/** A longer line is shown as it is, which bounds the time to match it. */
const maxPreambleLength = 200;

/**
 * Returns the first line of a script that does something, with the number of the other lines. It skips blank lines,
 * comments and preparations such as `set -e`. A single line is returned unchanged.
 */
export function abbreviateScript(text: string): string {
  if (!text.includes("\n")) return text;
  const lines = text
    .trim()
    .split("\n")
    .map((line) => line.trim());
  const isMeaningful = (line: string): boolean =>
    !line.startsWith("#") && (line.length > maxPreambleLength || !preambleLine.test(line));
  const first = lines.find(isMeaningful) ?? lines.find((line) => /^[^#]/.test(line)) ?? lines[0]!;
  const more = lines.length - 1;
  return more === 0 ? first : `${first} (and ${more} more ${more === 1 ? "line" : "lines"})`;
}
