/**
 * @module The script for a host's shell: the user's text with its environment, directory and user.
 *
 * Neither the text nor a variable's value is ever an argument of a process, where others could see it.
 */

import { quote, raw, requireTrustedCwd, runAsUser } from "../../framework/index.ts";
import { secretPlaceholder } from "./secrets.ts";

/** Environment variables. One with a null value is left out. */
export type Variables = Readonly<Record<string, string | null>>;

/** The settings that determine where, and as which user, a script runs. */
export interface ExecutionSettings {
  readonly environment?: Variables | null;
  readonly secret_environment?: Variables | null;
  readonly cwd?: string | null;
  readonly user?: string | null;
}

/** The settings that contain the text of a command. */
export interface CommandSource {
  readonly run?: string | null;
  readonly script?: string | null;
  /** Null if the setting is unset. The host's shell then runs `script` itself, and leaves standard input to it. */
  readonly interpreter?: readonly string[] | null;
}

/** Returns the shell text that runs a command. */
export function commandText({ run, script, interpreter }: CommandSource): string {
  if (typeof run === "string") return run;
  const text = script ?? "";
  return interpreter?.length ? `printf '%s\\n' ${quote(text)} | ${interpreter.map(quote).join(" ")}` : text;
}

/** Ends the script before the user's text has run. The cause line lets the error distinguish that from a failed command. */
const exitNotStarted = "{ printf '\\036cause=not-started\\n' >&2; exit 126; }";

/** `text` in the environment, the directory and as the user that the settings say. */
export function buildInvocation(settings: ExecutionSettings, text: string): string {
  // The check comes first, because the environment may replace PATH.
  const lines =
    typeof settings.cwd === "string" ? [requireTrustedCwd(settings.cwd, undefined, exitNotStarted)] : [];
  lines.push(...buildExports(settings.environment), ...buildExports(settings.secret_environment));
  lines.push(
    typeof settings.cwd === "string" ? `cd -- ${quote(settings.cwd)} || ${exitNotStarted}` : "cd || cd /",
  );
  lines.push(text);
  const script = lines.join("\n");
  return typeof settings.user === "string" ? wrapForUser(settings.user, script) : script;
}

/** The same, as a log may show it. */
export function buildMaskedInvocation(settings: ExecutionSettings, text: string): string {
  const { secret_environment: secrets } = settings;
  const masked = secrets
    ? Object.fromEntries(
        Object.entries(secrets).map(([name, value]) => [name, value === null ? null : secretPlaceholder]),
      )
    : null;
  return buildInvocation({ ...settings, secret_environment: masked }, text);
}

const buildExports = (variables: Variables | null | undefined): readonly string[] =>
  Object.entries(variables ?? {}).flatMap(([name, value]) =>
    value === null ? [] : `export ${name}=${quote(value)}`,
  );

const readAndRun = `conn3x_text=$(cat); exec <&3 3<&-; eval "unset conn3x_text
$conn3x_text
"`;

/**
 * The other user's shell reads the script by a pipe from a builtin; descriptor 3 carries the input past it.
 * (`runuser` and `su` differ in what they set, so all of it is set here; `~name` is the shell's own.)
 */
function wrapForUser(user: string, script: string): string {
  return `conn3x_text=${quote(script)}
if [ "$(id -un)" = ${user} ]; then eval "$conn3x_text"
else
  if [ "$(id -u)" != 0 ]; then echo "only root can run a command as ${user}: set become = true in the ssh block" >&2; ${exitNotStarted}; fi
  if ! id -- ${user} >/dev/null 2>&1; then echo "the user ${user} does not exist" >&2; ${exitNotStarted}; fi
  HOME=~${user} USER=${user} LOGNAME=${user}
  export HOME USER LOGNAME
  exec 3<&0
  ${runAsUser({ user, command: readAndRun, input: raw('printf %s "$conn3x_text"') }).text}
fi`;
}
