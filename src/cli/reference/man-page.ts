/** @module Generates the conn3x(1) manual page with the macros from groff_man(7). */
import { type CommandDefinition, formatUsage } from "../command.ts";
import { formatOptionTerm } from "../command-line/command-line.ts";
import { groupOptions } from "../command-line/group-options.ts";
import { filterVisibleOptions, type OptionSpec } from "../command-line/option.ts";
import { commandSet } from "../commands.ts";

export function manPage(version: string): string {
  return [
    `.TH CONN3X 1 "" "Conn3x ${version}" "User Commands"`,
    ".nh",
    ".ad l",
    ".SH NAME",
    "conn3x \\- configure Linux hosts over SSH with a plan and apply workflow",
    ".SH SYNOPSIS",
    toRoff("`conn3x` COMMAND [options] [ARGUMENT...]"),
    ".SH DESCRIPTION",
    toRoff(
      "`conn3x` reads the circuits in the current directory (`*.circuit.hcl`), compares them with the hosts, and shows or applies the required changes. Run `conn3x kinds` to list the kinds of steps that a circuit can contain.",
    ),
    ".SH OPTIONS",
    "Every command accepts the following options. All options can be written with one or two dashes.",
    ...optionItems(commandSet.globals),
    ".SH COMMANDS",
    ...commandSet.commands.flatMap(commandSection),
    ".SH EXIT STATUS",
    item("0", "The command succeeded"),
    item("1", "An error occurred"),
    item("2", "Changes or drift were found (`plan -detailed-exitcode`, `drift`)"),
    item(
      "3",
      "No changes were found but a host could not be read (`plan -detailed-exitcode`, `drift`), or a file needs formatting (`fmt -check`)",
    ),
    item(
      "4",
      "Some hosts need a review (`plan -drift-only`, `apply -drift-only`), or a freeze has kept changes from being applied",
    ),
    ".SH SEE ALSO",
    toRoff("`ssh`(1), `ssh_config`(5)"),
    "",
  ].join("\n");
}

const commandSection = (command: CommandDefinition): readonly string[] => [
  `.SS ${toRoff(`conn3x ${command.name} ${formatUsage(command)}`)}`,
  toRoff(`${command.summary}. ${command.description ?? ""}`),
  ...(command.args ?? []).map(({ name, description }) => item(name, description)),
  ...groupOptions(command.options).flatMap(([heading, specs], i) => [
    ...(i === 0 ? [] : [`.PP\n${heading}:`]),
    ...optionItems(specs),
  ]),
];

const optionItems = (options: readonly OptionSpec[]): readonly string[] =>
  filterVisibleOptions(options).map((option) => item(formatOptionTerm(option), option.description));

const item = (term: string, text: string): string => `.TP\n${toRoff(`\`${term}\``)}\n${toRoff(`${text}.`)}`;

/**
 * The roff escape sequences for special characters. Without them, roff would interpret these characters or print
 * typographic variants that cannot be pasted into a shell.
 * Source: groff_char(7).
 */
const escapes: Readonly<Record<string, string>> = {
  "\\": "\\e",
  "-": "\\-",
  "'": "\\(aq",
  "^": "\\(ha",
  "~": "\\(ti",
};

/** Converts text to a single escaped line of roff. Code in backticks is set in bold. */
const toRoff = (text: string): string =>
  text
    .trim()
    .replace(/\s+/g, " ")
    .replace(
      /[\\'^~-]|[^ -~]/gu,
      (one) => escapes[one] ?? `\\[u${one.codePointAt(0)!.toString(16).toUpperCase().padStart(4, "0")}]`,
    )
    .replace(/`([^`]*)`/g, "\\fB$1\\fR")
    .replace(/^\./, "\\&.");
