/**
 * @module Builds the shell scripts for a risky change that the host rolls back automatically unless it is confirmed in
 * time, like `commit confirmed` on a router.
 *
 * Only one such change can be in progress on a host, and its directory acts as the lock. The directory contains the
 * rollback script and a token named `pending-ID`. The first process to remove the token decides the outcome. A new SSH
 * connection confirms the change, while the original connection, the timer or the next run rolls it back.
 */
import connectionLookup from "./connection.sh";
import { raw, type Script, script } from "./script.ts";

/** The directory on the host in which a change by root can store the backups that its rollback needs. */
export const rollbackDirectory = "/run/conn3x-trial";

/** The start of the directory name of a change by another user, who cannot write to `/run`. */
export const userRollbackPrefix = "/tmp/conn3x-trial-";

/** Identifies a change that the host rolls back unless it is confirmed in time. */
export interface PendingChange {
  /** A unique identifier of the change, in hexadecimal digits. */
  readonly id: string;
  /** The directory of the change, which must not exist yet. Only root can use {@link rollbackDirectory}. */
  readonly directory: string;
  /** The number of whole seconds between the end of the change and the automatic rollback. */
  readonly seconds: number;
}

/** A change that the host rolls back with `undo` unless it is confirmed in time. */
export interface UnconfirmedChange extends PendingChange {
  readonly change: Script;
  readonly undo: Script;
  /** Whether further requests continue the change. It then ends with {@link finishChange}. Defaults to false. */
  readonly isOpen?: boolean;
  /** A shell condition under which the countdown starts again. */
  readonly isBusy?: Script;
  /** Runs when the timer ends, whatever the outcome. */
  readonly cleanup?: Script;
}

const tokenPath = ({ directory, id }: PendingChange): string => `${directory}/pending-${id}`;

/** Returns a shell condition that succeeds until a change is confirmed or its rollback begins. */
export const isPending = (change: PendingChange): Script => script`[ -d ${tokenPath(change)} ]`;

/**
 * Defines the shell function `c3x_undo TOKEN`, which rolls back the change unless it was already confirmed or rolled
 * back. The rollback keeps running if the SSH connection drops.
 */
const undoFunction = script`c3x_undo() (
  trap '' HUP PIPE
  rmdir "$1" 2>/dev/null || exit 0
  sh "\${1%/*}/undo" >&2
  c3x_status=$?
  rm -rf "\${1%/*}"
  exit $c3x_status
)`;

/**
 * Returns the number of seconds after which a running change is considered hung and the rollback countdown starts
 * anyway. An open change can include uploads, so it may take longer.
 */
const getMaxChangeSeconds = ({ isOpen }: UnconfirmedChange): number => (isOpen ? 900 : 120);

/**
 * Returns the rollback timer script. The countdown starts when the change finishes or its shell (`$1`) exits, because a
 * change that is still running could overwrite the rollback. Each {@link finishChange} restarts it.
 */
const timer = (change: UnconfirmedChange): Script => script`${undoFunction}
left=${change.seconds} patience=${getMaxChangeSeconds(change)}
while ${isPending(change)} && [ "$left" -gt 0 ] && [ ! -e ${change.directory}/expired ]; do
  if [ -e ${change.directory}/made ] || ${change.isBusy ?? raw("false")}; then
    rm -f ${change.directory}/made
    left=$(cat ${change.directory}/seconds 2>/dev/null || echo ${change.seconds}) patience=0
  fi
  if [ $patience -gt 0 ] && kill -0 "$1"; then patience=$((patience - 1)); else left=$((left - 1)); fi
  sleep 1
done
c3x_undo ${tokenPath(change)}
${change.cleanup ?? []}`;

/** Sets `$connection` to the value of `SSH_CONNECTION`, even under sudo. */
export const findConnection: Script = raw(connectionLookup);

/**
 * Resets the number of connections that `ufw limit` has counted for this session's client, so that a series of login
 * tests is not refused as an attack. It needs root. See `recent` in iptables-extensions(8). Without such a ufw rule, the
 * list may have another purpose, such as port knocking, and is left unchanged.
 */
const resetConnectionCount = script`if [ -w /proc/net/xt_recent/DEFAULT ] && grep -qs '^### tuple ### limit' /etc/ufw/user.rules /etc/ufw/user6.rules; then
  (${findConnection}
  printf '%s\n' "-\${connection%%[ %]*}" >/proc/net/xt_recent/DEFAULT) 2>/dev/null || :
fi`;

