/** @module Formats terminal help for step types such as `file`, using the same schemas as the Markdown reference. */

import { displayWidth, wrap } from "../../diagnostics/terminal-text.ts";
import type { KindReference } from "../../resources/framework/kind.ts";
import { listPublicAttributes } from "../../values/schema/attribute-flags.ts";
import { isConfigurable } from "../../values/schema/schema.ts";
import {
  firstSentence,
  getHandlerBlockName,
  isFacts,
  isMaintenanceRecord,
  splitSettings,
} from "./resource-type-page.ts";
import { formatSettingNotes, formatSettingType } from "./settings-tables.ts";

/** The maximum width of help text in columns, even on a wider terminal. Longer lines are hard to read. */
const maxWidth = 100;

/** Returns the name that help output uses for a resource type, such as `file`, `handler service` or `host.facts`. */
export function getKindDisplayName(kind: KindReference): string {
  if (isFacts(kind)) return "host.facts";
  if (isMaintenanceRecord(kind)) return "maintenance";
  return kind.role === "action" ? `handler ${getHandlerBlockName(kind.name)}` : kind.name;
}

/** Formats a list of step and handler types, each with the first sentence of its description. `width` is in columns. */
export const formatKindList = (all: readonly KindReference[], width: number): string =>
  formatSummaryList(
    all.map((kind) => [getKindDisplayName(kind), firstSentence(kind.schema.description)]),
    width,
  );

/** Formats names and their summaries as two aligned columns. */
export function formatSummaryList(rows: readonly (readonly [string, string])[], width: number): string {
  const column = Math.max(...rows.map(([name]) => name.length)) + 2;
  return rows
    .map(([name, text]) => formatHangingIndent(`${name.padEnd(column)}`, text, column, width))
    .join("");
}

/**
 * Formats the help for one step or handler type. It starts with the example and the usual settings, which are those that
 * are required or appear in the example. `width` is in columns.
 */
export function formatKind(kind: KindReference, width: number): string {
  const { schema, type, example = "" } = kind;
  // An example may also contain blocks of other kinds.
  const blocks =
    example.match(new RegExp(`^( *)${getHandlerBlockName(kind.name)} \\{$.*?^\\1\\}`, "gms")) ?? [];
  const used = new Set(blocks.flatMap((block) => block.match(/\w+(?= +=)/g) ?? []));
  const settings = (isUsual: boolean) =>
    Object.entries(splitSettings(kind).block.attributes)
      .filter(([name, a]) => isConfigurable(a) && Boolean(a.required || used.has(name)) === isUsual)
      .map(([name, a]) => formatEntry(name, formatSettingNotes(schema, name, a), a.description, width));
  const attributes = listPublicAttributes(schema)
    .filter(([, a]) => !isConfigurable(a))
    .map(([name, a]) => formatEntry(name, formatSettingType(a), a.description, width));
  const section = (title: string, parts: readonly string[]) =>
    parts.length === 0 ? [] : [`${title}\n\n${parts.join("")}`];
  const summary = firstSentence(schema.description);
  return [
    ...section(getKindDisplayName(kind), [wrapMarkdown(summary, 0, width)]),
    ...section("Example", example === "" ? [] : [indentLines(example)]),
    ...section("Usual settings", settings(true)),
    ...section(
      "Description",
      summary === schema.description ? [] : [wrapMarkdown(schema.description, 2, width)],
    ),
    ...section("Other settings", settings(false)),
    ...section("Read-only attributes", attributes),
    kind.compiledAs
      ? `This kind compiles to a ${type} resource ${kind.compiledAs}.\n`
      : `The ${type} resource has the same settings.\n`,
  ].join("\n");
}

export const formatEntry = (name: string, notes: string, description: string, width: number): string =>
  `  ${name} (${notes})\n${wrapMarkdown(description, 6, width)}`;

const wrapMarkdown = (text: string, indent: number, width: number): string =>
  wrap(stripLinks(text), Math.max(20, Math.min(width, maxWidth) - indent))
    .map((line) => `${" ".repeat(indent)}${line}\n`)
    .join("");

function formatHangingIndent(head: string, text: string, indent: number, width: number): string {
  const body = wrapMarkdown(text, indent, width);
  return `${head}${body.slice(displayWidth(head))}`;
}

/** Replaces Markdown links with their text. Backticks around code are preserved. */
const stripLinks = (markdown: string): string => markdown.replace(/\[([^\]]+)\]\([^)]+\)/g, "$1");

const indentLines = (text: string): string => `${text.replace(/^(?=.)/gm, "  ")}\n`;
