/**
 * @module Whether plug-ins may run. They are code with the rights of whoever calls the command, also for `validate`. A checkout of
 * somebody else's must not bring any along unseen, so the environment has to allow them.
 */
import { type Diagnostic, errorDiagnostic } from "../diagnostics/diagnostic.ts";
import { quoted } from "../diagnostics/quoted.ts";

export type Environment = Readonly<Record<string, string | undefined>>;

/** The run that wants plug-ins. */
export interface PluginContext {
  /** The configuration's directory: it has `conn3x.json` and the lock file. */
  readonly directory: string;
  /** The environment that Conn3x was started with. */
  readonly environment: Environment;
  /** Why no code may be run at all, whatever the environment says: `-no-exec was given`. */
  readonly refused?: string | undefined;
}

/** @returns undefined if they may run */
export function refusalOf(
  names: readonly string[],
  { environment, refused }: PluginContext,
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
