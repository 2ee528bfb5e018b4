/**
 * @module Errors in command lines, as diagnostics.
 */
import type { CommanderError } from "commander";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { nearest, suggestName } from "../../diagnostics/nearest.ts";
import { type Command, type CommandSet, usageOf } from "../command.ts";

/** @param argv as typed; `normal` the same in the parser's spelling */
export function problemOf(
  error: CommanderError,
  argv: readonly string[],
  normal: readonly string[],
  set: CommandSet,
): Diagnostic {
  const command = commandIn(normal, set);
  const quoted = /'(?<quoted>[^']*)'/.exec(error.message)?.groups?.quoted ?? "";
  const option = quoted.replace(/^-{1,2}/, "").replace(/[= <].*$/s, "");
  const help = `Run conn3x help${command === undefined ? "" : ` ${command.name.split(" ")[0]}`} to see what there is.`;
  switch (error.code) {
    case "commander.unknownCommand":
      return unknownCommand(quoted, normal, set);
    case "commander.unknownOption":
      return unknownOption(typed(option, argv), option, [...set.globals, ...(command?.options ?? [])], help);
    case "commander.optionMissingArgument":
      return errorDiagnostic("missing-option-value", `Option -${option} needs a value`, help);
    case "commander.missingArgument":
      return errorDiagnostic(
        "missing-command-argument",
        `${quoted || "Something"} is missing`,
        `${calledAs(command)} ${help}`,
      );
    case "commander.invalidArgument":
      return errorDiagnostic(
        "invalid-option-value",
        `Option -${option} cannot have this value`,
        error.message.replace(/^.*? is invalid\. /s, ""),
      );
    case "commander.excessArguments":
      return errorDiagnostic(
        "too-many-command-arguments",
        "Too many arguments",
        `${excess(command)} ${help}`,
      );
    default:
      return errorDiagnostic(
        "invalid-command-line",
        "Wrong command line",
        error.message.replace(/^error: /, ""),
      );
  }
}

/** `conn3x help nope`: the parser would show its general help. */
export function unknownHelp(normal: readonly string[], set: CommandSet): Diagnostic | undefined {
  const [first, name, ...more] = normal.filter((argument) => !argument.startsWith("-"));
  if (first !== "help" || name === undefined || name === "help" || more.length > 1) return undefined;
  return firstWords(set).includes(name) ? undefined : unknownCommand(name, [], set);
}

/** No command, because an option took it for its value: `conn3x -chdir plan`. */
export function noCommand(argv: readonly string[], set: CommandSet): Diagnostic | undefined {
  const swallowed = argv.findIndex((argument, i) => {
    const option = set.globals.find(({ name }) => argument === `-${name}` || argument === `--${name}`);
    return option?.kind === "value" && firstWords(set).includes(argv[i + 1] ?? "");
  });
  const [option, value] = argv.slice(swallowed);
  if (swallowed === -1) return undefined;
  return errorDiagnostic(
    "missing-subcommand",
    "There is no command",
    `${option} takes a value, so "${value}" was taken for it. Write ${option}=VALUE, then the command.`,
  );
}

function unknownOption(
  shown: string,
  option: string,
  known: readonly { readonly name: string }[],
  help: string,
): Diagnostic {
  const absent = absentOptions[option];
  if (absent !== undefined) {
    return errorDiagnostic(
      "unsupported-option",
      `This version has no ${shown}`,
      `OpenTofu has it. ${absent} ${help}`,
    );
  }
  const instead = ansibleOptions.get(option);
  const advice = instead === undefined ? guess(option, known, "-") : `${instead} `;
  return errorDiagnostic("unknown-option", `Unknown option ${shown}`, `${advice}${help}`);
}

/** The option as it was typed, without its value. */
const typed = (option: string, argv: readonly string[]): string =>
  argv
    .map((argument) => argument.replace(/=.*$/s, ""))
    .find((argument) => argument.replace(/^--?/, "") === option) ?? `-${option}`;

function unknownCommand(name: string, normal: readonly string[], set: CommandSet): Diagnostic {
  const [group] = normal.filter((argument) => !argument.startsWith("-"));
  const inGroup = group !== name && set.groups.some((one) => one.name === group);
  const known = inGroup
    ? set.commands.flatMap((one) => (one.name.startsWith(`${group} `) ? [one.name.split(" ")[1]!] : []))
    : firstWords(set);
  const words = known.map((word) => ({ name: word }));
  return errorDiagnostic(
    "unknown-command",
    `Unknown command "${inGroup ? `${group} ` : ""}${name}"`,
    `${guess(name, words)}Run conn3x help${inGroup ? ` ${group}` : ""} to see what there is.`,
  );
}

const excess = (command: Command | undefined): string =>
  (command?.args ?? []).length === 0
    ? `conn3x ${command?.name ?? ""} takes options only.`
    : calledAs(command);

/** What may be given again ends in dots already. */
const calledAs = (command: Command | undefined): string =>
  `It is called as: conn3x ${command === undefined ? "" : `${command.name} ${usageOf(command)}`}.`.replace(
    /\.{4}$/,
    "...",
  );

const firstWords = ({ commands }: CommandSet): readonly string[] => [
  ...new Set(commands.map(({ name }) => name.split(" ")[0]!)),
];

/** The command that the first words name. */
function commandIn(normal: readonly string[], { commands }: CommandSet): Command | undefined {
  const [first, second] = normal.filter((argument) => !argument.startsWith("-"));
  return commands.find(({ name }) => name === first || name === `${first} ${second}`);
}

function guess(name: string, known: readonly { readonly name: string }[], dash = ""): string {
  const near = nearest(
    name,
    known.map((each) => each.name),
  );
  return near === undefined ? "" : `${suggestName(dash + near)} `;
}

/** Source: `tofu plan -help`, `tofu apply -help`, `tofu show -help` of 1.12. */
const absentOptions: Readonly<Record<string, string>> = {
  "state-out": "The state is written where it was read: -state=PATH.",
  backup: "The state before the last run stays beside it, with the ending .backup.",
  "generate-config-out": "Write the resource yourself.",
  concise: "Use -expand to see more, and nothing to see less.",
  "show-sensitive": "Sensitive values are shown by conn3x output -raw NAME only.",
};

const preview = "conn3x plan shows what would change, with the differences.";
const inventory = 'A circuit names its hosts: hosts = provider::conn3x::ansible_inventory("PATH").';
const variables = "Variables are set with -var NAME=VALUE and -var-file FILE.";

/** Source: ansible-playbook(1). */
const ansibleOptions: ReadonlyMap<string, string> = new Map([
  ["check", preview],
  ["diff", preview],
  ["i", inventory],
  ["inventory", inventory],
  ["e", variables],
  ["extra-vars", variables],
  ["forks", "-parallelism=N sets how much is done at once."],
  ["syntax-check", "conn3x validate checks the configuration without a host."],
  ["start-at-task", "An apply goes on where the last one stopped; -step chooses steps."],
]);
