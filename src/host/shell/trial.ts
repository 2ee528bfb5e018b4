/**
 * @module The host's side of a change that is undone unless it is confirmed in time, like a router's `commit confirmed`.
 *
 * A host has one trial at a time: its directory is the lock. It holds the undo script and a token, `pending-ID`. Whoever removes
 * the token, which only one can, decides: the second login keeps the change; the first login, the timer or the next run undo it.
 */
import { type Script, script } from "./script.ts";

const directory = "/run/conn3x-trial";

/** A change may keep copies there for its undo. */
export const trialDirectory = directory;

export interface Trial {
  /** Hexadecimal digits, unique to this trial. */
  readonly id: string;
  readonly change: Script;
  readonly undo: Script;
  /** Whole seconds from the end of the change until the host undoes it. */
  readonly seconds: number;
}

const tokenOf = (id: string): string => `${directory}/pending-${id}`;

/** `c3x_undo TOKEN` undoes the change unless somebody has decided already. Losing the connection does not stop it. */
const undoFunction = script`c3x_undo() (
  trap '' HUP PIPE
  rmdir "$1" 2>/dev/null || exit 0
  sh ${directory}/undo >&2
  c3x_status=$?
  rm -rf ${directory}
  exit $c3x_status
)`;

/** Seconds after which a change that still runs counts as hung, and the countdown starts all the same. */
const longestChange = 120;

/** Counts once the change has ended, or the shell that makes it (`$1`) has: an undo beside a running change would be overtaken. */
const timer = ({ id, seconds }: Trial): Script => script`${undoFunction}
left=${seconds} patience=${longestChange}
while [ -d ${tokenOf(id)} ] && [ $left -gt 0 ]; do
  if [ $patience -gt 0 ] && [ ! -e ${directory}/made ] && kill -0 "$1"; then patience=$((patience - 1)); else left=$((left - 1)); fi
  sleep 1
done
c3x_undo ${tokenOf(id)}`;

/**
 * Starts the timer and makes the change; a change that fails is undone at once. Under systemd the timer is a unit of its own,
 * since logind may kill what a session leaves behind (`KillUserProcesses` in logind.conf(5)).
 */
export const beginTrial = (trial: Trial): Script => script`${undoFunction}
if [ -d ${directory} ]; then
  echo 'Another unconfirmed change is in progress on this host. Try again in a minute. If no other run is active, remove' ${directory} >&2
  exit 1
fi
trap '' HUP PIPE
mkdir -m 0700 ${directory} || exit
c3x_start_timer() {
  [ -d /run/systemd/system ] && systemd-run --quiet --unit ${`conn3x-trial-${trial.id}`} /bin/sh ${directory}/timer $$ 2>/dev/null && return
  $(command -v setsid) sh ${directory}/timer $$ </dev/null >/dev/null 2>&1 &
}
# shellcheck disable=SC2015 # A failure of any of the commands needs the cleanup.
printf '%s\n' ${trial.undo.text} >${directory}/undo &&
  printf '%s\nexit 0\n' ${timer(trial).text} >${directory}/timer &&
  mkdir ${tokenOf(trial.id)} && c3x_start_timer || { rm -rf ${directory}; exit 1; }
(
${trial.change}
)
c3x_changed=$?
if [ $c3x_changed -eq 0 ]; then : >${directory}/made
elif c3x_undo ${tokenOf(trial.id)}; then echo 'The change was rolled back.' >&2; fi
exit $c3x_changed`;

/** Keeps the change. Fails when it has been undone. */
export const confirmTrial = (id: string): Script => script`rmdir ${tokenOf(id)} && rm -rf ${directory}`;

/** Undoes the change, unless the timer has. */
export const abortTrial = (id: string): Script => script`${undoFunction}
c3x_undo ${tokenOf(id)}`;

/** Undoes what a killed run left on trial, so that a read does not take it for done. Prints nothing. */
export const abortLeftTrial: Script = script`${undoFunction}
for c3x_token in ${directory}/pending-*; do [ ! -d "$c3x_token" ] || c3x_undo "$c3x_token" 2>/dev/null; done`;

/** Succeeds from before a change is made until it is confirmed or wholly undone. */
export const isOnTrial: Script = script`[ -d ${directory} ]`;
