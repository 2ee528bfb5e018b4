/**
 * @module Types and text helpers shared by the JSON, YAML and TOML editors. An edit splices the original text at the
 * positions that the parser library reports, so comments, ordering, quoting and number formats elsewhere in the file
 * are preserved.
 */
import { EditError, type Plain } from "../../framework/index.ts";

/** The path from the root of a document to a value. A list element is identified by its index as a string of digits. */
export type DocumentKeyPath = readonly string[];

/**
 * A parsed JSON, YAML or TOML file whose line endings have been normalised to LF. Each edit method returns the full
 * text of the edited file.
 */
export interface EditableDocument {
  /** The parsed content of the file, or an empty object if the file is empty. */
  readonly value: Plain;
  /** The content as other parsers read it, if the file has ambiguous spellings. A value must be right in both readings. */
  readonly alternative?: Plain | undefined;
  /** Replaces the value at `key`, which must exist. */
  replace(key: DocumentKeyPath, value: Plain): string;
  /**
   * Inserts a value into the existing object at `parent`. For example, `parent = ["a"]` and `rest = ["b", "c"]` set
   * `a.b.c`. The key `a.b` must not exist yet.
   */
  insert(parent: DocumentKeyPath, rest: DocumentKeyPath, value: Plain): string;
  /** Removes the key-value pair at `key`, which must exist. */
  remove(key: DocumentKeyPath): string;
}

/**
 * A function that parses JSON, YAML or TOML text into an editable document.
 *
 * @param document the zero-based index of the document in a YAML file. Without it, the file must have one document.
 * @throws EditError if the text has a syntax error
 */
export type DocumentParser = (text: string, document?: number) => EditableDocument;

/** A range of text, given as offsets in UTF-16 code units. `end` is exclusive. */
export interface TextSpan {
  readonly start: number;
  readonly end: number;
}

export const splice = (text: string, { start, end }: TextSpan, inserted: string): string =>
  text.slice(0, start) + inserted + text.slice(end);

export const insertAt = (text: string, at: number, inserted: string): string =>
  splice(text, { start: at, end: at }, inserted);

export const lineStart = (text: string, at: number): number =>
  at === 0 ? 0 : text.lastIndexOf("\n", at - 1) + 1;

/** Returns the offset of the next newline at or after `at`, or the length of the text if there are no more newlines. */
export function lineEnd(text: string, at: number): number {
  const end = text.indexOf("\n", at);
  return end < 0 ? text.length : end;
}

export const getIndentAt = (text: string, at: number): string =>
  /^[ \t]*/.exec(text.slice(lineStart(text, at), at))![0];

/**
 * Indents every line except the first. The first line is skipped because it will be appended to a line that is already
 * indented.
 */
export const indentContinuationLines = (text: string, indent: string): string =>
  text.replace(/\n(?=[^\n])/g, `\n${indent}`);

export const removeLines = (text: string, { start, end }: TextSpan): string =>
  splice(text, { start: lineStart(text, start), end: lineEnd(text, end) + 1 }, "");

export const appendLines = (text: string, lines: string): string =>
  `${text}${text === "" || text.endsWith("\n") ? "" : "\n"}${lines}\n`;

/** Wraps a value in nested objects. For example, the key `["a", "b"]` gives `{ a: { b: value } }`. */
export const nestValue = (key: DocumentKeyPath, value: Plain): Plain =>
  key.reduceRight<Plain>((inner, name) => ({ [name]: inner }), value);

/**
 * Converts a parsed number to a configuration value without losing precision. Infinity and NaN become strings, because
 * configurations cannot represent them.
 */
export function toPlainNumber(number: number | bigint): Plain {
  if (typeof number === "bigint") return Number.isSafeInteger(Number(number)) ? Number(number) : number;
  if (!Number.isFinite(number)) return String(number);
  return Number.isInteger(number) ? toPlainNumber(BigInt(number)) : number;
}

/**
 * Returns a syntax error that reports only the line number. The parser's own message is omitted because it may quote
 * secret content.
 */
export const syntaxError = (format: string, line: unknown): EditError =>
  new EditError(
    `is not valid ${format}${typeof line === "number" ? ` (line ${line})` : ""}. Fix the syntax error first`,
  );
