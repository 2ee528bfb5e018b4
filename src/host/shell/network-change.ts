/**
 * @module Builds the scripts for an unconfirmed change to the network or the firewall. Its action runs in the background,
 * because it may end the connection, and leaves its output and its status in the directory of the change.
 */
import stateLibrary from "./network-state.sh";
import { lines, raw, type Script, script } from "./script.ts";
import { beginUnconfirmedChange, finishChange, isPending, type PendingChange } from "./unconfirmed-change.ts";

/** An action that loads the configuration of the network or the firewall. */
export interface NetworkAction {
  /** The parts of the kernel's state that a rollback loads again. */
  readonly types: readonly ("network" | "firewall")[];
  readonly action: Script;
  /** Runs once the timer has started, before the action. */
  readonly prepare: Script;
  readonly restoreFiles: Script;
  /** Undoes the action once the files are back. By default, the action is repeated. */
  readonly revert: Script | undefined;
}

/** Returns the seconds from the start of a change until its action can have ended. A network manager reacts with a delay. */
export const getSettleSeconds = (types: NetworkAction["types"]): number =>
  types.includes("network") ? 4 : 1;

/** Returns a script that starts the timer and then the action. The action waits a second, so that the response gets out. */
export function beginNetworkChange(
  pending: PendingChange,
  { types, action, prepare, restoreFiles, revert }: NetworkAction,
): Script {
  const { directory } = pending;
  const callAll = (verb: string, selected = types) => script`(
${raw(stateLibrary)}
cd ${directory} || exit
${lines(selected.map((type) => raw(`c3x_${verb}_${type}`)))}
) 2>/dev/null`;
  const background = script`echo $$ >${directory}/group
sleep 1
sh ${directory}/action >${directory}/output 2>${directory}/errors
c3x_status=$?
sleep ${getSettleSeconds(types) - 1}
echo $c3x_status >${directory}/status`;
  const change = script`${callAll("save")}
(${prepare}
) && printf '%s\n' ${action.text} >${directory}/action && printf '%s\n' ${(revert ?? action).text} >${directory}/revert || exit
$(command -v setsid) sh -c ${background.text} </dev/null >/dev/null 2>&1 &`;
  // A program that waits for a wrong network must not hold up the rollback.
  const undo = script`[ -s ${directory}/status ] || kill -s TERM -- "-$(cat ${directory}/group)"
(${restoreFiles}
)
${types.includes("network") ? callAll("clean", ["network"]) : []}
[ ! -e ${directory}/output ] || timeout 60 sh ${directory}/revert </dev/null
${callAll("restore")}
true`;
  return beginUnconfirmedChange({ ...pending, change, undo });
}

/**
 * Returns a script that succeeds once the action has ended. Until then, it restarts the countdown.
 *
 * @param isFailureOnly whether the action must have failed
 */
export const awaitAction = (pending: PendingChange, isFailureOnly: boolean): Script =>
  script`${isPending(pending)} || exit
read -r c3x_status <${pending.directory}/status || { ${finishChange(pending)}; echo running; exit 1; }
${isFailureOnly ? raw('[ "$c3x_status" != 0 ]') : finishChange(pending)}`;

/** Returns a script that has the output and the status of the action. */
export const replayAction = ({ directory }: PendingChange): Script =>
  script`cat ${directory}/output && cat ${directory}/errors >&2 && exit "$(cat ${directory}/status)"`;

/** Returns a script that restarts the countdown of a change, and records that the run has reached the host. */
export const renewChange = (pending: PendingChange): Script =>
  script`${isPending(pending)} && true >${pending.directory}/seen && { ${finishChange(pending)}; }`;
