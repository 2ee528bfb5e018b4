/**
 * @module Splits the content of a text file into lines and joins them again. Unchanged lines keep their exact bytes and
 * line endings.
 */

import { isUtf8 } from "node:buffer";

export interface TextLine {
  /**
   * The decoded line without its line ending. Invalid UTF-8 is replaced in this string but preserved in {@link bytes}.
   */
  readonly text: string;
  /** The original bytes, if decoding may have changed them. A buffer for every line would be much slower. */
  readonly bytes?: Buffer;
  /** The line ending, which is empty for a final line without a newline. */
  readonly end: "\n" | "\r\n" | "";
  /** Set on every line of a file that starts with a byte order mark, so that the mark survives edits of the first line. */
  readonly hasMark?: true;
}

const byteOrderMark = Buffer.from("\ufeff");

/**
 * Splits a file into lines, apart from a byte order mark, which {@link joinLines} restores. For a program that takes the mark
 * as part of its first line, as sshd and the C library do, use {@link splitLines}.
 */
export const splitText = (content: Buffer): readonly TextLine[] =>
  content.subarray(0, byteOrderMark.length).equals(byteOrderMark)
    ? splitLines(content.subarray(byteOrderMark.length)).map((line) => ({ ...line, hasMark: true }))
    : splitLines(content);

/**
 * The number of bytes that are decoded together. One call of the decoder for each line would dominate the cost of an edit.
 * With one call for the file, each line that a plan retains would keep the whole text in memory.
 */
const chunkBytes = 1024;

export function splitLines(content: Buffer): readonly TextLine[] {
  const lines: TextLine[] = [];
  for (let start = 0; start < content.length;) {
    const newline = content.indexOf(0x0a, start + chunkBytes);
    const stop = newline < 0 ? content.length : newline + 1;
    lines.push(...splitChunk(content.subarray(start, stop)));
    start = stop;
  }
  return lines;
}

function splitChunk(content: Buffer): readonly TextLine[] {
  if (isUtf8(content)) return splitString(content.toString("utf8"));
  return splitString(content.toString("latin1")).map(({ text: raw, end }) => {
    const bytes = Buffer.from(raw, "latin1");
    const text = bytes.toString("utf8");
    return text.includes("\ufffd") ? { text, end, bytes } : { text, end };
  });
}

function splitString(content: string): readonly TextLine[] {
  const lines: TextLine[] = [];
  for (let start = 0; start < content.length;) {
    const newline = content.indexOf("\n", start);
    const stop = newline < 0 ? content.length : newline;
    const carriage = newline > start && content[newline - 1] === "\r";
    const text = content.slice(start, carriage ? stop - 1 : stop);
    const end = newline < 0 ? "" : carriage ? "\r\n" : "\n";
    lines.push({ text, end });
    start = stop + 1;
  }
  return lines;
}

export function joinLines(lines: readonly TextLine[]): Buffer {
  const size = lines.reduce(
    (sum, { text, bytes, end }) => sum + Buffer.byteLength(bytes ?? text) + end.length,
    0,
  );
  const content = Buffer.alloc(size);
  let position = 0;
  for (const { text, bytes, end } of lines) {
    position += bytes?.copy(content, position) ?? 0;
    position += content.write(bytes === undefined ? text + end : end, position);
  }
  return lines.some(({ hasMark }) => hasMark) ? Buffer.concat([byteOrderMark, content]) : content;
}

/** Creates a line that uses the same line ending as the first line of the file. */
export function newLine(text: string, [first]: readonly TextLine[]): TextLine {
  return { text, end: first?.end === "\r\n" ? "\r\n" : "\n", ...(first?.hasMark && { hasMark: true }) };
}

/** Returns a line with another text. */
export const withText = ({ bytes, ...line }: TextLine, text: string): TextLine => ({ ...line, text });

/**
 * Replaces `count` lines at `index` with new lines. If a preceding line has no line ending, one is added so that the
 * lines are not merged.
 */
export function spliceLines(
  lines: readonly TextLine[],
  index: number,
  count: number,
  texts: readonly string[],
): readonly TextLine[] {
  const added = texts.map((text) => newLine(text, lines));
  const before = lines
    .slice(0, index)
    .map((one) => (one.end === "" ? { ...one, end: added[0]?.end ?? "" } : one));
  return [...before, ...added, ...lines.slice(index + count)];
}

export const insertLine = (lines: readonly TextLine[], index: number, text: string): readonly TextLine[] =>
  spliceLines(lines, index, 0, [text]);

export const replaceLine = (lines: readonly TextLine[], index: number, text: string): readonly TextLine[] =>
  lines.map((line, i) => (i === index ? withText(line, text) : line));

/**
 * Removes a byte order mark, and converts text that uses only CRLF line endings to LF for editing. Returns the converted
 * text and a function that restores the original form.
 */
export function normalizeText(
  original: string,
): readonly [plain: string, restore: (edited: string) => string] {
  const mark = original.startsWith("\ufeff") ? "\ufeff" : "";
  const text = original.slice(mark.length);
  if (!text.includes("\r\n") || /(?<!\r)\n/.test(text)) return [text, (edited) => mark + edited];
  return [text.replaceAll("\r\n", "\n"), (edited) => mark + edited.replace(/\r?\n/g, "\r\n")];
}
