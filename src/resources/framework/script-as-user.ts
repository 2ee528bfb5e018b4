/** @module Wraps a script from the configuration so that it runs as the user that a setting names. */
import { quote, raw } from "../../host/shell/script.ts";
import { runAsUser } from "../../host/shell/users/run-as-user.ts";

/**
 * Shell code that aborts before the user's command starts. It prints a marker to stderr, so that Conn3x can distinguish
 * a setup failure from a failure of the command itself.
 */
export const exitNotStarted = "{ printf '\\036cause=not-started\\n' >&2; exit 126; }";

const readAndRun = `conn3x_text=$(cat); exec <&3 3<&-; eval "unset conn3x_text
$conn3x_text
"`;

/**
 * Wraps a script so that it runs as the given user.
 *
 * The user's shell receives the script through a pipe from a shell builtin, and file descriptor 3 carries the original
 * standard input.
 * HOME, USER and LOGNAME are set explicitly, because `runuser` and `su` set different variables. The shell expands
 * `~name` itself.
 */
export function wrapForUser(user: string, script: string): string {
  return `conn3x_text=${quote(script)}
if [ "$(id -un)" = ${user} ]; then eval "$conn3x_text"
else
  if [ "$(id -u)" != 0 ]; then echo "only root can run a command as ${user}: set become = true in the ssh settings" >&2; ${exitNotStarted}; fi
  if ! id -- ${user} >/dev/null 2>&1; then echo "the user ${user} does not exist" >&2; ${exitNotStarted}; fi
  HOME=~${user} USER=${user} LOGNAME=${user}
  export HOME USER LOGNAME
  exec 3<&0
  ${runAsUser({ user, command: readAndRun, input: raw('printf %s "$conn3x_text"') }).text}
fi`;
}

/** Validates the name of the user for {@link wrapForUser}, which inserts it into a script without quotes. */
export const checkCommandUser = (name: string, show: (text: string) => string): string | undefined =>
  /^[A-Za-z_][A-Za-z0-9_.-]*\$?$/.test(name)
    ? undefined
    : `must be a valid user name${show(`, not "${name}"`)}`;
