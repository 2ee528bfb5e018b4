/**
 * @module Which commands may start programs on this machine: those that log in to hosts, for proxy commands and `ssh`;
 * `lint`, for analyzers; and those for which another engine was chosen. `-no-exec` takes it from the first two.
 */

import { type Diagnostic, errorDiagnostic } from "../diagnostics/diagnostic.ts";
import type { Engine } from "../engine/index.ts";
import { disableProgramExecution } from "../platform/process/start.ts";
import type { Command } from "./command.ts";
import type { Options } from "./command-line/option.ts";
import type { GlobalOption, HostLogOption } from "./command-line/shared-options.ts";

/** Its throw-away host is a process of this machine. */
const localHostCommands = ["demo"];

/** Returns the flag that forbids programs and plug-ins, if one was given. */
export function getNoExecFlag(options: Options<never>): "-untrusted" | "-no-exec" | undefined {
  if (options.declaring<GlobalOption>("untrusted")?.flag("untrusted")) return "-untrusted";
  return options.declaring<HostLogOption>("no-exec")?.flag("no-exec") ? "-no-exec" : undefined;
}

/** Called before a command is: nothing of a configuration was read yet. @returns why it cannot be called so */
export function limitPrograms(
  { name }: Command,
  options: Options<GlobalOption>,
  engine: Engine,
): Diagnostic | undefined {
  const { startsPrograms } = engine.capabilities;
  const flag = getNoExecFlag(options);
  const [logsIn, isRefused] = [options.declaring<HostLogOption>("no-exec") !== undefined, flag !== undefined];
  if (isRefused && startsPrograms)
    return errorDiagnostic(
      "conflicting-options",
      "Conflicting options",
      `The ${flag} option cannot be used with the engine ${engine.name}, which is an external program that starts providers and any commands in the configuration. Use -engine=embedded instead.`,
    );
  if (isRefused || (!logsIn && !startsPrograms && !localHostCommands.includes(name)))
    disableProgramExecution();
  return undefined;
}
