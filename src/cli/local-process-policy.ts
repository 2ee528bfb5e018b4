/**
 * @module Decides whether a command may spawn local processes.
 * Commands that connect to hosts may run `ssh` and proxy commands, and `lint` may run analyzers. The `-no-exec` option
 * forbids both. An external engine is itself a process, so it cannot be combined with `-no-exec`.
 */

import { type Diagnostic, errorDiagnostic } from "../diagnostics/diagnostic.ts";
import type { Engine } from "../engine/index.ts";
import { disableProgramExecution } from "../platform/process/start.ts";
import type { CommandDefinition } from "./command.ts";
import type { ParsedOptions } from "./command-line/option.ts";
import type { GlobalOption, HostLogOption } from "./command-line/shared-options.ts";

/** The commands that must be allowed to spawn processes because they simulate a host, run servers or only start `ssh`. */
const programCommands = ["demo", "dev-fleet", "ssh"];

/** Returns the command-line flag that forbids programs and plug-ins, or undefined if no such flag is set. */
export function getNoExecFlag(options: ParsedOptions<never>): "-untrusted" | "-no-exec" | undefined {
  if (options.declaring<GlobalOption>("untrusted")?.flag("untrusted")) return "-untrusted";
  return options.declaring<HostLogOption>("no-exec")?.flag("no-exec") ? "-no-exec" : undefined;
}

/**
 * Disables process spawning if the CLI command does not need it, or if `-no-exec` or `-untrusted` is set. Call this
 * function before the configuration is read.
 * @returns an error if either flag is combined with an external engine (OpenTofu or Terraform)
 */
export function limitPrograms(
  { name }: CommandDefinition,
  options: ParsedOptions<GlobalOption>,
  engine: Engine,
): Diagnostic | undefined {
  const { startsPrograms } = engine.capabilities;
  const flag = getNoExecFlag(options);
  // `init` has the option only to forbid Git, which it starts as a permitted program.
  const logsIn = options.declaring<HostLogOption>("no-exec") !== undefined && name !== "init";
  const isRefused = flag !== undefined;
  // `lint -plan` starts the engine only for a binary plan file, and reports the conflict itself in that case.
  if (isRefused && startsPrograms && name !== "lint")
    return errorDiagnostic(
      "conflicting-options",
      "Conflicting options",
      `The ${flag} option cannot be used with the engine ${engine.name}, which is an external program that starts providers and can run local commands from the configuration. Use -engine=embedded instead.`,
    );
  if (isRefused || (!logsIn && !startsPrograms && !programCommands.includes(name)))
    disableProgramExecution(isRefused);
  return undefined;
}