/** Returns a script that ends a change, prepares its login test and starts the countdown. It fails after a rollback. */
export const finishChange = ({ directory }: PendingChange): Script => script`${resetConnectionCount}
true >${directory}/made`;

/** Returns a script that restarts the countdown with the `seconds` of `change`, in place of those that it began with. */
export const resetCountdown = (change: PendingChange): Script =>
  script`echo ${change.seconds} >${change.directory}/seconds && true >${change.directory}/made`;

/**
 * Returns a script that starts the rollback timer and makes the change. A failed change is rolled back immediately.
 *
 * With systemd, root's timer runs as a separate unit, because logind may kill a session's remaining processes
 * (`KillUserProcesses` in logind.conf(5)). The rollback gets the session's environment, and may leave a DHCP client running.
 */
export function beginUnconfirmedChange(unconfirmed: UnconfirmedChange): Script {
  const { id, directory, change, undo, isOpen } = unconfirmed;
  return script`${undoFunction}
if [ -d ${directory} ]; then
  echo 'Another unconfirmed change is in progress on this host. Try again in a minute. If no other run is active, remove' ${directory} >&2
  exit 1
fi
trap '' HUP PIPE
mkdir -m 0700 ${directory} || exit
c3x_start_timer() {
  [ -w /run/systemd/system ] && systemd-run --quiet -p KillMode=process --unit ${`conn3x-trial-${id}`} /bin/sh ${directory}/timer $$ 2>/dev/null && return
  $(command -v setsid) sh ${directory}/timer $$ </dev/null >/dev/null 2>&1 &
}
# shellcheck disable=SC2015 # A failure of any of the commands needs the cleanup.
export -p >${directory}/environment &&
  printf '%s\n' ${
    script`command . ${directory}/environment 2>/dev/null
${undo}`.text
  } >${directory}/undo &&
  printf '%s\nexit 0\n' ${timer(unconfirmed).text} >${directory}/timer &&
  mkdir ${tokenPath(unconfirmed)} && c3x_start_timer || { rm -rf ${directory}; exit 1; }
(
${change}
)
c3x_changed=$?
if [ $c3x_changed -eq 0 ]; then ${isOpen ? script`:` : finishChange(unconfirmed)}
elif c3x_undo ${tokenPath(unconfirmed)}; then echo 'The change was rolled back.' >&2; fi
exit $c3x_changed`;
}

/** Returns a script that confirms a change. The script fails if the change has already been rolled back. */
export const confirmChange = (change: PendingChange): Script =>
  script`rmdir ${tokenPath(change)} && rm -rf ${change.directory}`;

/** Returns a script that makes the timer roll back a change now, which is independent of the connection. */
export const expireChange = (change: PendingChange): Script =>
  script`${isPending(change)} && true >${change.directory}/expired`;

/** Returns a script that rolls back a change, unless the timer has already done so. */
export const rollBackChange = (change: PendingChange): Script => script`${undoFunction}
c3x_undo ${tokenPath(change)}`;

/**
 * Returns a script that runs `body` for each change in progress, with its directory in `$c3x_change`. Any user can create
 * a directory in `/tmp`, and a rollback runs a script from it, so it must be private to the current user. An old directory
 * has outlived its timer, for example through a reboot, and its copies are out of date.
 */
const forEachChange = (
  body: Script,
): Script => script`for c3x_change in ${rollbackDirectory} ${userRollbackPrefix}*; do
  [ -d "$c3x_change" ] || continue
  [ "$c3x_change" = ${rollbackDirectory} ] ||
    [ -n "$(find "$c3x_change" -prune -type d -user "$(id -u)" -perm 700 -mmin -30 2>/dev/null)" ] || continue
  ${body}
done`;

/**
 * Silently rolls back an unconfirmed change that a killed run left behind, so that the next refresh does not mistake it
 * for a completed change.
 */
export const rollBackAbandonedChange: Script = script`${undoFunction}
${forEachChange(script`for c3x_token in "$c3x_change"/pending-*; do [ ! -d "$c3x_token" ] || c3x_undo "$c3x_token" 2>/dev/null; done`)}`;

/** A shell condition that succeeds from the start of a change until it is confirmed or completely rolled back. */
export const isChangeUnconfirmed: Script = script`[ -n "$(${forEachChange(script`echo y`)})" ]`;
