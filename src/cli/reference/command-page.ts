/** @module Renders the reference pages of the commands, and the page of the options that they share. */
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

export const getCommandPagePath = ({ name }: CommandDefinition): string =>
  `commands/${name.replaceAll(" ", "-")}.md`;

/** Returns the path and the content of each page. */
export function renderCommandPages(
  commands: readonly CommandDefinition[],
  globals: readonly OptionSpec[],
): readonly [string, string][] {
  const shared = findSharedEntries(
    commands.map(({ name, options }) => [code(name), filterVisibleOptions(options).map(toEntry)]),
    3,
  );
  const sharedPage = page(
    "# Shared options",
    "Every command accepts the global options. The page of [each command](README.md#commands) links to the other options that it accepts.",
    optionTable("Global option", globals),
    ...shared.sections,
  );
  return [
    ["options.md", sharedPage],
    ...commands.map((command): [string, string] => [
      getCommandPagePath(command),
      renderCommandPage(command, shared),
    ]),
  ];
}

function renderCommandPage(command: CommandDefinition, shared: SharedEntries): string {
  const { name, summary, description = "", args = [], options } = command;
  const isShared = (option: OptionSpec): boolean => shared.has(toEntry(option));
  return page(
    `# ${code(`conn3x ${name}`)}`,
    `${summary}.`,
    description,
    codeBlock("text", `conn3x ${name} ${formatUsage(command)}`),
    table(
      ["Argument", "Description"],
      args.map((arg) => [code(arg.name), `${arg.description}.${arg.required ? "" : " Optional."}`]),
    ),
    optionTable(
      "Option",
      options.filter((option) => !isShared(option)),
    ),
    ...groupOptions(options).map(([heading, specs]) =>
      formatSharedLinks(
        heading === "Options" ? "Shared options" : heading,
        specs.filter(isShared).map((option) => toEntry(option).name),
        "../options.md",
      ),
    ),
    "See also the [global options](../options.md).",
  );
}

const toEntry = (option: OptionSpec): ReferenceEntry => ({
  name: `-${option.name}`,
  text: `${code(formatOptionTerm(option))}: ${option.description}.`,
});

const optionTable = (title: string, options: readonly OptionSpec[]): string =>
  table(
    [title, "Description"],
    filterVisibleOptions(options).map((option) => [code(formatOptionTerm(option)), `${option.description}.`]),
  );
