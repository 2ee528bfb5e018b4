/**
 * @module What JSON, YAML and TOML have in common. A library parses; an edit splices the original text at the positions that the
 * parser reports, so that comments, order, quotes and numbers elsewhere keep their bytes.
 */
import { EditError, type Plain } from "../../framework/index.ts";

/** Names from the top of a document down to a value; digits for an element of a list. */
export type Key = readonly string[];

/** A parsed text with LF line ends. Each edit returns the whole new text. */
export interface Document {
  /** An empty object for a text without data. */
  readonly value: Plain;
  /** @param key of an existing value */
  replace(key: Key, value: Plain): string;
  /** @param parent an existing object that lacks the first name of `rest` */
  insert(parent: Key, rest: Key, value: Plain): string;
  /** @param key of an existing member of an object */
  remove(key: Key): string;
}

/** @throws EditError for a syntax error */
export type Parse = (text: string) => Document;

/** Offsets in UTF-16 code units; `end` is exclusive. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

export const splice = (text: string, { start, end }: Span, inserted: string): string =>
  text.slice(0, start) + inserted + text.slice(end);

export const insertAt = (text: string, at: number, inserted: string): string =>
  splice(text, { start: at, end: at }, inserted);

export const lineStart = (text: string, at: number): number =>
  at === 0 ? 0 : text.lastIndexOf("\n", at - 1) + 1;

/** Offset of the line's LF, or the end of the text. */
export function lineEnd(text: string, at: number): number {
  const end = text.indexOf("\n", at);
  return end < 0 ? text.length : end;
}

export const indentAt = (text: string, at: number): string =>
  /^[ \t]*/.exec(text.slice(lineStart(text, at), at))![0];

/** Indents all lines but the first, which continues a line of the document. */
export const hang = (text: string, indent: string): string => text.replace(/\n(?=[^\n])/g, `\n${indent}`);

export const removeLines = (text: string, { start, end }: Span): string =>
  splice(text, { start: lineStart(text, start), end: lineEnd(text, end) + 1 }, "");

export const appendLines = (text: string, lines: string): string =>
  `${text}${text === "" || text.endsWith("\n") ? "" : "\n"}${lines}\n`;

/** The value inside one object for each name. */
export const nested = (key: Key, value: Plain): Plain =>
  key.reduceRight<Plain>((inner, name) => ({ [name]: inner }), value);

/** A number as configurations have it: exact, and as text where they have none (infinity, NaN). */
export function plainNumber(number: number | bigint): Plain {
  if (typeof number === "bigint") return Number.isSafeInteger(Number(number)) ? Number(number) : number;
  if (!Number.isFinite(number)) return String(number);
  return Number.isInteger(number) ? plainNumber(BigInt(number)) : number;
}

/** Parsers quote the text in their messages, and it may be secret: only the line is reported. */
export const syntaxError = (format: string, line: unknown): EditError =>
  new EditError(
    `is not valid ${format}${typeof line === "number" ? ` (line ${line})` : ""}. Fix the syntax error first`,
  );
