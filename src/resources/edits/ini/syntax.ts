/**
 * @module Parses the lines of an INI file into sections and entries. The format has no specification, so the parser
 * supports the syntax that PHP, MySQL, Samba, Git, systemd and Python's `configparser` have in common.
 */
import type { TextLine } from "../../framework/index.ts";

export interface IniDialect {
  /** The character that separates a key from its value. A space means any whitespace. */
  readonly delimiter: "=" | ":" | " ";
  readonly inlineComments: boolean;
}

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
      const assignment = parseAssignment(text.replace(/[#;]+\s*/, ""), dialect);
      if (assignment.separator !== "") disabled.push({ ...assignment, start, end });
    } else if (text.trim() !== "") {
      const first = parseAssignment(text, dialect);
      while (end < lines.length && isContinuationLine(first, lines[end - 1]!.text, lines[end]!.text)) end++;
      const more = lines.slice(start + 1, end).map((line) => line.text.trim());
      entries.push({ ...first, value: [first.value, ...more].join("\n"), start, end });
    }
  }
  return sections;
}

/**
 * Checks whether an INI line continues the value on the previous line. systemd and Samba mark this with a trailing
 * backslash, and Python's `configparser` uses deeper indentation.
 */
function isContinuationLine({ indent, separator }: IniKeyValueLine, previous: string, line: string): boolean {
  if (parseSectionHeader(line) !== undefined) return false;
  const isDeeper = line.search(/\S/) > indent.length;
  const isStatement = /^(?:[#;]|[\w. :*[\]\t-]+(?:=(?!=)|: ))/.test(line.trim());
  if (previous.endsWith("\\")) return isDeeper || !isStatement;
  return isDeeper && !isStatement && separator.trim() !== "";
}

function parseAssignment(line: string, { delimiter, inlineComments }: IniDialect): IniKeyValueLine {
  const code = line.slice(0, inlineComments ? findCommentStart(line) : undefined).trimEnd();
  const body = code.trimStart();
  const at = delimiter === " " ? body.search(/\s/) : body.indexOf(delimiter);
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
