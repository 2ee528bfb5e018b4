/**
 * @module Decides whether a command may start local programs. Commands that connect to hosts need them for `ssh` and
 * proxy commands, and `lint` needs them for analyzers, unless `-no-exec` is set. Commands that use an external engine
 * always need them.
 */

import { type Diagnostic, errorDiagnostic } from "../diagnostics/diagnostic.ts";
import type { Engine } from "../engine/index.ts";
import { disableProgramExecution } from "../platform/process/start.ts";
import type { Command } from "./command.ts";
import type { Options } from "./command-line/option.ts";
import type { GlobalOption, HostLogOption } from "./command-line/shared-options.ts";

/** The commands that start local processes because their temporary host runs on the local machine. */
const localHostCommands = ["demo"];

/** Returns the command-line flag that forbids programs and plug-ins, or undefined if no such flag is set. */
export function getNoExecFlag(options: Options<never>): "-untrusted" | "-no-exec" | undefined {
  if (options.declaring<GlobalOption>("untrusted")?.flag("untrusted")) return "-untrusted";
  return options.declaring<HostLogOption>("no-exec")?.flag("no-exec") ? "-no-exec" : undefined;
}

/**
 * Disables the execution of local programs unless the command needs and allows it. Call this function before the
 * configuration is read.
 * @returns an error if `-no-exec` or `-untrusted` is combined with an external engine
 */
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
