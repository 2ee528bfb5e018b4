/**
 * @module Builds the command lines for a host's login shell and for the `/bin/sh` that it starts.
 * All lines behave the same in dash, bash (including as `sh`) and busybox ash. Each request is a single complete
 * command even if its script has many lines, so the shell reads the whole request before it runs any part.
 */

import { quote } from "../../shell/script.ts";
import { slowCommandFunction } from "../../shell/slow-command-signal.ts";
import type { SshLoginSettings } from "../login/login.ts";
import { markVariable } from "./command-marker.ts";
import { exportTrustedAccounts } from "./export-trusted-accounts.ts";
import { type RequestPipelinePosition, skipAfterFailure } from "./request-pipeline.ts";
import { slowLabel } from "./result-collector.ts";
import { shellOptions, unsetInterferingVariables } from "./shell-environment.ts";

/**
 * System directories that are often missing from a non-root user's PATH. They are added at the end, so that they do not
 * shadow other programs.
 */
const sbin = "/usr/local/sbin:/usr/sbin:/sbin";

/** Selects the environment (locale, umask and working directory) in which a remote shell runs scripts. */
export type ShellEnvironmentSetup =
  /**
   * The environment for built-in scripts: the C locale, a fixed umask, and `/` as the working directory so that no
   * mount is kept busy.
   */
  | "facts"
  /** The host's normal environment, for user-supplied commands. */
  | "host";

/**
 * Returns the first command to run on a new SSH channel. It prints `nonce` and starts a `sh` that reads from standard
 * input. The command avoids quotes, backslashes and newlines, so that it works in every login shell.
 * For built-in scripts, sudo runs in the C locale so that its errors can be recognised. This is not done for
 * user-supplied commands, because they would inherit the locale.
 * @param dialogue whether privilege escalation happens later, in an interactive exchange (see `become-prompt.ts`)
 */
export function bootstrapLine(
  nonce: string,
  login: SshLoginSettings,
  environment: ShellEnvironmentSetup,
  dialogue = false,
): string {
  const localePrefix = environment === "facts" ? "env LC_ALL=C " : "";
  // Containers are entered as root and rarely have sudo. Their first shell is always `sh`, so it can run a test.
  const skipsBecome = login.execCommand !== undefined && login.become && login.becomeUser === "root";
  const shortcut = skipsBecome ? "case $(id -u) in 0) exec /bin/sh; esac; " : "";
  return `echo ${nonce}; ${shortcut}exec ${dialogue ? "/bin/sh" : `${becomePrefix(login, localePrefix)}/bin/sh`}`;
}

function becomePrefix({ become, becomeUser, becomeMethod }: SshLoginSettings, localePrefix: string): string {
  if (!become) return "";
  return becomeMethod === "doas"
    ? `${localePrefix}doas -n -u ${becomeUser} `
    : `${localePrefix}sudo -n -H -u ${becomeUser} `;
}

/** Checks whether a user name is safe to use in {@link bootstrapLine} without quoting. */
export function isPlainUser(name: string): boolean {
  return /^[A-Za-z0-9_][A-Za-z0-9_.@-]*$/.test(name);
}

/**
 * Returns the first line to send to a new shell. It sets up the environment and then prints a start-up marker on stdout
 * and stderr.
 */
export function prologue(token: string, environment: ShellEnvironmentSetup, login: SshLoginSettings): string {
  const path = `PATH=\${PATH:-/usr/local/bin:/usr/bin:/bin}:${sbin}; export PATH`;
  const slow = `${slowCommandFunction}() { echo ${token}${slowLabel}; }`;
  const facts = `${unsetInterferingVariables}; LC_ALL=C; export LC_ALL; umask 022; cd /; ${slow}`;
  const settings = environment === "facts" ? `${path}; ${facts}` : path;
  // With SYSTEMD_OFFLINE, systemctl edits unit links itself and ignores all other commands (systemd's ENVIRONMENT.md).
  const image = login.isImage ? "export c3x_image=1 SYSTEMD_OFFLINE=1" : "c3x_image=";
  // A user's command needs the accounts too, because its wrapper checks paths such as the working directory.
  return `${shellOptions}; ${settings}; ${image}; ${exportTrustedAccounts(login)}; echo ${token}-s; echo ${token}-s >&2\n`;
}

/** The source of a script's standard input. */
export type StdinSource =
  /** The input is empty. */
  | "nothing"
  /** The script reads the data that is sent over the SSH channel after the script has started. */
  | "channel";

/**
 * Returns the shell input for one request. It prints a start marker (`-bN`), runs `body`, and prints end markers on
 * stdout (`-eN-STATUS`) and stderr (`-eN`). If the start marker cannot be written, Conn3x has disconnected, so the
 * shell exits without running `body`.
 */
export function requestLine(
  token: string,
  id: number,
  body: string,
  after: "" | "; exit" = "",
  link?: RequestPipelinePosition,
): string {
  const run = skipAfterFailure(`${body}; conn3x_r=$?`, link);
  return `echo ${token}-b${id} || exit; ${run}; echo ${token}-e${id}-$conn3x_r || exit; echo ${token}-e${id} >&2${after}\n`;
}

/**
 * Returns the shell input that runs a built-in script on a terminal. A terminal merges stdout and stderr, so stderr is
 * buffered (dropping NUL bytes) and printed after the marker that ends stdout.
 */
