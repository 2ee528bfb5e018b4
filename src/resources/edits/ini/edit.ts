import { isDeepStrictEqual } from "node:util";
import {
  type FilePart,
  joinLines,
  keepOutsideBlocks,
  spliceLines,
  splitLines,
  type TextLine,
} from "../../framework/index.ts";
import { getDialect, getScopeResolver, type IniDialectSettings } from "./dialect.ts";
import { type IniEntry, type IniKeyValueLine, parseIni, parseSectionHeader } from "./syntax.ts";

/**
 * The settings that identify a key in an INI file. The booleans can be null, because this type is also used before
 * defaults are applied, when checking whether two steps conflict.
 */
type IniKey = IniDialectSettings & {
  readonly section: string | null;
  readonly key: string;
  readonly ignore_case: boolean | null;
};

type IniValues = { readonly value: string | null; readonly values: readonly string[] | null };

/**
 * Parses an INI file and finds the section and the entries for a key. Sections with the same name are treated as one
 * section.
 */
function findKey(content: Buffer, settings: IniKey) {
  const lines = splitLines(content);
  const all = parseIni(lines, getDialect(settings));
  const fold = (name: unknown) =>
    settings.ignore_case === true && typeof name === "string" ? name.toLowerCase() : name;
  const sections = all.filter(({ name }) => fold(name) === fold(settings.section));
  const getScope = getScopeResolver(settings, all[1]?.name);
  const scope = all.filter(({ name }) => fold(getScope(name)) === fold(getScope(settings.section)));
  const isKey = ({ key }: IniEntry) => fold(key) === fold(settings.key);
  return {
    lines,
    section: sections.at(-1),
    entries: scope.flatMap(({ entries }) => entries.filter(isKey)),
    disabled: (settings.section === null ? scope : sections)
      .flatMap(({ disabled }) => disabled.filter(isKey))
      .at(-1),
    /** An existing entry whose indentation and spacing are copied to new entries. */
    model: [...all, ...sections].flatMap(({ entries }) => entries).findLast(({ value }) => value !== ""),
  };
}

/** The functions that find, write and remove a key in the content of an INI file. */
export const iniPart: FilePart<IniKey, IniValues> = {
  locatedBy: ["section", "key", "separator", "inline_comments", "ignore_case"],
  holds: ["value", "values"],
  find(content, settings) {
    const values = findKey(content, settings).entries.map(({ value }) => value);
    if (values.length === 0) return undefined;
    const isList = settings.values !== null || (settings.value === null && values.length > 1);
    return isList ? { values } : { value: values.join("\n") };
  },
  set(content, desired) {
    const { lines, section, entries, disabled, model } = findKey(content, desired);
    const values = desired.values ?? [desired.value ?? ""];
    const separator = desired.separator ?? (model ?? disabled)?.separator.replace(/\s+/g, " ") ?? " = ";
    const [first, ...others] = entries;
    if (first !== undefined) {
      const written = values.map((value, i) =>
        formatAssignment(entries[i] ?? { ...first, trailer: "" }, value, separator),
      );
      return joinLines(
        spliceLines(removeEntries(lines, others), first.start, first.end - first.start, written),
      );
    }
    // A line that is indented deeper than the key above it could be read as part of that key's value.
    const indent = (section?.entries ?? [])
      .reduce(
        (least, entry) => (entry.indent.length < least.length ? entry.indent : least),
        model?.indent ?? "",
      )
      .replace("\ufeff", "");
    const added = values.map((value) => `${indent}${desired.key}${separator}${value}`.trimEnd());
    const index = disabled?.end ?? section?.entries.at(-1)?.end ?? section?.start;
    if (index !== undefined)
      return keepOutsideBlocks(content, joinLines(spliceLines(lines, index, 0, added)), (moved) =>
        isDeepStrictEqual(
          findKey(moved, desired).entries.map(({ value }) => value),
          values,
        ),
      );
    const gap = lines.at(-1)?.text.trim() ? [""] : [];
    return joinLines(spliceLines(lines, lines.length, 0, [...gap, `[${desired.section}]`, ...added]));
  },
  unset(content, settings) {
    const { lines, entries } = findKey(content, settings);
    return joinLines(removeEntries(lines, entries));
  },
  parents: (settings) =>
    settings.section
      ? [
          {
            key: [`section:${settings.section}`],
            exists: (content) => findKey(content, settings).section !== undefined,
            removeIfEmpty: (content) => removeEmptySection(content, settings),
          },
        ]
      : [],
  isEmpty: (content) =>
    splitLines(content).every(({ text }) => text === "" || parseSectionHeader(text) !== undefined),
};

/**
 * Formats an existing `key = value` line with a new value, preserving its indentation, spacing and trailing comment.
 */
function formatAssignment(old: IniKeyValueLine, value: string, defaultSeparator: string): string {
  const separator = /^(\n|$)/.test(old.value) || defaultSeparator === "" ? defaultSeparator : old.separator;
  return `${old.indent}${old.key}${separator}${value}${old.trailer}`.trimEnd();
}

function removeEntries(lines: readonly TextLine[], entries: readonly IniEntry[]): readonly TextLine[] {
  const removed = new Set(entries.flatMap(({ start, end }) => lines.slice(start, end)));
  return lines.filter((line) => !removed.has(line));
}

/**
 * Removes the key's section if it has no entries, together with the blank line that separates it from others. Comments
 * stay, because they may be the markers of a block that was appended to the file.
 */
function removeEmptySection(content: Buffer, settings: IniKey): Buffer {
  const { lines, section } = findKey(content, settings);
  if (section === undefined) return content;
  const header = section.start - 1;
  const findBelow = (pattern: RegExp) => lines.findIndex(({ text }, i) => i > header && pattern.test(text));
  const [next, statement] = [findBelow(/\S/), findBelow(/^\s*[^\s#;]/)];
  if (statement >= 0 && parseSectionHeader(lines[statement]!.text) === undefined) return content;
  const isGapUnneeded = statement < 0 || (next < statement && lines[statement - 1]!.text === "");
  const start = isGapUnneeded && lines[header - 1]?.text === "" ? header - 1 : header;
  return joinLines(lines.filter((_, i) => i < start || (next >= 0 && i >= next)));
}
