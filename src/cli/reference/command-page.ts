/**
 * @module The page of a command.
 */
import { type Command, usageOf } from "../command.ts";
import { optionTermOf } from "../command-line/command-line.ts";
import { type OptionSpec, shownOptions } from "../command-line/option.ts";
import { code, fenced, page, table } from "./markdown.ts";

export const commandPath = ({ name }: Command): string => `commands/${name.replaceAll(" ", "-")}.md`;

export function commandPage(command: Command, globals: readonly OptionSpec[]): string {
  const { name, summary, description = "", args = [], options } = command;
  return page(
    `# ${code(`conn3x ${name}`)}`,
    `${summary}.`,
    description,
    fenced("text", `conn3x ${name} ${usageOf(command)}`),
    table(
      ["Argument", "Description"],
      args.map((arg) => [code(arg.name), `${arg.description}.${arg.required ? "" : " Optional."}`]),
    ),
    optionTable("Option", options),
    optionTable("Global option", globals),
  );
}

const optionTable = (title: string, options: readonly OptionSpec[]): string =>
  table(
    [title, "Description"],
    shownOptions(options).map((option) => [code(optionTermOf(option)), `${option.description}.`]),
  );
