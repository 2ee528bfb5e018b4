/**
 * @module Parses a command line into a command, its options and its arguments.
 */

import { CommanderError, InvalidArgumentError, Option, Command as Parser } from "commander";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { type ArgumentSpec, type CommandDefinition, type CommandRegistry, formatUsage } from "../command.ts";
import { type DeclaredOptionNames, normalizeArguments } from "./arguments.ts";
import { groupOptions } from "./group-options.ts";
import type { OptionSpec, ParsedOptions, RepeatableOptionValues } from "./option.ts";
import {
  checkConsumedCommand,
  checkHelpTopic,
  checkRemoteCommand,
  translateParserError,
} from "./usage-errors.ts";

/** The result of parsing a command line: a command to run, help text to print, or an error. */
export type ParsedCommandLine =
  | {
      readonly kind: "command";
      readonly command: CommandDefinition;
      readonly options: ParsedOptions<OptionSpec>;
      readonly args: readonly string[];
      /** All arguments after the program name, with each option in the form `--name=value`. */
      readonly commandLine: readonly string[];
    }
  | { readonly kind: "help"; readonly text: string; readonly isRequested: boolean }
  | { readonly kind: "problem"; readonly problem: Diagnostic };

/**
 * Parses a command line. Invalid input is returned as a diagnostic instead of being thrown.
 * @param argv the arguments after the program name
 */
export function parseCommandLine(argv: readonly string[], set: CommandRegistry): ParsedCommandLine {
  const normalized = addDefaultCommand(normalizeForCommand(argv, set), set);
  const misuse = checkHelpTopic(normalized, set) ?? checkRemoteCommand(normalized, set);
  if (misuse !== undefined) return { kind: "problem", problem: misuse };
  let called: Omit<Extract<ParsedCommandLine, { readonly kind: "command" }>, "kind"> | undefined;
  let help = "";
  const lists: RepeatedOptionValue[] = [];
  const program = createParser(set, normalized, lists, {
    write: (text) => {
      help += text;
    },
    call: (command, values, args) => {
      called = {
        command,
        options: createOptions(command, set.globals, values, lists),
        args,
        commandLine: normalized,
      };
    },
  });
  try {
    program.parse(rewriteGroupHelp(normalized), { from: "user" });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (!error.code.startsWith("commander.help"))
      return { kind: "problem", problem: translateParserError(error, argv, normalized, set) };
    const problem = error.exitCode === 0 ? undefined : checkConsumedCommand(argv, set);
    return problem === undefined
      ? { kind: "help", text: help, isRequested: error.exitCode === 0 }
      : { kind: "problem", problem };
  }
  return called === undefined
    ? { kind: "help", text: help, isRequested: false }
    : { kind: "command", ...called };
}

/**
 * Normalizes the arguments according to the selected command's options. For example, `-diff` is a flag in `fmt` but
 * requires a file name in `plan`.
 */
function normalizeForCommand(
  argv: readonly string[],
  { globals, commands }: CommandRegistry,
): readonly string[] {
  const all = [...globals, ...commands.flatMap(({ options }) => options)];
  const words = normalizeArguments(argv, classifyOptionNames(all)).filter((word) => !word.startsWith("-"));
  const called = commands.find(({ name }) => name.split(" ").every((word, i) => word === words[i]));
  return normalizeArguments(argv, classifyOptionNames([...all, ...(called?.options ?? [])]));
}

/**
 * Splits option names into flags and options with values. If a name is declared more than once, the last declaration
 * wins.
 */
function classifyOptionNames(specs: readonly OptionSpec[]): DeclaredOptionNames {
  const last = [...new Map(specs.map((spec) => [spec.name, spec])).values()];
  return {
    flags: new Set(last.filter(({ kind }) => kind === "flag").map(({ name }) => name)),
    values: new Set(last.filter(({ kind }) => kind !== "flag").map(({ name }) => name)),
  };
}

/** Inserts the default subcommand of a group, so that `history -json` becomes `history list -json`. */
function addDefaultCommand(normalized: readonly string[], { groups }: CommandRegistry): readonly string[] {
  const [first, ...others] = normalized.filter((word) => !word.startsWith("-"));
  const name = groups.find((group) => group.name === first)?.defaultCommand;
  if (name === undefined || others.length > 0) return normalized;
  return normalized.flatMap((word) => (word === first ? [word, name] : word));
}

