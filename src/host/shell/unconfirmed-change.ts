/**
 * @module Builds the shell scripts for a risky change that the host rolls back automatically unless it is confirmed in
 * time, like `commit confirmed` on a router.
 *
 * Only one such change can be in progress on a host, and its directory acts as the lock. The directory contains the
 * rollback script and a token named `pending-ID`. The first process to remove the token decides the outcome. A new SSH
 * connection confirms the change, while the original connection, the timer or the next run rolls it back.
 */
import { type Script, script } from "./script.ts";

const directory = "/run/conn3x-trial";

/** The directory on the host in which a change can store the backups that its rollback needs. */
export const rollbackDirectory = directory;

/** A change that the host rolls back with `undo` unless it is confirmed in time. */
export interface UnconfirmedChange {
  /** A unique identifier of the change, in hexadecimal digits. */
  readonly id: string;
  readonly change: Script;
  readonly undo: Script;
  /** The number of whole seconds between the end of the change and the automatic rollback. */
  readonly seconds: number;
}

const tokenPath = (id: string): string => `${directory}/pending-${id}`;

/**
 * Defines the shell function `c3x_undo TOKEN`, which rolls back the change unless it was already confirmed or rolled
 * back. The rollback keeps running if the SSH connection drops.
 */
const undoFunction = script`c3x_undo() (
  trap '' HUP PIPE
  rmdir "$1" 2>/dev/null || exit 0
  sh ${directory}/undo >&2
  c3x_status=$?
  rm -rf ${directory}
  exit $c3x_status
)`;

/** The number of seconds after which a running change is considered hung and the rollback countdown starts anyway. */
const maxChangeSeconds = 120;

/**
 * Returns the rollback timer script. The countdown starts when the change finishes or its shell (`$1`) exits, because a
 * change that is still running could overwrite the rollback.
 */
const timer = ({ id, seconds }: UnconfirmedChange): Script => script`${undoFunction}
left=${seconds} patience=${maxChangeSeconds}
while [ -d ${tokenPath(id)} ] && [ $left -gt 0 ]; do
  if [ $patience -gt 0 ] && [ ! -e ${directory}/made ] && kill -0 "$1"; then patience=$((patience - 1)); else left=$((left - 1)); fi
  sleep 1
done
c3x_undo ${tokenPath(id)}`;

/**
 * Returns a script that starts the rollback timer and makes the change. A failed change is rolled back immediately.
 *
 * With systemd, the timer runs as a separate unit, because logind may kill a session's remaining processes
 * (`KillUserProcesses` in logind.conf(5)).
 */
export const beginUnconfirmedChange = (unconfirmed: UnconfirmedChange): Script => script`${undoFunction}
if [ -d ${directory} ]; then
  echo 'Another unconfirmed change is in progress on this host. Try again in a minute. If no other run is active, remove' ${directory} >&2
  exit 1
fi
trap '' HUP PIPE
mkdir -m 0700 ${directory} || exit
c3x_start_timer() {
  [ -d /run/systemd/system ] && systemd-run --quiet --unit ${`conn3x-trial-${unconfirmed.id}`} /bin/sh ${directory}/timer $$ 2>/dev/null && return
  $(command -v setsid) sh ${directory}/timer $$ </dev/null >/dev/null 2>&1 &
}
# shellcheck disable=SC2015 # A failure of any of the commands needs the cleanup.
printf '%s\n' ${unconfirmed.undo.text} >${directory}/undo &&
  printf '%s\nexit 0\n' ${timer(unconfirmed).text} >${directory}/timer &&
  mkdir ${tokenPath(unconfirmed.id)} && c3x_start_timer || { rm -rf ${directory}; exit 1; }
(
${unconfirmed.change}
)
c3x_changed=$?
if [ $c3x_changed -eq 0 ]; then : >${directory}/made
elif c3x_undo ${tokenPath(unconfirmed.id)}; then echo 'The change was rolled back.' >&2; fi
exit $c3x_changed`;

/** Returns a script that confirms a change. The script fails if the change has already been rolled back. */
export const confirmChange = (id: string): Script => script`rmdir ${tokenPath(id)} && rm -rf ${directory}`;

/** Returns a script that rolls back a change, unless the timer has already done so. */
export const rollBackChange = (id: string): Script => script`${undoFunction}
c3x_undo ${tokenPath(id)}`;

/**
 * Silently rolls back an unconfirmed change that a killed run left behind, so that the next refresh does not mistake it
 * for a completed change.
 */
export const rollBackAbandonedChange: Script = script`${undoFunction}
for c3x_token in ${directory}/pending-*; do [ ! -d "$c3x_token" ] || c3x_undo "$c3x_token" 2>/dev/null; done`;

/** A shell condition that succeeds from the start of a change until it is confirmed or completely rolled back. */
export const isChangeUnconfirmed: Script = script`[ -d ${directory} ]`;
