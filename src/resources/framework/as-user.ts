/**
 * @module How root runs something as another user on a host: by runuser(1), or by su(1) where that is missing.
 */
import { raw, type Script, script } from "../../host/shell/script.ts";

export interface AsUser {
  /** A name, or shell text for one word. */
  readonly user: string | Script;
  /** Text for `/bin/sh`. It is an argument, which every user of the host can see. */
  readonly command: string;
  /** A builtin that prints the command's standard input: this is how scripts and secrets reach it. */
  readonly input: Script;
  /**
   * Whether it always gets a session of its own. Otherwise it stays in our process group, which a time limit kills, unless we
   * have a controlling terminal (sudo's `requiretty`): by that the user could type into root's shell (TIOCSTI, ioctl_tty(2)).
   */
  readonly ownSession?: boolean;
  /** Words before the program, such as a call of timeout(1). */
  readonly prefix?: Script;
}

/** Else the user could read from it what is sent to root's shell. */
const terminalWriteOnly = raw(
  'for c3x_fd in 1 2 3; do [ ! -t $c3x_fd ] || eval "exec $c3x_fd>>/dev/fd/$c3x_fd"; done',
);

/**
 * Shell text with the status of the command, which inherits no descriptor above 3. It sets the positional parameters, so `user`
 * and `input` must not refer to them.
 */
export function asUser({ user, command, input, ownSession, prefix = raw("") }: AsUser): Script {
  const likeSu = script`-s /bin/sh -c ${command} ${user}`;
  const inOurSession = script`{ true </dev/tty; } 2>/dev/null || set -- runuser -u ${user} -- /bin/sh -c ${command}`;
  return script`if command -v runuser >/dev/null 2>&1; then set -- runuser ${likeSu}
${ownSession ? raw("") : inOurSession}
else set -- su ${likeSu}; fi
${terminalWriteOnly}
${input} | ${prefix} "$@" 4<&- 5<&- 6<&- 7<&- 8<&- 9<&-`;
}