/** Rewrites `help state list` to `state help list`, which is the order that Commander expects. */
function rewriteGroupHelp(normalized: readonly string[]): readonly string[] {
  const [first, group, name, ...rest] = normalized;
  return first === "help" && group !== undefined && name !== undefined && !name.startsWith("-")
    ? [group, "help", name, ...rest]
    : normalized;
}

interface RepeatedOptionValue {
  readonly name: string;
  readonly value: string;
}

interface CommandLineParserHooks {
  readonly write: (text: string) => void;
  readonly call: (
    command: CommandDefinition,
    values: Readonly<Record<string, unknown>>,
    args: readonly string[],
  ) => void;
}

const helpFooter = `
Run "conn3x help COMMAND" for the options of a command.
Run "conn3x help -all" to list all commands and the global options.
`;

function createParser(
  { commands, groups, sections = {}, globals }: CommandRegistry,
  words: readonly string[],
  lists: RepeatedOptionValue[],
  hooks: CommandLineParserHooks,
): Parser {
  const program = new Parser("conn3x")
    .usage("[-chdir=DIR] COMMAND [options]")
    .description("Configure Linux hosts over SSH with a plan and apply workflow.")
    .exitOverride()
    .configureOutput({ writeOut: hooks.write, writeErr: hooks.write, outputError: () => {} })
    .configureHelp({ optionTerm: createTermFormatter(globals), subcommandTerm: (sub) => sub.name() })
    .helpOption("-h, --help", "Show help")
    .commandsGroup("Other commands:")
    .helpCommand("help [COMMAND]", "Show help for a command");
  addOptions(program, globals, lists);
  const parents = new Map<string, Parser>();
  // Commander lists headings and commands in the order in which they are added.
  const listed = Object.values(sections).flatMap((names) =>
    names.flatMap((first) => commands.filter(({ name }) => name.split(" ")[0] === first)),
  );
  for (const defined of new Set([...listed, ...commands])) {
    const [first = "", second] = defined.name.split(" ");
    // Declaring the options of all commands would slow down every start.
    const command = words.includes(first) ? defined : { ...defined, options: [] };
    if (second === undefined) {
      addCommand(program, first, command, globals, lists, hooks);
      continue;
    }
    const parent = parents.getOrInsertComputed(first, () =>
      program
        .command(first)
        .description(groups.find(({ name }) => name === first)?.summary ?? "")
        .usage("COMMAND [options]")
        .helpCommand("help [COMMAND]", "Show help for a command"),
    );
    addCommand(parent, second, command, globals, lists, hooks);
  }
  for (const [heading, names] of Object.entries(sections))
    for (const sub of program.commands) if (names.includes(sub.name())) sub.helpGroup(`${heading}:`);
  // Subcommands copy the settings of the help when they are created, so this affects only the first level.
  if (!words.some((word) => /^--all(=true)?$/.test(word))) {
    const [main = []] = Object.values(sections);
    program
      .configureHelp({
        subcommandTerm: (sub) => sub.name(),
        visibleCommands: ({ commands: all }) => all.filter((sub) => main.includes(sub.name())),
        visibleOptions: () => [],
      })
      .on("afterHelp", () => hooks.write(helpFooter));
  }
  return program;
}

function addCommand(
  parent: Parser,
  name: string,
  command: CommandDefinition,
  globals: readonly OptionSpec[],
  lists: RepeatedOptionValue[],
  { call }: CommandLineParserHooks,
): void {
  const { summary, description, args = [] } = command;
  const sub = parent
    .command(name)
    .summary(summary)
    .description(description === undefined ? `${summary}.` : `${summary}.\n\n${description}`)
    .usage(formatUsage(command))
    .configureHelp({
      optionTerm: createTermFormatter([...globals, ...command.options]),
      showGlobalOptions: true,
    });
  for (const { name: argument, description: text, required = false, many = false } of args) {
    const word = `${argument}${many ? "..." : ""}`;
    sub.argument(required ? `<${word}>` : `[${word}]`, text);
  }
  sub.action(() => call(command, sub.optsWithGlobals(), readArguments(args, sub.args)));
  for (const [heading, specs] of groupOptions(command.options))
    addOptions(sub.optionsGroup(`${heading}:`), specs, lists);
}

