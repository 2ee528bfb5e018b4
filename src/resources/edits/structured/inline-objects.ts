/** @module Adds and removes key-value pairs in JSON objects, YAML flow mappings and TOML inline tables. */
import {
  getIndentAt,
  indentContinuationLines,
  insertAt,
  lineEnd,
  lineStart,
  removeLines,
  splice,
  type TextSpan,
} from "./editable-document.ts";

/** The start and end offsets of a `{ … }` object in a JSON, YAML or TOML file, including both braces. */
export interface InlineObjectSpan extends TextSpan {
  /** The text range of each key-value pair, from the start of the key to the end of the value. */
  readonly members: readonly TextSpan[];
}

/**
 * Returns the offset of the comma after a key-value pair, skipping whitespace and comments. Returns undefined if no
 * comma follows.
 */
function findCommaAfter(text: string, { end }: TextSpan): number | undefined {
  const upToComma = /(?:\s|(?:\/\/|#)[^\n]*\n|\/\*(?:[^*]|\*(?!\/))*\*\/)*,/y;
  upToComma.lastIndex = end;
  return upToComma.test(text) ? upToComma.lastIndex - 1 : undefined;
}

/**
 * Appends a key-value pair to a `{ … }` object and returns the new text. The pair is placed on its own line if the
 * closing brace is on its own line.
 */
export function addMember(text: string, { start, end, members }: InlineObjectSpan, member: string): string {
  const last = members.at(-1);
  if (last === undefined) return insertAt(text, start + 1, member);
  const closingLine = lineStart(text, end - 1);
  if (text.slice(closingLine, end - 1).trim() !== "") return insertAt(text, last.end, `, ${member}`);
  const indent = getIndentAt(text, last.start);
  const hasTrailingComma = findCommaAfter(text, last) !== undefined;
  const added = insertAt(
    text,
    closingLine,
    `${indent}${indentContinuationLines(member, indent)}${hasTrailingComma ? "," : ""}\n`,
  );
  return hasTrailingComma ? added : insertAt(added, last.end, ",");
}

/** Removes the key-value pair at `index` and its comma from a `{ … }` object, and returns the new text. */
export function removeMember(text: string, { start, end, members }: InlineObjectSpan, index: number): string {
  const [previous, member] = [members[index - 1], members[index]!];
  // Adding the first member can spread `{}` over several lines, so removing the last member joins the braces again.
  const rest = text.slice(start, member.start) + text.slice(member.end, end);
  if (/^\{\s*\n\s*\}$/.test(rest)) return splice(text, { start, end }, "{}");
  const ownComma = findCommaAfter(text, member);
  if (ownComma !== undefined) return removeSpan(removeComma(text, ownComma, true), member);
  if (previous === undefined) return removeSpan(text, member);
  const comma = findCommaAfter(text, previous)!;
  return removeComma(removeSpan(text, member), comma, comma + 2 === member.start);
}

const removeComma = (text: string, at: number, withSpace: boolean): string =>
  splice(text, { start: at, end: at + (withSpace && text[at + 1] === " " ? 2 : 1) }, "");

/** Removes a range of text. If that leaves the line blank, the line is removed too. */
function removeSpan(text: string, span: TextSpan): string {
  const restOfLines =
    text.slice(lineStart(text, span.start), span.start) + text.slice(span.end, lineEnd(text, span.end));
  return restOfLines.trim() === "" ? removeLines(text, span) : splice(text, span, "");
}
