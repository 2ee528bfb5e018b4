/**
 * @module Runs package manager commands, and retries them while another process holds the lock. The shell captures
 * their output, so that a lost connection cannot interrupt a command by closing its output stream.
 */
import { raw, type Script, script } from "../../../framework/index.ts";
import type { LockWaitOptions, SuccessAndLockPatterns } from "./package-manager.ts";
import relayLibrary from "./relay.sh";

/** A script that exits with an error unless it runs as root. */
export const requireRootScript: Script = raw(
  `if [ "$(id -u)" != 0 ]; then echo 'managing packages requires root. Set become in the ssh settings.' >&2; exit 1; fi`,
);

/** Returns the script of {@link tryWithLock} for an apply, in which the commands also print their output as progress. */
export const tryWithProgress = (options: LockWaitOptions, patterns: SuccessAndLockPatterns): Script =>
  script`${raw(relayLibrary)}
${tryWithLock(options, patterns, raw("c3x_relay "))}`;

/**
 * Returns a script that defines `c3x_try COMMAND…`. That function retries the command while the lock is held, and
 * stores its output in `$c3x_out`. The time limit starts when a command first finds the lock held.
 *
 * @param wrapper the words that precede each command
 */
export const tryWithLock = (
  { lockTimeout }: LockWaitOptions,
  { locked, succeeded = raw("'0 '*"), errorFilter }: SuccessAndLockPatterns,
  wrapper: Script = raw(""),
): Script => script`c3x_deadline=
c3x_print_output() {
  ${errorFilter === undefined ? raw("") : script`printf '%s\n' "$1" | ${errorFilter} >&2 ||`}
    printf '%s\n' "$1" >&2
}
c3x_try() {
  while :; do
    c3x_out=$(${wrapper}"$@" </dev/null 2>&1)
    c3x_status=$?
    case "$c3x_status $c3x_out" in
      ${succeeded}) return 0 ;;
      ${locked})
        c3x_now=$(date +%s)
        if [ "$c3x_now" -lt "\${c3x_deadline:=$((c3x_now + ${lockTimeout}))}" ]; then sleep 1; continue; fi
        # An error shows only the last lines, and dnf prints the whole transaction before it takes the lock.
        c3x_out=$(printf '%s\n' "$c3x_out" | tail -n 10)
        echo 'another process holds the package manager lock' >&2 ;;
    esac
    c3x_print_output "$c3x_out"
    return "$c3x_status"
  done
}`;
