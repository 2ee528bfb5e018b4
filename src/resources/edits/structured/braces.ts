/**
 * @module Adds and removes comma-separated members between braces, in JSON objects, YAML flow mappings and TOML inline
 * tables.
 */
import { hang, indentAt, insertAt, lineEnd, lineStart, removeLines, type Span, splice } from "./format.ts";

/** The span of a brace-delimited object, including both braces. */
export interface Braces extends Span {
  /** The span of each member, from the start of its key to the end of its value. */
  readonly members: readonly Span[];
}

/**
 * Returns the offset of the comma that follows a member, skipping whitespace and comments, or undefined if there is no
 * comma.
 */
function commaAfter(text: string, { end }: Span): number | undefined {
  const upToComma = /(?:\s|(?:\/\/|#)[^\n]*\n|\/\*(?:[^*]|\*(?!\/))*\*\/)*,/y;
  upToComma.lastIndex = end;
  return upToComma.test(text) ? upToComma.lastIndex - 1 : undefined;
}

/**
 * Appends a member to an object and returns the new text. The member is placed on its own line if the closing brace is
 * on its own line.
 */
export function addMember(text: string, { start, end, members }: Braces, member: string): string {
  const last = members.at(-1);
  if (last === undefined) return insertAt(text, start + 1, member);
  const closingLine = lineStart(text, end - 1);
  if (text.slice(closingLine, end - 1).trim() !== "") return insertAt(text, last.end, `, ${member}`);
  const indent = indentAt(text, last.start);
  const hasTrailingComma = commaAfter(text, last) !== undefined;
  const added = insertAt(
    text,
    closingLine,
    `${indent}${hang(member, indent)}${hasTrailingComma ? "," : ""}\n`,
  );
  return hasTrailingComma ? added : insertAt(added, last.end, ",");
}

/** Removes the member at `index` and its comma from an object, and returns the new text. */
export function removeMember(text: string, { members }: Braces, index: number): string {
  const [previous, member] = [members[index - 1], members[index]!];
  const own = commaAfter(text, member);
  if (own !== undefined) return cut(cutComma(text, own, true), member);
  if (previous === undefined) return cut(text, member);
  const comma = commaAfter(text, previous)!;
  return cutComma(cut(text, member), comma, comma + 2 === member.start);
}

const cutComma = (text: string, at: number, withBlank: boolean): string =>
  splice(text, { start: at, end: at + (withBlank && text[at + 1] === " " ? 2 : 1) }, "");

/** Removes a span from the text, together with its lines if they contain nothing else. */
function cut(text: string, span: Span): string {
  const around =
    text.slice(lineStart(text, span.start), span.start) + text.slice(span.end, lineEnd(text, span.end));
  return around.trim() === "" ? removeLines(text, span) : splice(text, span, "");
}
