/** @module Defines the types for declaring and implementing a command. */
import type { Engine } from "../engine/index.ts";
import type {
  BooleanOptionSpec,
  OptionSpec,
  ParsedOptions,
  RepeatableOptionSpec,
  SingleValueOptionSpec,
} from "./command-line/option.ts";
import type { GlobalOption } from "./command-line/shared-options.ts";
import type { Terminal } from "./terminal/terminal.ts";

/**
 * The exit code of a command: 0 for success, 1 for an error, and 2 for changes or drift. Code 3 means that a host could
 * not be read, or that `fmt -check` found unformatted files. Code 4 means that `-drift-only` or a freeze has excluded hosts.
 */
export type ExitCode = 0 | 1 | 2 | 3 | 4 | RemoteExitStatus;

/** The exit status of a command on a host, which `conn3x ssh` passes on. */
export type RemoteExitStatus = number & { readonly isRemote: true };

/**
 * The inputs and services that a command receives.
 * @typeParam Spec the options that the command may read
 */
export interface CommandContext<Spec extends OptionSpec = never> {
  readonly terminal: Terminal;
  readonly options: ParsedOptions<Spec>;
  /** The positional arguments in command-line order. */
  readonly args: readonly string[];
  /** All arguments after the program name, with each option in the form `--name=value`. They may contain secrets. */
  readonly commandLine: readonly string[];
  /** The selected engine. Commands without the `-engine` option use the embedded engine. */
  readonly engine: Engine;
  readonly cli: CommandDispatcher;
}

/** The interface through which a command can list or run other commands. */
export interface CommandDispatcher {
  readonly commandSet: CommandRegistry;
  /** Runs another command line in this process. `argv` excludes the name of the program. */
  run(argv: readonly string[]): Promise<ExitCode>;
}

/** The declaration of a positional argument. */
export interface ArgumentSpec {
  /** The placeholder for the argument in the help text, such as `ADDRESS`. */
  readonly name: string;
  readonly description: string;
  readonly required?: boolean;
  /** Whether the argument accepts multiple values. Only the last argument of a command may do so. */
  readonly many?: boolean;
  /** Whether the values are a command for a host, whose options could be mistaken for those of Conn3x. */
  readonly isRemoteCommand?: boolean;
  /** The name of an option that takes the place of this argument. */
  readonly replacedBy?: string;
  /** Returns an error message if the argument is invalid, and otherwise undefined. */
  readonly check?: (text: string) => string | undefined;
  /** Converts the argument to its canonical form before it is passed to the command. */
  readonly read?: (text: string) => string;
}

/**
 * The declaration of a CLI command. The argument parser, help text and reference documentation are generated from it.
 */
export interface CommandDefinition {
  /** The command name. The name of a subcommand includes its group, as in `state list`. */
  readonly name: string;
  /** A one-line summary for the list of commands. */
  readonly summary: string;
  /** Additional details for the command's help, in complete sentences. */
  readonly description?: string;
  readonly args?: readonly ArgumentSpec[];
  readonly options: readonly OptionSpec[];
  /** Whether the command runs without a configuration and therefore needs no plug-ins. Defaults to false. */
  readonly isWithoutConfiguration?: boolean;
  /** Lazily imports the command's implementation, so that only the command being run is loaded. */
  readonly load: () => Promise<(context: CommandContext<OptionSpec>) => Promise<ExitCode>>;
}

/**
 * Simplifies an option's type to its category (flag, single value or list) and its name. Resolves to `never` if the
 * name is not a string literal type.
 */
type OptionTypeAndName<Spec extends OptionSpec> = string extends Spec["name"]
  ? never
  : Spec extends BooleanOptionSpec<infer Name>
    ? BooleanOptionSpec<Name>
    : Spec extends SingleValueOptionSpec<infer Name>
      ? SingleValueOptionSpec<Name>
      : Spec extends RepeatableOptionSpec<infer Name>
        ? RepeatableOptionSpec<Name>
        : never;

/** Declares a command and checks at compile time that its implementation reads only the declared options. */
export const command = <const Spec extends OptionSpec>(
  declared: Omit<CommandDefinition, "options" | "load"> & {
    readonly options: readonly Spec[];
    readonly load: () => Promise<
      (context: CommandContext<OptionTypeAndName<Spec> | GlobalOption>) => Promise<ExitCode>
    >;
  },
): CommandDefinition => declared;

/** A group of subcommands that share their first word, such as `state`. */
export interface CommandGroup {
  readonly name: string;
  readonly summary: string;
  /** The subcommand that runs if none is given. Without one, the group prints its help. */
  readonly defaultCommand?: string;
}

/** All commands, command groups and global options of the CLI. */
export interface CommandRegistry {
  readonly commands: readonly CommandDefinition[];
  readonly groups: readonly CommandGroup[];
  /**
   * The names of the commands and groups under each heading of `help -all`, where the rest follow as "Other commands".
   * Without `-all`, the help shows only the first heading.
   */
  readonly sections?: Readonly<Record<string, readonly string[]>>;
  readonly globals: readonly OptionSpec[];
}

/** Returns the part of a usage line that follows the command name, such as `[options] ADDRESS [NAME...]`. */
export function formatUsage({ args = [] }: Pick<CommandDefinition, "args">): string {
  const words = args.map(({ name, required = false, many = false }) => {
    const word = `${name}${many && !name.includes("...") ? "..." : ""}`;
    return required ? word : `[${word}]`;
  });
  return ["[options]", ...words].join(" ");
}
