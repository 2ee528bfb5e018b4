/** @module Loads the plug-ins of the working directory before a command reads the configuration. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { internalErrorDiagnostic } from "../../diagnostics/internal-error.ts";
import { lockFile } from "../../platform/files/dependency-lock.ts";
import { loadPlugins } from "../../plugins/load-plugins.ts";
import { pinPrograms } from "../../plugins/program/pin-checksums.ts";
import { readSettings, settingsFile } from "../../plugins/settings-file.ts";
import type { CommandContext } from "../command.ts";
import type { BooleanOptionSpec, SingleValueOptionSpec } from "../command-line/option.ts";
import { getNoExecFlag } from "../local-process-policy.ts";
import type { Terminal } from "../terminal/terminal.ts";

/**
 * Loads the plug-ins and returns any errors. During `conn3x init` (the only command with an `-upgrade` option), the
 * plug-in executables are first pinned in the lock file.
 */
export async function preparePlugins({ terminal, options }: CommandContext): Promise<readonly Diagnostic[]> {
  const flag = getNoExecFlag(options);
  const refused = flag && `${flag} is set`;
  const upgrade = options.declaring<BooleanOptionSpec<"upgrade">>("upgrade")?.flag("upgrade");
  const isReadOnly =
    options.declaring<SingleValueOptionSpec<"lockfile">>("lockfile")?.value("lockfile") !== undefined;
  const problem =
    upgrade === undefined
      ? undefined
      : await pinAndReport(terminal, upgrade && !isReadOnly, isReadOnly, refused).catch(
          internalErrorDiagnostic,
        );
  if (problem !== undefined) return [problem];
  return (await loadPlugins(".", process.env, refused)).problems;
}

async function pinAndReport(
  terminal: Terminal,
  upgrade: boolean,
  isReadOnly: boolean,
  refused: string | undefined,
): Promise<Diagnostic | undefined> {
  const settings = readSettings(".");
  if (!("programs" in settings)) return settings;
  const pins = await pinPrograms(
    Object.keys(settings.programs),
    { directory: ".", environment: process.env, refused },
    upgrade,
    isReadOnly,
  );
  for (const [name, { version, environment = [] }] of Object.entries(pins)) {
    terminal.out(`${name} ${version} is pinned in ${lockFile}.\n`);
    const allowed = settings.programs[name]!.environment ?? [];
    for (const variable of new Set([...environment, ...allowed]))
      if (variable !== "PATH") terminal.out(`  ${describeVariableAccess(variable, environment, allowed)}\n`);
  }
  return undefined;
}

function describeVariableAccess(
  variable: string,
  declared: readonly string[],
  allowed: readonly string[],
): string {
  if (!declared.includes(variable))
    return `${variable} is not passed to the plug-in, because the plug-in does not declare it.`;
  return allowed.includes(variable)
    ? `The plug-in receives the environment variable ${variable}.`
    : `The plug-in declares ${variable} but does not receive it. To pass the variable, add its name to the plug-in's "environment" in ${settingsFile}.`;
}
