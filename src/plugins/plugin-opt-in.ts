/**
 * @module Decides whether plug-ins may run. Plug-ins execute with the user's privileges, even during `validate`. The
 * user must opt in through an environment variable, so that an untrusted checkout cannot run code unnoticed.
 */
import { type Diagnostic, errorDiagnostic } from "../diagnostics/diagnostic.ts";
import { quoted } from "../diagnostics/quote-names.ts";

export type EnvironmentVariables = Readonly<Record<string, string | undefined>>;

/** The settings that determine where plug-ins are found and whether they may run. */
export interface PluginLoadContext {
  /** The configuration directory, which contains `conn3x.json` and the lock file. */
  readonly directory: string;
  /** The environment that Conn3x was started with. */
  readonly environment: EnvironmentVariables;
  /** The reason why plug-ins must not run even if the environment allows them, such as `-no-exec is set`. */
  readonly refused?: string | undefined;
}

/** Returns an error diagnostic if the named plug-ins are not allowed to run, and undefined otherwise. */
export function checkPluginsAllowed(
  names: readonly string[],
  { environment, refused }: PluginLoadContext,
): Diagnostic | undefined {
  if (names.length === 0 || (refused === undefined && environment.CONN3X_PLUGINS === "allow"))
    return undefined;
  const advice =
    refused === undefined
      ? "If you trust this code, set the environment variable CONN3X_PLUGINS=allow."
      : `This is not allowed because ${refused}.`;
  return errorDiagnostic(
    "plugins-not-allowed",
    "Plug-ins are not allowed",
    `The configuration uses ${names.map(quoted).join(", ")}, which would run code on this machine with your privileges. ${advice}`,
  );
}
