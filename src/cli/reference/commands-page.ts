/** @module Renders the reference page of the commands, which ends with the options that they share. */
import { type CommandDefinition, formatUsage } from "../command.ts";
import { formatOptionTerm } from "../command-line/command-line.ts";
import { groupOptions } from "../command-line/group-options.ts";
import { filterVisibleOptions, type OptionSpec } from "../command-line/option.ts";
import { code, codeBlock, page, table } from "./markdown.ts";
import {
  findSharedEntries,
  formatSharedLinks,
  type ReferenceEntry,
  type SharedEntries,
} from "./shared-entries.ts";

export const getCommandLink = ({ name }: CommandDefinition): string =>
  `commands.md#conn3x-${name.replaceAll(" ", "-")}`;

export function commandsPage(commands: readonly CommandDefinition[], globals: readonly OptionSpec[]): string {
  const shared = findSharedEntries(
    commands.map(({ name, options }) => [code(name), filterVisibleOptions(options).map(toEntry)]),
    3,
  );
  return page(
    "# Commands",
    "This page describes [every command](README.md#commands) and its options. You can write an option with one or two dashes, so `-json` and `--json` are equivalent. All commands accept these options:",
    optionTable(globals),
    ...commands.map((command) => renderCommand(command, shared)),
    "## Shared options",
    ...shared.sections,
  );
}

function renderCommand(command: CommandDefinition, shared: SharedEntries): string {
  const { name, summary, description = "", args = [], options } = command;
  const isShared = (option: OptionSpec): boolean => shared.has(toEntry(option));
  return page(
    `## ${code(`conn3x ${name}`)}`,
    `${summary}. ${description}`.trimEnd(),
    codeBlock("text", `conn3x ${name} ${formatUsage(command)}`),
    table(
      ["Argument", "Description"],
      args.map((arg) => [code(arg.name), `${arg.description}.${arg.required ? "" : " Optional."}`]),
    ),
    optionTable(options.filter((option) => !isShared(option))),
    ...groupOptions(options).map(([heading, specs]) =>
      formatSharedLinks(
        heading === "Options" ? "Shared options" : heading,
        specs.filter(isShared).map((option) => toEntry(option).name),
      ),
    ),
  );
}

const toEntry = (option: OptionSpec): ReferenceEntry => ({
  name: `-${option.name}`,
  text: `${code(formatOptionTerm(option))}: ${option.description}.`,
});

const optionTable = (options: readonly OptionSpec[]): string =>
  table(
    ["Option", "Description"],
    filterVisibleOptions(options).map((option) => [code(formatOptionTerm(option)), `${option.description}.`]),
  );
