/** @module Creates the diagnostics for invalid command lines. */
import type { CommanderError } from "commander";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { findClosestName, suggestName } from "../../diagnostics/suggestions.ts";
import { type CommandDefinition, type CommandRegistry, formatUsage } from "../command.ts";

/**
 * Converts an error from Commander into a diagnostic.
 * @param argv the arguments as the user typed them, before normalization
 */
export function translateParserError(
  error: CommanderError,
  argv: readonly string[],
  normalized: readonly string[],
  set: CommandRegistry,
): Diagnostic {
  const command = findCommand(normalized, set);
  const quoted = /'(?<quoted>[^']*)'/.exec(error.message)?.groups?.quoted ?? "";
  const option = quoted.replace(/^-{1,2}/, "").replace(/[= <].*$/s, "");
  const help = `Run "conn3x help${command === undefined ? "" : ` ${command.name}`}" for usage.`;
  switch (error.code) {
    case "commander.unknownCommand":
      return unknownCommandError(quoted, normalized, set);
    case "commander.unknownOption":
      return unknownOptionError(
        findTypedOption(option, argv),
        option,
        [...set.globals, ...(command?.options ?? [])],
        help,
      );
    case "commander.optionMissingArgument":
      return errorDiagnostic("missing-option-value", `Missing value for option -${option}`, help);
    case "commander.missingArgument":
      return errorDiagnostic(
        "missing-command-argument",
        `Missing required argument ${quoted}`.trimEnd(),
        `${describeSyntax(command)} ${help}`,
      );
    case "commander.invalidArgument":
      return errorDiagnostic(
        "invalid-option-value",
        `Invalid value for option -${option}`,
        error.message.replace(/^.*? is invalid\. /s, ""),
      );
    case "commander.excessArguments":
      return errorDiagnostic(
        "too-many-command-arguments",
        "Too many arguments",
        `${describeExcessArguments(command)} ${help}`,
      );
    default:
      return errorDiagnostic(
        "invalid-command-line",
        "Invalid command line",
        error.message.replace(/^error: /, ""),
      );
  }
}

/** Returns an error if `conn3x help NAME` names an unknown command. Commander would print the general help instead. */
export function checkHelpTopic(normalized: readonly string[], set: CommandRegistry): Diagnostic | undefined {
  const [first, name, ...more] = normalized.filter((argument) => !argument.startsWith("-"));
  if (first !== "help" || name === undefined || name === "help" || more.length > 1) return undefined;
  return listTopLevelNames(set).includes(name) ? undefined : unknownCommandError(name, [], set);
}

/**
 * Returns an error if an option or `--` follows a remote command that has no `--` before it. Neither reading is safe:
 * `grep -v x` would lose its option, or `reboot -limit web1` would run on all hosts.
 */
export function checkRemoteCommand(
  normalized: readonly string[],
  set: CommandRegistry,
): Diagnostic | undefined {
  const command = findCommand(normalized, set);
  if (!command?.args?.at(-1)?.isRemoteCommand) return undefined;
  const separator = normalized.indexOf("--");
  const words = separator === -1 ? normalized : normalized.slice(0, separator + 1);
  const hasOption = (name: string): boolean => words.some((word) => word.startsWith(`--${name}=`));
  const leading = command.args
    .slice(0, -1)
    .filter(({ replacedBy }) => replacedBy === undefined || !hasOption(replacedBy))
    .map(({ name }) => name);
  const before = [...command.name.split(" "), ...leading];
  const start = words.flatMap((word, i) => (isOption(word) ? [] : i))[before.length];
  if (start === undefined || !words.slice(start).some(isOption)) return undefined;
  const syntax = ["conn3x", command.name, "[options]", ...leading, "--", "COMMAND"].join(" ");
  return errorDiagnostic(
    "invalid-command-line",
    "Missing -- before the command",
    `An option after the command could be meant for the command or for Conn3x, so nothing was run. Put the options of Conn3x before --, and the command with its own options after it: ${syntax}`,
  );
}

/** The parser treats a single dash and a negative number as arguments. */
const isOption = (word: string): boolean => /^-(?!\d*$)/.test(word);

/** Returns an error if a global option consumed the command name as its value, as in `conn3x -chdir plan`. */
export function checkConsumedCommand(argv: readonly string[], set: CommandRegistry): Diagnostic | undefined {
  const swallowed = argv.findIndex((argument, i) => {
    const option = set.globals.find(({ name }) => argument === `-${name}` || argument === `--${name}`);
    return option?.kind === "value" && listTopLevelNames(set).includes(argv[i + 1] ?? "");
  });
  const [option, value] = argv.slice(swallowed);
  if (swallowed === -1) return undefined;
  return errorDiagnostic(
    "missing-subcommand",
    "Missing command",
    `The ${option} option requires a value, so "${value}" was treated as its value instead of as the command. Use ${option}=VALUE, followed by the command.`,
  );
}

