/** @module Renders the overview of the commands. Their full descriptions are in `-help` and the manual page. */
import { type CommandDefinition, formatUsage } from "../command.ts";
import { formatOptionTerm } from "../command-line/command-line.ts";
import { filterVisibleOptions, type OptionSpec } from "../command-line/option.ts";
import { code, codeBlock, page, table } from "./markdown.ts";

export function commandsPage(commands: readonly CommandDefinition[], globals: readonly OptionSpec[]): string {
  // If both commands have an option, the description is that of `plan`.
  const everyday = new Map(
    ["apply", "plan"]
      .flatMap((name) => commands.find((command) => command.name === name)!.options)
      .map((option) => [option.name, option]),
  );
  return page(
    "# Commands",
    "This page lists every command, and describes [the options of `plan` and `apply`](#options-of-plan-and-apply). For the details of a command, read `man conn3x` or pass `-help`:",
    codeBlock("sh", "conn3x state mv -help"),
    "Commands exit with code 0 on success and 1 on error. The help names [any other exit codes](lifecycle.md#exit-statuses). `-json` and `--json` are equivalent, as for every option. All commands accept these options:",
    optionTable(globals),
    ...commands.map(renderCommand),
    "## Options of `plan` and `apply`",
    optionTable([...everyday.values()].sort((a, b) => a.name.localeCompare(b.name, "en"))),
  );
}

function renderCommand(command: CommandDefinition): string {
  const args = formatUsage(command).replace(/^\[options\] ?/, "");
  const options = filterVisibleOptions(command.options).map(({ name }) => code(`-${name}`));
  return page(
    `## ${code(`conn3x ${command.name}`)}`,
    `${command.summary}.`,
    args === "" ? "" : `Arguments: ${code(args)}`,
    options.length === 0 ? "" : `Options: ${options.join(", ")}`,
  );
}

const optionTable = (options: readonly OptionSpec[]): string =>
  table(
    ["Option", "Description"],
    filterVisibleOptions(options).map((option) => [code(formatOptionTerm(option)), `${option.description}.`]),
  );
