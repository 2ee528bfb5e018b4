/**
 * @module Restricts the local files that a command may access, and enforces `-untrusted`. The restrictions take effect
 * before the configuration is read.
 */
import { join } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../diagnostics/system-error.ts";
import { leavesCheckout } from "../platform/files/checkout-directories.ts";
import {
  confineFiles,
  type FileAccessMode,
  grantAccess,
  isBoundaryError,
} from "../platform/files/file-access-boundary.ts";
import { resolvePath } from "../platform/files/resolve-path.ts";
import { historyPath } from "../platform/files/state-paths.ts";
import { mayStartPrograms } from "../platform/process/start.ts";
import type { CommandDefinition } from "./command.ts";
import { getSelectedAnalyzers } from "./command-line/analyzer-options.ts";
import type { OptionSpec, ParsedOptions } from "./command-line/option.ts";
import { getNoExecFlag } from "./local-process-policy.ts";

/**
 * The commands that are allowed with `-untrusted`, because they change neither hosts nor the state. New commands are
 * rejected until they are added here.
 */
const untrustedCommands = [
  "init",
  "validate",
  "lint",
  "fmt",
  "compile",
  "test",
  "plan",
  "drift",
  "show",
  "output",
  "console",
  "graph",
  "state list",
  "state show",
  "state pull",
  "workspace show",
];

/** A path on the command line or in the environment, and how the command uses it. */
type FilePathArgument = readonly [
  path: string | undefined,
  access: FileAccessMode,
  extent: "file" | "directory",
];

/**
 * Checks that `-chdir` does not follow a symbolic link out of the checkout. A malicious repository could use such a
 * link to gain access to another directory.
 * @returns an error if the path is unsafe or cannot be resolved
 */
export function checkDirectoryChange(
  directory: string,
  options: ParsedOptions<OptionSpec>,
): Diagnostic | undefined {
  try {
    const fallback = getNoExecFlag(options) === undefined ? undefined : process.cwd();
    if (!leavesCheckout(resolvePath(directory), fallback)) return undefined;
    const detail = `The path in -chdir=${directory} follows a symbolic link that points outside the checkout. If that is intended, pass the link's target instead.`;
    return errorDiagnostic("untrusted-path", "Unsafe path", detail);
  } catch (error) {
    return errorDiagnostic(
      "directory-not-found",
      "Failed to change directory",
      `Could not resolve -chdir=${directory}: ${systemErrorSentence(error)}`,
    );
  }
}

/**
 * Restricts the local files that a command may write. With `-untrusted`, reads are also restricted.
 * This applies to `lint` and to commands that cannot start programs. Restricting other commands would be pointless,
 * because a program from the checkout could bypass the restriction. Call this function after `limitPrograms`.
 * @returns an error if the command, an option or a path is not allowed
 */
export function confineCommand(
  { name }: CommandDefinition,
  options: ParsedOptions<OptionSpec>,
  args: readonly string[],
): Diagnostic | undefined {
  const isUntrusted = options.flag("untrusted");
  const refusal = isUntrusted ? checkUntrustedCommand(name, options) : undefined;
  if (refusal !== undefined || (mayStartPrograms() && name !== "lint")) return refusal;
  // `compile` may write anywhere in the checkout, because it also generates files in module directories such as
  // `../modules/web`.
  confineFiles({ isUntrusted, writesInCheckout: name === "compile" && !isUntrusted });
  for (const [path, access, extent] of listNamedPaths(name, options, args)) {
    try {
      if (path) grantAccess(path, access, extent);
    } catch (error) {
      // Report only unsafe paths here. Other errors, such as a missing file, are reported when the command opens the
      // path.
      if (isBoundaryError(error))
        return errorDiagnostic("untrusted-path", "Unsafe path", `${path}: ${systemErrorSentence(error)}`);
    }
  }
  return undefined;
}

function checkUntrustedCommand(name: string, options: ParsedOptions<OptionSpec>): Diagnostic | undefined {
  if (!untrustedCommands.includes(name))
    return errorDiagnostic(
      "untrusted-command",
      "Command not allowed with -untrusted",
      `conn3x ${name} does not support -untrusted. The supported commands are: ${untrustedCommands.join(", ")}. Review the checkout, then run the command without the flag.`,
    );
  const refused = Object.entries(untrustedOptions).find(([option]) =>
    options.declaring<OptionSpec>(option)?.flag(option),
  );
  if (refused === undefined) return undefined;
  const detail = `The -${refused[0]} option is not allowed, because ${refused[1]}`;
  return errorDiagnostic("untrusted-option", "Option not allowed with -untrusted", detail);
}

const reviewAdvice = "Review the checkout, then run the command without -untrusted.";

/** The options that `-untrusted` refuses, each with the reason and the next step. */
const untrustedOptions = {
  unmanaged: `it would show the accounts, keys and files of a whole host. ${reviewAdvice}`,
  "show-private": `the untrusted configuration could name any file, such as /etc/shadow. ${reviewAdvice}`,
  "show-sensitive": `the untrusted configuration could print any secret or file. ${reviewAdvice}`,
  "ask-become-pass":
    "the untrusted configuration defines the hosts and could send your password to any server. Run the plan with a login that does not need a password.",
};

/**
 * Returns the paths given on the command line or in the environment, and whether each is read or written. The arguments
 * of `fmt` are not included, because `fmt` checks them itself and skips unsafe symlinks.
 */
function listNamedPaths(
  command: string,
  options: ParsedOptions<OptionSpec>,
  args: readonly string[],
): readonly FilePathArgument[] {
  const declared = (name: string) => options.declaring<OptionSpec>(name);
  const value = (name: string) => declared(name)?.value(name);
  const { TF_DATA_DIR: dataDirectory } = process.env;
  const statePath = value("state");
  // The commands that are allowed with `-untrusted` record no runs while they are restricted.
  const histories = untrustedCommands.includes(command)
    ? []
    : [statePath && historyPath(statePath), process.env.CONN3X_HISTORY_DIR];
  const read = [
    ...["var-file", "backend-config"].flatMap((name) => declared(name)?.list(name) ?? []),
    ...(declared("analyzer") ? getSelectedAnalyzers(options).names : []),
    command === "plan" ? value("diff") : undefined,
    value("plan"),
    command === "show" ? args[0] : undefined,
    dataDirectory && join(dataDirectory, "environment"),
  ];
  return [
    ...read.map((path): FilePathArgument => [path, "read", "file"]),
    ...["state", "findings", "plan-json", "junit-xml"].map(
      (name): FilePathArgument => [value(name), "write", "file"],
    ),
    [
      value("out"),
      "write",
      ["compile", "copies", "fetch", "migrate ansible", "scan"].includes(command) ? "directory" : "file",
    ],
    [
      command.startsWith("workspace ") && !untrustedCommands.includes(command) ? dataDirectory : undefined,
      "write",
      "directory",
    ],
    [command === "state backup" ? args[0] : undefined, "write", "file"],
    [value("log"), "write", "directory"],
    ...histories.map((path): FilePathArgument => [path, "write", "directory"]),
    [command === "init" ? args[0] : undefined, "write", "directory"],
    [command === "circuits copy" ? args[1] : undefined, "write", "directory"],
  ];
}
