/** @module Removes the common indentation from the lines of a `<<-` heredoc. */
import { countCharacters, iterateCharacters } from "../../../diagnostics/grapheme-clusters.ts";
import { leadingWhiteSpace } from "../scan/characters.ts";
import type { UnassembledTemplatePart } from "./template-tree.ts";

/**
 * Removes the indentation of the least indented line from every line of a heredoc.
 *
 * As in HCL, only literal text is considered, not the results of interpolations. Lines that contain only whitespace are
 * ignored and left unchanged. If a `~` marker has stripped a newline, the text after it does not start a new line.
 *
 * @param pieces the pieces of the heredoc, which are modified in place
 */
export function removeCommonIndentation(pieces: UnassembledTemplatePart[]): void {
  const lineStarts: number[] = [];
  let least = Number.POSITIVE_INFINITY;
  let atLineStart = true;
  pieces.forEach((piece, index) => {
    const value = piece.kind === "literal" ? piece.value : undefined;
    if (atLineStart) {
      atLineStart = false;
      const indentation = value === undefined ? 0 : leadingWhiteSpace(value);
      if (!(value?.endsWith("\n") && indentation === value.length)) {
        least = Math.min(least, measureText(value?.slice(0, indentation) ?? ""));
        if (value !== undefined) lineStarts.push(index);
      }
    }
    if (value?.endsWith("\n")) atLineStart = true;
  });
  for (const index of lineStarts) {
    const piece = pieces[index]!;
    if (piece.kind !== "literal") continue;
    const length = lengthOfCharacters(piece.value, least);
    pieces[index] = { ...piece, value: piece.value.slice(length), start: piece.start + length };
  }
}

const asciiOnly = /^[\0-\x7f]*$/;

// CRLF counts as one character, so use `length` as a shortcut only for ASCII text without carriage returns.
const measureText = (text: string): number =>
  asciiOnly.test(text) && !text.includes("\r") ? text.length : countCharacters(text);

function lengthOfCharacters(text: string, count: number): number {
  const start = text.slice(0, count);
  if (asciiOnly.test(start) && !start.includes("\r")) return start.length;
  let length = 0;
  let characters = 0;
  for (const character of iterateCharacters(text)) {
    if (characters++ === count) break;
    length += character.length;
  }
  return length;
}
