/**
 * @module The lines of an INI file as sections and entries. There is no standard: this is what PHP, MySQL, Samba, Git, systemd
 * and Python's `configparser` have in common.
 */
import type { TextLine } from "../../framework/index.ts";

export interface Dialect {
  /** What ends a key; a blank stands for any white space. */
  readonly delimiter: "=" | ":" | " ";
  readonly inlineComments: boolean;
}

/** `indent + key + separator + value + trailer` is the line. */
export interface Assignment {
  readonly indent: string;
  readonly key: string;
  /** Empty for a key that stands alone. */
  readonly separator: string;
  readonly value: string;
  /** White space and comment. */
  readonly trailer: string;
}

export interface Entry extends Assignment {
  /** Index of its first line, and of the line after its last. */
  readonly start: number;
  readonly end: number;
}

export interface Section {
  /** Null for what precedes the first header. */
  readonly name: string | null;
  /** Index of the line after its header. */
  readonly start: number;
  readonly entries: Entry[];
  /** Entries that are commented out. */
  readonly disabled: Entry[];
}

export const headerOf = (line: string): string | undefined =>
  /^\[(.*?)\]\s*(?:[#;].*)?$/s.exec(line.trim())?.[1]?.trim();

export function parseIni(lines: readonly TextLine[], dialect: Dialect): readonly Section[] {
  const sections: Section[] = [{ name: null, start: 0, entries: [], disabled: [] }];
  for (let start = 0, end = 1; start < lines.length; start = end++) {
    const { text } = lines[start]!;
    const { entries, disabled } = sections.at(-1)!;
    const name = headerOf(text);
    if (name !== undefined) sections.push({ name, start: end, entries: [], disabled: [] });
    else if (/^\s*[#;]/.test(text)) {
      const assignment = parseAssignment(text.replace(/[#;]+\s*/, ""), dialect);
      if (assignment.separator !== "") disabled.push({ ...assignment, start, end });
    } else if (text.trim() !== "") {
      const first = parseAssignment(text, dialect);
      while (end < lines.length && continues(first, lines[end - 1]!.text, lines[end]!.text)) end++;
      const more = lines.slice(start + 1, end).map((line) => line.text.trim());
      entries.push({ ...first, value: [first.value, ...more].join("\n"), start, end });
    }
  }
  return sections;
}

/** After a backslash (systemd, Samba), or indented deeper without being an assignment itself (`configparser`). */
function continues({ indent, separator }: Assignment, previous: string, line: string): boolean {
  if (headerOf(line) !== undefined) return false;
  const isDeeper = line.search(/\S/) > indent.length;
  const isOwn = /^(?:[#;]|[\w. :*[\]\t-]+(?:=(?!=)|: ))/.test(line.trim());
  if (previous.endsWith("\\")) return isDeeper || !isOwn;
  return isDeeper && !isOwn && separator.trim() !== "";
}

function parseAssignment(line: string, { delimiter, inlineComments }: Dialect): Assignment {
  const code = line.slice(0, inlineComments ? commentStart(line) : undefined).trimEnd();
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

/** `#` or `;` after white space, outside of quotes. */
const commentStart = (line: string): number | undefined =>
  [...line.matchAll(/"[^"]*"|'[^']*'|(\s[#;])/g)].find((match) => match[1] !== undefined)?.index;
