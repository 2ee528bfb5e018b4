/**
 * @module Builds the shell script that runs a user's command with the configured environment, working directory and
 * user.
 *
 * The command and the values of variables are never passed as process arguments, which other users could read.
 */

import { exitNotStarted, quote, requireTrustedCwd, wrapForUser } from "../../framework/index.ts";
import { secretPlaceholder } from "./secrets.ts";

/** Environment variables by name. Variables with a null value are not exported. */
export type CommandEnvironmentVariables = Readonly<Record<string, string | null>>;

/** The settings that determine where, and as which user, a script runs. */
export interface CommandUserAndEnvSettings {
  readonly environment?: CommandEnvironmentVariables | null;
  readonly secret_environment?: CommandEnvironmentVariables | null;
  readonly cwd?: string | null;
  readonly user?: string | null;
}

/** The settings that specify the code that a command runs. */
export interface CommandCodeSettings {
  readonly run?: string | null;
  readonly script?: string | null;
  /**
   * The program that runs `script`, with its arguments. If null, the host's shell runs `script` directly, so the script
   * can read standard input.
   */
  readonly interpreter?: readonly string[] | null;
}

/** Returns the shell code for `run`, or for `script` with its interpreter. */
export function commandText({ run, script, interpreter }: CommandCodeSettings): string {
  if (typeof run === "string") return run;
  const text = script ?? "";
  return interpreter?.length ? `printf '%s\\n' ${quote(text)} | ${interpreter.map(quote).join(" ")}` : text;
}

/** Returns a script that runs the shell code `text` with the configured environment, working directory and user. */
export function buildInvocation(settings: CommandUserAndEnvSettings, text: string): string {
  // The working directory is checked before the variables are exported, because they may override PATH.
  const lines =
    typeof settings.cwd === "string" ? [requireTrustedCwd(settings.cwd, undefined, exitNotStarted)] : [];
  lines.push(...buildExports(settings.environment), ...buildExports(settings.secret_environment));
  lines.push(
    typeof settings.cwd === "string"
      ? `cd -- ${quote(settings.cwd)} || ${exitNotStarted}`
      : "cd 2>/dev/null || cd /",
  );
  lines.push(text);
  const script = lines.join("\n");
  return typeof settings.user === "string" ? wrapForUser(settings.user, script) : script;
}

/** Returns the script of {@link buildInvocation} with the values of `secret_environment` masked, for use in logs. */
export function buildMaskedInvocation(settings: CommandUserAndEnvSettings, text: string): string {
  const { secret_environment: secrets } = settings;
  const masked = secrets
    ? Object.fromEntries(
        Object.entries(secrets).map(([name, value]) => [name, value === null ? null : secretPlaceholder]),
      )
    : null;
  return buildInvocation({ ...settings, secret_environment: masked }, text);
}

const buildExports = (variables: CommandEnvironmentVariables | null | undefined): readonly string[] =>
  Object.entries(variables ?? {}).flatMap(([name, value]) =>
    value === null ? [] : `export ${name}=${quote(value)}`,
  );
