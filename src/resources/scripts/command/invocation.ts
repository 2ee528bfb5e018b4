/**
 * @module Builds the shell script that runs a user's command with the configured environment, working directory and
 * user.
 *
 * The command and the values of variables are never passed as process arguments, which other users could read.
 */

import { posix } from "node:path";
import {
  exitNotStarted,
  isInWorldWritableDirectory,
  pathRuleFunctions,
  quote,
  raw,
  script,
  wrapForUser,
} from "../../framework/index.ts";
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
  readonly argv?: readonly string[] | null;
  readonly expand_argv?: boolean | null;
  readonly script?: string | null;
  /**
   * The program that runs `script`, with its arguments. If null, the host's shell runs `script` directly, so the script
   * can read standard input.
   */
  readonly interpreter?: readonly string[] | null;
}

/** Returns the shell code for `run`, for `argv`, or for `script` with its interpreter. */
export function commandText({ run, argv, expand_argv, script, interpreter }: CommandCodeSettings): string {
  if (typeof run === "string") return run;
  // With `exec`, the first word is always a program, and never a built-in command, a keyword or an assignment.
  if (argv) return `exec ${argv.map(expand_argv ? quoteWithExpansion : quote).join(" ")}`;
  const text = script ?? "";
  return interpreter?.length ? `printf '%s\\n' ${quote(text)} | ${interpreter.map(quote).join(" ")}` : text;
}

/** Quotes a word, except for the parts that Python's `expanduser` and `expandvars` replace. */
function quoteWithExpansion(word: string): string {
  const [home = ""] = /^~(?:[A-Za-z_][\w.-]*)?(?:\/|$)/.exec(word) ?? [];
  const pieces = word
    .slice(home.length)
    .split(/(\$\w+|\$\{\w+\})/)
    .map((piece, at) =>
      // Unlike a parameter expansion, printenv ignores the shell's own variables.
      at % 2 === 1
        ? `"$(command -p printenv ${piece.replace(/\W/g, "")} || printf %s ${quote(piece)})"`
        : piece && quote(piece),
    );
  return home + pieces.join("") || "''";
}

/** Returns a script that runs the shell code `text` with the configured environment, working directory and user. */
export const buildInvocation = (settings: CommandUserAndEnvSettings, text: string): string =>
  checkTemporaryCwd(settings) + buildUncheckedInvocation(settings, text);

/**
 * Returns shell code that exits if another user may have created a working directory such as `/tmp/build` in advance. The
 * core checks `cwd` only before a change, but conditions and read scripts run earlier.
 */
function checkTemporaryCwd({ cwd, user }: CommandUserAndEnvSettings): string {
  const path = posix.resolve("/", cwd ?? "");
  if (!isInWorldWritableDirectory(path)) return "";
  // A missing directory would pass the check, so cd reports it first.
  return script`( cd -- ${path} || exit
${pathRuleFunctions}
c3x_trust ${user ?? "0"}
c3x_require_safe "" ${path} ) || ${raw(exitNotStarted)}
`.text;
}

function buildUncheckedInvocation(settings: CommandUserAndEnvSettings, text: string): string {
  const lines = [...buildExports(settings.environment), ...buildExports(settings.secret_environment)];
  lines.push(
    typeof settings.cwd === "string"
      ? `cd -- ${quote(settings.cwd)} || ${exitNotStarted}`
      : "cd 2>/dev/null || cd /",
  );
  lines.push(text);
  const body = lines.join("\n");
  return typeof settings.user === "string" ? wrapForUser(settings.user, body) : body;
}

/** Returns the script of {@link buildInvocation} with the values of `secret_environment` masked, for use in logs. */
export function buildMaskedInvocation(settings: CommandUserAndEnvSettings, text: string): string {
  const { secret_environment: secrets } = settings;
  const masked = secrets
    ? Object.fromEntries(
        Object.entries(secrets).map(([name, value]) => [name, value === null ? null : secretPlaceholder]),
      )
    : null;
  return buildUncheckedInvocation({ ...settings, secret_environment: masked }, text);
}

const buildExports = (variables: CommandEnvironmentVariables | null | undefined): readonly string[] =>
  Object.entries(variables ?? {}).flatMap(([name, value]) =>
    value === null ? [] : `export ${name}=${quote(value)}`,
  );
