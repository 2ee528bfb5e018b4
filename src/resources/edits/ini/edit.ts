import { isDeepStrictEqual } from "node:util";
import {
  EditError,
  type FilePart,
  joinLines,
  keepOutsideBlocks,
  spliceLines,
  splitText,
  type TextLine,
} from "../../framework/index.ts";
import {
  getDialect,
  getNameRules,
  getScopeResolver,
  type IniDialectSettings,
  isRecordSection,
} from "./dialect.ts";
import {
  type IniEntry,
  type IniKeyValueLine,
  type IniSection,
  parseIni,
  parseSectionHeader,
} from "./syntax.ts";

/**
 * The settings that identify a key in an INI file. The booleans can be null, because this type is also used before
 * defaults are applied, when checking whether two steps conflict.
 */
type IniKey = IniDialectSettings & {
  readonly section: string | null;
  readonly section_with: string | null;
  readonly key: string;
  readonly state?: unknown;
  readonly ignore_case: boolean | null;
};

type IniValues = { readonly value: string | null; readonly values: readonly string[] | null };

/** Splits `section_with` into its key and value. */
const parseSelector = ({ section_with }: IniKey): readonly string[] | undefined =>
  section_with?.split(/=(.*)/s, 2).map((part) => part.trim());

/**
 * Parses an INI file and finds the section and the entries for a key. Sections with the same name are treated as one
 * section, unless they are records or `section_with` selects among them.
 *
 * @throws EditError if the key could belong to several records
 */
function findKey(content: Buffer, settings: IniKey & IniValues) {
  const lines = splitText(content);
  const all = parseIni(lines, getDialect(settings));
  const rules = getNameRules(settings);
  const normalize = (kind: "key" | "section", name: string | null) => {
    const canonical = name && (rules[kind]?.(name) ?? name);
    return settings.ignore_case === true ? canonical?.toLowerCase() : canonical;
  };
  const isSame = (kind: "key" | "section", a: string | null, b: string | null) =>
    normalize(kind, a) === normalize(kind, b);
  const ownKey = normalize("key", settings.key);
  const isKey = ({ key }: IniEntry) => normalize("key", key) === ownKey;
  const selector = parseSelector(settings);
  const { value: toValue = String, opposite } = rules;
  const isSelector = ({ key, value }: IniEntry) =>
    isSame("key", key, selector![0]!) && toValue(value) === toValue(selector![1]!);
  const named = all.filter(
    ({ name, entries }) =>
      isSame("section", name, settings.section) && (!selector || entries.some(isSelector)),
  );
  const isRecord = isRecordSection(settings, settings.section ?? "");
  const sections = isRecord ? selectRecord(named, isKey, settings) : named;
  const getScope = getScopeResolver(settings, all[1]?.name);
  const scope =
    isRecord || selector
      ? sections
      : all.filter(({ name }) => isSame("section", getScope(name), getScope(settings.section)));
  return {
    lines,
    section: sections.at(-1),
    entries: scope.flatMap(({ entries }) => entries.filter(isKey)),
    /** The entries that would override the key, such as `skip-log-bin` for `log_bin`. */
    opposites: scope.flatMap(({ entries }) =>
      entries.filter(({ key }) => opposite && isSame("key", key, opposite(settings.key))),
    ),
    /** The entries that select the section. */
    selectors: selector ? sections.flatMap(({ entries }) => entries.filter(isSelector)) : [],
    setsSelector: selector !== undefined && isSame("key", selector[0]!, settings.key),
    disabled: (settings.section === null ? scope : sections)
      .flatMap(({ disabled }) => disabled.filter(isKey))
      .at(-1),
    /** An existing entry whose indentation and spacing are copied to new entries. */
    model: [...all, ...sections].flatMap(({ entries }) => entries).findLast(({ value }) => value !== ""),
  };
}

/**
 * Returns at most one of several records. If exactly one has the declared value, it is the step's own.
 *
 * @throws EditError if the step could mean another record
 */