export function terminalRequestLine(
  token: string,
  id: number,
  script: string,
  link?: RequestPipelinePosition,
): string {
  const body = `${inSubshell(script, "nothing")} 2>&1 >&4 4>&-; conn3x_r=$?; echo .; exit $conn3x_r`;
  const held = skipAfterFailure(`{ conn3x_e=$( ${body} ); conn3x_r=$?; } 4>&1`, link);
  return `echo ${token}-b${id} || exit; ${held}; echo ${token}-e${id}-$conn3x_r || exit; printf %s "\${conn3x_e%.}"; echo ${token}-e${id}\n`;
}

/** Limits a command's input to a number of bytes, because end of file cannot be signalled on a raw terminal. */
export function withInputLength(bytes: number, body: string): string {
  return `head -c ${bytes} | { ${body}; }`;
}

/**
 * Wraps a script in `eval`. The leading space prevents a script that starts with `-` from being parsed as an option.
 */
export const toEvalCommand = (script: string): string => `eval ${quote(` ${script}\n`)}`;

/**
 * Returns a command that runs a built-in script in a subshell, which isolates `exit`, `cd`, variables and syntax
 * errors.
 */
export function inSubshell(script: string, input: StdinSource): string {
  return `( ${toEvalCommand(script)} )${input === "nothing" ? " </dev/null" : ""}`;
}

/**
 * Returns a command that runs a user's script in a separate shell process, so that `$$` refers to that shell. The
 * script is piped from a shell builtin, so it never appears in the process list. Its input is passed on file descriptor
 * 3.
 * @param mark a tag for finding the process after a lost connection. It is set on a parent shell, so it survives an
 *   `exec` in the script.
 */
export function inOwnShell(script: string, input: StdinSource, mark?: string): string {
  const run = `/bin/sh -c ${quote(readAndEval)}`;
  return pipeScript(script, input, mark === undefined ? run : markedShell(mark, "", `${run}; exit $?`));
}

/**
 * Like {@link inOwnShell}, but kills the command's process group after `seconds`, which results in exit status 137.
 *
 * A supervisor shell starts a detached watchdog in a separate session. It then runs the script in the foreground,
 * because background jobs ignore SIGINT. The supervisor traps signals so that it can cancel the watchdog even if the
 * script runs `kill 0`.
 */
export function withTimeLimit(script: string, input: StdinSource, seconds: number, mark?: string): string {
  const inner = supervise(`/bin/sh -c ${quote(readAndEval)}`, seconds);
  const shell =
    mark === undefined ? `$conn3x_s /bin/sh -c ${quote(inner)}` : markedShell(mark, "$conn3x_s", inner);
  return `${findSetsid}; ${pipeScript(script, input, shell)}`;
}

/** Returns the code of the supervisor shell for {@link withTimeLimit}. */
function supervise(command: string, seconds: number): string {
  const watcher = `$conn3x_s /bin/sh -c "sleep ${seconds}; kill -9 -$$" </dev/null >/dev/null 2>&1 3<&- & conn3x_w=$!`;
  const run = `trap : HUP INT QUIT TERM; ${command}; conn3x_r=$?`;
  return `${findSetsid}; ${watcher}; ${run}; ${endWatcher}; exit $conn3x_r`;
}

/**
 * Returns a command that runs a built-in script in a tagged shell, with a time limit unless `seconds` is 0. It starts
 * fewer processes than {@link inOwnShell}, but the script has no input and its subshells carry the tag as well.
 */
export function inMarkedShell(script: string, seconds: number, mark: string): string {
  const text = seconds > 0 ? supervise(`(\n${script}\n) </dev/null`, seconds) : `{\n${script}\n} </dev/null`;
  const pipe = `printf %s ${quote(`unset ${markVariable}; ${text}\n`)} | ${markVariable}=${mark}`;
  return seconds > 0 ? `${findSetsid}; ${pipe} $conn3x_s /bin/sh` : `${pipe} /bin/sh`;
}

/**
 * Returns a command that starts a shell tagged with `CONN3X_OPERATION`, so that it can be found in `/proc` later. Child
 * processes do not inherit the variable.
 */
const markedShell = (mark: string, prefix: string, text: string): string =>
  `${markVariable}=${mark} ${prefix} /bin/sh -c ${quote(`unset ${markVariable}; ${text}`)}`;

function pipeScript(script: string, input: StdinSource, shell: string): string {
  return `{ printf %s ${quote(script)} | ${shell}; } 3<${input === "nothing" ? "/dev/null" : "&0"}`;
}

/**
 * Shell code that reads a user's script from stdin, restores the script's own input from file descriptor 3, and runs
 * the script. The temporary variable is unset first.
 */
const readAndEval = `conn3x_x=$(cat); exec <&3 3<&-; eval "unset conn3x_x
$conn3x_x
"`;

/**
 * Shell code that finds a way to start a process in a new session. It uses `setsid` if available, and falls back to
 * Perl, for example on macOS.
 */
const findSetsid =
  "conn3x_s=setsid; command -v setsid >/dev/null 2>&1 || conn3x_s='perl -MPOSIX -ePOSIX::setsid();exec(@ARGV)'";

/**
 * The shell code that cancels the timeout watchdog. It races with the watchdog's `setsid` call, so it tries to kill the
 * process group, then the process, then the group again.
 */
const endWatcher =
  "for conn3x_p in -$conn3x_w $conn3x_w -$conn3x_w; do kill -9 $conn3x_p 2>/dev/null && [ $conn3x_p = -$conn3x_w ] && break; done";