function addOptions(parser: Parser, specs: readonly OptionSpec[], lists: RepeatedOptionValue[]): void {
  for (const spec of specs) {
    const option = new Option(`--${spec.name} <value>`, spec.description);
    // Store the value under the declared name. Commander would otherwise treat `no-color` as the negation of `color`.
    option.negate = false;
    option.attributeName = () => spec.name;
    if (spec.hidden) option.hideHelp();
    option.argParser((text: string) => {
      if (spec.kind === "flag") return parseFlagValue(spec, text);
      const value = parseOptionValue(spec, text);
      if (spec.kind === "list") lists.push({ name: spec.name, value });
      return value;
    });
    parser.addOption(option);
  }
}

function parseFlagValue({ check }: Extract<OptionSpec, { readonly kind: "flag" }>, text: string): boolean {
  const value = { true: true, 1: true, false: false, 0: false }[text];
  if (value === undefined) throw new InvalidArgumentError(`The value must be true or false, not "${text}".`);
  const problem = check?.(value);
  if (problem !== undefined) throw new InvalidArgumentError(problem);
  return value;
}

function parseOptionValue(spec: Exclude<OptionSpec, { readonly kind: "flag" }>, text: string): string {
  const problem = spec.check?.(text);
  if (problem !== undefined) throw new InvalidArgumentError(`The value ${problem}.`);
  return spec.read?.(text) ?? text;
}

/**
 * Validates and converts the positional arguments. If there are more values than declared arguments, the last
 * declaration applies to the extra values.
 */
function readArguments(specs: readonly ArgumentSpec[], values: readonly string[]): readonly string[] {
  return values.map((text, i) => {
    const spec = specs[i] ?? specs.at(-1);
    const problem = spec?.check?.(text);
    if (problem !== undefined) throw new CommanderError(1, "conn3x.argument", `${spec?.name} ${problem}.`);
    return spec?.read?.(text) ?? text;
  });
}

function createOptions(
  command: CommandDefinition,
  globals: readonly OptionSpec[],
  values: Readonly<Record<string, unknown>>,
  lists: RepeatableOptionValues["lists"],
): ParsedOptions<OptionSpec> {
  const specs = new Map([...globals, ...command.options].map((spec) => [spec.name, spec]));
  const getSpec = (name: string, kind: OptionSpec["kind"]): OptionSpec => {
    const spec = specs.get(name);
    if (spec?.kind === kind) return spec;
    throw new RangeError(`The command "${command.name}" does not declare the ${kind} option -${name}.`);
  };
  const options: ParsedOptions<OptionSpec> = {
    flag(name) {
      const spec = getSpec(name, "flag");
      return typeof values[name] === "boolean" ? values[name] : spec.kind === "flag" && spec.initial;
    },
    value(name) {
      getSpec(name, "value");
      return typeof values[name] === "string" ? values[name] : undefined;
    },
    list(name) {
      getSpec(name, "list");
      return lists.filter((one) => one.name === name).map(({ value }) => value);
    },
    declaring: (name) => (specs.has(name) ? options : undefined),
    lists,
  };
  return options;
}

/** Formats an option in the style of OpenTofu's help, such as `-auto-approve`, `-state=PATH` or `-var NAME=VALUE`. */
export function formatOptionTerm(spec: OptionSpec): string {
  if (spec.kind === "flag") return `-${spec.name}${spec.initial ? "=false" : ""}`;
  return spec.kind === "value" ? `-${spec.name}=${spec.value}` : `-${spec.name} ${spec.value}`;
}

/**
 * Creates a function that formats option names for the help text. Options that Commander adds itself, such as `-help`,
 * are shown by name only.
 */
function createTermFormatter(specs: readonly OptionSpec[]): (option: Option) => string {
  const terms = new Map(specs.map((spec) => [spec.name, formatOptionTerm(spec)]));
  return (option) => {
    const name = option.long?.slice(2) ?? option.flags;
    return terms.get(name) ?? `-${name}`;
  };
}
