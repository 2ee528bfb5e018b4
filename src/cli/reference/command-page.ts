/** @module Renders the reference page of a command. */
import { type CommandDefinition, formatUsage } from "../command.ts";
import { formatOptionTerm } from "../command-line/command-line.ts";
import { groupOptions } from "../command-line/group-options.ts";
import { filterVisibleOptions, type OptionSpec } from "../command-line/option.ts";
import { code, codeBlock, page, table } from "./markdown.ts";

export const getCommandPagePath = ({ name }: CommandDefinition): string =>
  `commands/${name.replaceAll(" ", "-")}.md`;

export function renderCommandPage(command: CommandDefinition, globals: readonly OptionSpec[]): string {
  const { name, summary, description = "", args = [], options } = command;
  return page(
    `# ${code(`conn3x ${name}`)}`,
    `${summary}.`,
    description,
    codeBlock("text", `conn3x ${name} ${formatUsage(command)}`),
    table(
      ["Argument", "Description"],
      args.map((arg) => [code(arg.name), `${arg.description}.${arg.required ? "" : " Optional."}`]),
    ),
    ...groupOptions(options).map(([heading, specs]) =>
      optionTable(heading.replace("ptions", "ption"), specs),
    ),
    optionTable("Global option", globals),
  );
}

const optionTable = (title: string, options: readonly OptionSpec[]): string =>
  table(
    [title, "Description"],
    filterVisibleOptions(options).map((option) => [code(formatOptionTerm(option)), `${option.description}.`]),
  );