function selectRecord(
  records: readonly IniSection[],
  isKey: (entry: IniEntry) => boolean,
  { section, value, values, state }: IniKey & IniValues,
): readonly IniSection[] {
  if (records.length <= 1) return records;
  const listValues = ({ entries }: IniSection) => entries.filter(isKey).map((entry) => entry.value);
  if (state === "absent" && records.every((record) => listValues(record).length === 0)) return [];
  const satisfied = records.filter((record) => isDeepStrictEqual(listValues(record), values ?? [value]));
  if (satisfied.length === 1) return satisfied;
  throw new EditError(
    `has ${records.length} sections [${section}] that the step could mean, and each is a separate record. To select or add one, set section_with to a key and value that only this record has, in the form "KEY=VALUE"`,
  );
}

/** The functions that find, write and remove a key in the content of an INI file. */
export const iniPart: FilePart<IniKey, IniValues> = {
  locatedBy: ["section", "section_with", "key", "separator", "inline_comments", "ignore_case"],
  holds: ["value", "values"],
  find(content, settings) {
    const { entries, opposites } = findKey(content, settings);
    if (entries.length === 0) return undefined;
    const overriding = opposites.filter(({ start }) => start > entries.at(-1)!.start);
    const values = [...entries.map(({ value }) => value), ...overriding.map(({ key }) => key)];
    const isList = settings.values !== null || (settings.value === null && values.length > 1);
    return isList ? { values } : { value: values.join("\n") };
  },
  set(content, desired) {
    const { lines, section, entries, opposites, disabled, model, setsSelector } = findKey(content, desired);
    if (opposites.length > 0) return iniPart.set(joinLines(removeEntries(lines, opposites)), desired);
    const values = desired.values ?? [desired.value ?? ""];
    const selector = parseSelector(desired);
    if (setsSelector && !values.includes(selector![1]!))
      throw new EditError(
        "would no longer match section_with after the edit. Select the section by another key",
      );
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
    const indent = (section?.entries ?? []).reduce(
      (least, entry) => (entry.indent.length < least.length ? entry.indent : least),
      model?.indent ?? "",
    );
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
    const selecting = selector && !setsSelector ? [indent + selector.join(separator)] : [];
    return joinLines(
      spliceLines(lines, lines.length, 0, [...gap, `[${desired.section}]`, ...selecting, ...added]),
    );
  },
  unset(content, settings) {
    const { lines, section, entries, setsSelector } = findKey(content, settings);
    // A record without its selecting key is invalid, and no step could find it again.
    return setsSelector && section ? removeSection(lines, section) : joinLines(removeEntries(lines, entries));
  },
  parents: (settings) =>
    settings.section
      ? [
          {
            key: [
              `section:${[settings.section, ...(settings.section_with ? [settings.section_with] : [])].join(" ")}`,
            ],
            exists: (content) => findKey(content, settings).section !== undefined,
            removeIfEmpty(content) {
              const { lines, section, selectors } = findKey(content, settings);
              const isEmpty = section?.entries.every((entry) => selectors.includes(entry));
              return isEmpty ? removeSection(lines, section!) : content;
            },
          },
        ]
      : [],
  isEmpty: (content) =>
    splitText(content).every(({ text }) => text === "" || parseSectionHeader(text) !== undefined),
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
 * Removes a section, together with the blank line that separates it from others. Comments
 * stay, because they may be the markers of a block that was appended to the file.
 */
function removeSection(original: readonly TextLine[], section: IniSection): Buffer {
  const lines = removeEntries(original, section.entries);
  const header = section.start - 1;
  const findBelow = (pattern: RegExp) => lines.findIndex(({ text }, i) => i > header && pattern.test(text));
  const [next, statement] = [findBelow(/\S/), findBelow(/^\s*[^\s#;]/)];
  const isGapUnneeded = statement < 0 || (next < statement && lines[statement - 1]!.text === "");
  const start = isGapUnneeded && lines[header - 1]?.text === "" ? header - 1 : header;
  return joinLines(lines.filter((_, i) => i < start || (next >= 0 && i >= next)));
}
