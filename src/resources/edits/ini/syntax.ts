/**
 * @module Parses the lines of an INI file into sections and entries. The format has no specification, so the parser
 * supports the syntax that PHP, MySQL, Samba, Git, systemd and Python's `configparser` have in common.
 */
import type { TextLine } from "../../framework/index.ts";
import type { IniDialect } from "./dialect.ts";

/** A parsed key-value line. Concatenating `indent`, `key`, `separator`, `value` and `trailer` reproduces the line. */
export interface IniKeyValueLine {
  readonly indent: string;
  readonly key: string;
  /** The delimiter with its surrounding whitespace. It is empty for a key without a value. */
  readonly separator: string;
  readonly value: string;
  /** The trailing whitespace and inline comment. */
  readonly trailer: string;
}

export interface IniEntry extends IniKeyValueLine {
  /** The index of the entry's first line. */
  readonly start: number;
  /** The index of the line after the entry's last line. */
  readonly end: number;
}

export interface IniSection {
  /** The section name, or null for the lines before the first header. */
  readonly name: string | null;
  /** The index of the first line after the section header. */
  readonly start: number;
  readonly entries: IniEntry[];
  /** Entries that are commented out. */
  readonly disabled: IniEntry[];
}

/** Returns the section name if the line is a section header, and undefined otherwise. */
export const parseSectionHeader = (line: string): string | undefined =>
  /^\[(.*?)\]\s*(?:[#;].*)?$/s.exec(line.trim())?.[1]?.trim();

/**
 * Parses the lines of an INI file. The first section of the result is unnamed and contains the entries before the first
 * header.
 */
export function parseIni(lines: readonly TextLine[], dialect: IniDialect): readonly IniSection[] {
  const sections: IniSection[] = [{ name: null, start: 0, entries: [], disabled: [] }];
  for (let start = 0, end = 1; start < lines.length; start = end++) {
    const { text } = lines[start]!;
    const { entries, disabled } = sections.at(-1)!;
    const name = parseSectionHeader(text);
    if (name !== undefined) sections.push({ name, start: end, entries: [], disabled: [] });
    else if (/^\s*[#;]/.test(text)) {
      const assignment = parseAssignment(text.replace(/[#;]+\s*/, ""), {
        ...dialect,
        isDelimiterOptional: false,
      });
      if (assignment.separator !== "") disabled.push({ ...assignment, start, end });
    } else if (text.trim() !== "") {
      const first = parseAssignment(text, dialect);
      if (!dialect.isSingleLine) end = findEntryEnd(lines, start, first, dialect);
      const more = lines
        .slice(start + 1, end)
        .map((line) => line.text.trim())
        .filter((line) => !/^[#;]/.test(line));
      entries.push({ ...first, value: [first.value, ...more].join("\n"), start, end });
    }
  }
  return sections;
}

const isCommentOrBlank = (line: string): boolean => /^\s*(?:[#;]|$)/.test(line);

/**
 * Returns the index of the line after an entry. systemd and Samba continue a value with a trailing backslash. Python's
 * `configparser` uses deeper indentation, and allows comments and blank lines within the value.
 */
function findEntryEnd(
  lines: readonly TextLine[],
  start: number,
  first: IniKeyValueLine,
  dialect: IniDialect,
): number {
  let end = start + 1;
  for (let next = end; next < lines.length; next++) {
    const [previous, line] = [lines[end - 1]!.text, lines[next]!.text];
    const isDeeper = line.search(/\S/) > first.indent.length;
    const canContinue = isDeeper && first.separator.trim() !== "";
    if (dialect.indentContinues !== true && parseSectionHeader(line) !== undefined) break;
    if (next === end && previous.endsWith("\\")) {
      if (!isDeeper && (isStatement(line) || parseSectionHeader(line) !== undefined)) break;
    } else if (isCommentOrBlank(line)) continue;
    else if (!canContinue) break;
    else if (next > end || isStatement(line)) {
      const previousPart = end > start + 1 ? previous : undefined;
      if (!(dialect.indentContinues ?? resemblesContinuation(first, previousPart, line))) break;
    }
    end = next + 1;
  }
  return end;
}

const isStatement = (line: string): boolean => /^(?:[#;]|[\w. :*[\]\t-]+(?:=(?!=)|: ))/.test(line.trim());

/**
 * Decides from the layout whether an indented line belongs to the value above it or is a key with irregular
 * indentation. It is used if the program that reads the file is not known.
 *
 * @param previousPart the preceding continuation line, if there is one
 */
function resemblesContinuation(
  first: IniKeyValueLine,
  previousPart: string | undefined,
  line: string,
): boolean {
  const column = line.search(/\S/);
  if (previousPart !== undefined) return column >= previousPart.search(/\S/);
  const isAligned = column === (first.indent + first.key + first.separator).length;
  const startsOptionList = /^[^=[]*\[[^\]=]*=/.test(line);
  return first.value === "" || first.value.endsWith(",") || isAligned || startsOptionList;
}

function parseAssignment(
  line: string,
  { delimiter, isDelimiterOptional, inlineComments }: IniDialect,
): IniKeyValueLine {
  const code = line.slice(0, inlineComments ? findCommentStart(line) : undefined).trimEnd();
  const body = code.trimStart();
  const at = isDelimiterOptional
    ? body.search(/=|\s(?![\s=])/)
    : delimiter === " "
      ? body.search(/\s/)
      : body.indexOf(delimiter);
  const key = at < 0 ? body : body.slice(0, at).trimEnd();
  const value = at < 0 ? "" : body.slice(at + 1).trimStart();
  return {
    indent: code.slice(0, code.length - body.length),
    key,
    separator: body.slice(key.length, body.length - value.length),
    value,
    trailer: line.slice(code.length),
  };
}

/** Returns the offset of an inline comment, which starts with whitespace followed by `#` or `;` outside quotes. */
const findCommentStart = (line: string): number | undefined =>
  [...line.matchAll(/"[^"]*"|'[^']*'|(\s[#;])/g)].find((match) => match[1] !== undefined)?.index;