function unknownOptionError(
  shown: string,
  option: string,
  known: readonly { readonly name: string }[],
  help: string,
): Diagnostic {
  const absent = unsupportedOptionAdvice[option];
  if (absent !== undefined) {
    return errorDiagnostic(
      "unsupported-option",
      `Unsupported option ${shown}`,
      `Conn3x does not support this OpenTofu option. ${absent} ${help}`,
    );
  }
  const hasInventory = option === "i" && known.some(({ name }) => name === "inventory");
  const instead = hasInventory ? suggestName("-inventory") : ansibleOptionAdvice.get(option);
  const advice = instead === undefined ? suggestClosest(option, known, "-") : `${instead} `;
  return errorDiagnostic("unknown-option", `Unknown option ${shown}`, `${advice}${help}`);
}

/** Returns the option as the user typed it, including its dashes but not its value. */
const findTypedOption = (option: string, argv: readonly string[]): string =>
  argv
    .map((argument) => argument.replace(/=.*$/s, ""))
    .find((argument) => argument.replace(/^--?/, "") === option) ?? `-${option}`;

function unknownCommandError(name: string, normalized: readonly string[], set: CommandRegistry): Diagnostic {
  const [group] = normalized.filter((argument) => !argument.startsWith("-"));
  const inGroup = group !== name && set.groups.some((one) => one.name === group);
  const known = inGroup
    ? set.commands.flatMap((one) => (one.name.startsWith(`${group} `) ? [one.name.split(" ")[1]!] : []))
    : listTopLevelNames(set);
  const words = known.map((word) => ({ name: word }));
  // OpenTofu still has this command, but deprecates it.
  const advice =
    name === "refresh" ? 'Use "conn3x apply -refresh-only" instead. ' : suggestClosest(name, words);
  return errorDiagnostic(
    "unknown-command",
    `Unknown command "${inGroup ? `${group} ` : ""}${name}"`,
    `${advice}Run "conn3x help${inGroup ? ` ${group}` : " -all"}" to list the available commands.`,
  );
}

const describeExcessArguments = (command: CommandDefinition | undefined): string =>
  (command?.args ?? []).length === 0
    ? `conn3x ${command?.name ?? ""} does not accept positional arguments.`
    : describeSyntax(command);

/**
 * Returns a sentence that shows a command's syntax. If the syntax ends in `...`, the sentence's final period is
 * omitted.
 */
const describeSyntax = (command: CommandDefinition | undefined): string =>
  `The syntax is: conn3x ${command === undefined ? "" : `${command.name} ${formatUsage(command)}`}.`.replace(
    /\.{4}$/,
    "...",
  );

const listTopLevelNames = ({ commands }: CommandRegistry): readonly string[] => [
  ...new Set(commands.map(({ name }) => name.split(" ")[0]!)),
];

/** Returns the command that matches the first one or two positional arguments. */
function findCommand(
  normalized: readonly string[],
  { commands }: CommandRegistry,
): CommandDefinition | undefined {
  const [first, second] = normalized.filter((argument) => !argument.startsWith("-"));
  return commands.find(({ name }) => name === first || name === `${first} ${second}`);
}

function suggestClosest(name: string, known: readonly { readonly name: string }[], dash = ""): string {
  const near = findClosestName(
    name,
    known.map((each) => each.name),
  );
  return near === undefined ? "" : `${suggestName(dash + near)} `;
}

/**
 * Advice for each OpenTofu option that Conn3x does not support. Source: the help of `init`, `plan`, `apply` and
 * `show` in OpenTofu 1.12.
 */
const unsupportedOptionAdvice: Readonly<Record<string, string>> = {
  "state-out": "Conn3x always reads and writes the same state file. Use -state=PATH to choose the file.",
  backup: "The previous state is always kept next to the state file, with the extension .backup.",
  "generate-config-out": "Write the configuration of the imported resource manually.",
  "force-copy": "Use -migrate-state, which does not prompt for confirmation.",
  concise: "The output is concise by default. Use -expand for more detail.",
};

const dryRunAdvice = "Use conn3x plan for a dry run that shows the changes as diffs.";
const inventoryAdvice =
  'Set the inventory in the circuit: hosts = provider::conn3x::ansible_inventory("PATH").';
const variablesAdvice = "Set variables with -var NAME=VALUE or -var-file FILE.";

/** Advice for users who pass an Ansible option. Source: ansible-playbook(1). */
const ansibleOptionAdvice: ReadonlyMap<string, string> = new Map([
  ["check", dryRunAdvice],
  ["diff", dryRunAdvice],
  ["i", inventoryAdvice],
  ["inventory", inventoryAdvice],
  ["e", variablesAdvice],
  ["extra-vars", variablesAdvice],
  ["forks", "Use -parallelism=N to limit the number of concurrent operations."],
  ["syntax-check", "Use conn3x validate to check the configuration without connecting to hosts."],
  ["start-at-task", "An apply continues where the previous one stopped. Use -step to select specific steps."],
]);
