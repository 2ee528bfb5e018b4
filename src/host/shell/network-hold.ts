/**
 * @module Builds the scripts of a hold: the rollback timer of network or firewall files that a run has changed, and that any
 * later step may load. The run keeps restarting the countdown, so it ends only if the run is killed or loses the host.
 *
 * The subdirectory `live` has the kernel's state at the last successful login, the loaders in `load.TYPE.NAME`, and a file
 * `unloaded.TYPE` until a step has changed that state. The subdirectory `saved` has the files that no handler keeps,
 * and `paths` lists them for a run that continues the hold.
 */
import stateLibrary from "./network-state.sh";
import { lines, raw, type Script, script } from "./script.ts";
import { beginUnconfirmedChange, type PendingChange, rollbackDirectory } from "./unconfirmed-change.ts";

/** The directory of the hold for the files that no handler keeps. It must outlast a reboot. */
export const stepHoldDirectory = "/var/lib/conn3x-network";

/** A service whose files are held. */
interface HeldService {
  readonly name: string;
  readonly type: "network" | "firewall";
  readonly load: Script;
}

/** Runs `body` in the subdirectory `live`. A host lacks the programs of most services, so their errors are ignored. */
const inLiveState = ({ directory }: PendingChange, body: Script): Script => script`(
${raw(stateLibrary)}
cd ${directory}/live || exit
${body}
true
) 2>/dev/null`;

/** Works on a copy of the live state, because a handler's restore deletes the directory of its hold. */
const buildUndo = ({ directory }: PendingChange, restoreFiles: Script): Script => script`${raw(stateLibrary)}
[ ! -e ${directory}/seen ] || c3x_booted=
# shellcheck disable=SC2164 # The files must be restored even without the live state.
{ c3x_live=$(mktemp -d) && cp -a ${directory}/live/. "$c3x_live" && cd "$c3x_live"; } || cd ${directory}/live
[ ! -e loading ] || echo >checksum.network
c3x_changed_types=$(c3x_list_changed_types 2>/dev/null)
(${restoreFiles}
)
c3x_restored=$?
if [ -z "$c3x_booted" ]; then
  for c3x_type in $c3x_changed_types; do
    [ "$c3x_type" != network ] || c3x_clean_network
    for c3x_loader in load."$c3x_type".*; do timeout 60 sh "./$c3x_loader"; done
    "c3x_restore_$c3x_type"
  done </dev/null >/dev/null 2>&1
fi
rm -rf "$c3x_live"
[ $c3x_restored = 0 ] || exit
# The shutdown may end this script before its caller has deleted the directory.
[ -z "$c3x_booted" ] || { rm -rf ${directory}; systemctl reboot; }`;

/**
 * Returns a script that starts a hold, which waits while another change is unconfirmed. Its rollback restores the files. If
 * the kernel's state has changed, it then runs the services' loaders and restores that state too.
 *
 * A reboot loads the files, so a unit starts the timer again. If the run does not return, the host then reboots with the old ones.
 */
export function beginHold(pending: PendingChange, restoreFiles: Script): Script {
  const { id, directory } = pending;
  const name = `conn3x-hold-${id}.service`;
  const [unit, link] = [`/etc/systemd/system/${name}`, `/etc/systemd/system/multi-user.target.wants/${name}`];
  const remove = script`rm -f ${unit} ${link}`;
  const start = `rm -f ${directory}/seen; c3x_booted=y sh ${directory}/timer none; ${remove.text}; systemctl daemon-reload`;
  const content = ["[Service]", `ExecStart=/bin/sh -c "${start}"`];
  return script`rm -rf ${directory}
${beginUnconfirmedChange({
  ...pending,
  change: script`mkdir ${directory}/live && echo ${pending.seconds} >${directory}/seconds || exit
[ ! -d /run/systemd/system ] || { printf '%s\n' ${content} >${unit} && ln -s ${unit} ${link}; } 2>/dev/null || :`,
  undo: buildUndo(pending, restoreFiles),
  isBusy: script`[ -d ${rollbackDirectory} ]`,
  cleanup: script`${remove}
! systemctl list-units --all ${name} 2>/dev/null | grep -q "loaded  *inactive" || systemctl daemon-reload`,
})}`;
}

/** Returns a script that adds services to a hold before their files change. */
export const addServices = (pending: PendingChange, services: readonly HeldService[]): Script =>
  inLiveState(
    pending,
    lines(
      services.map(
        ({ name, type, load }) => script`printf '%s\n' ${load.text} >${`load.${type}.${name}`}
true >${`unloaded.${type}`}
[ -e ${`checksum.${type}`} ] || c3x_record_state ${type}`,
      ),
    ),
  );

/** A shell condition that succeeds until steps have loaded all files of a hold. */
export const hasUnloadedFiles = ({ directory }: Pick<PendingChange, "directory">): Script =>
  script`ls ${directory}/live/unloaded.* >/dev/null 2>&1`;

/**
 * How a step may have loaded the files. A `command` has done so if the kernel's state has changed, and a `reboot` always has.
 */
export type Loader = "command" | "reboot" | "none";

/** Returns a script that saves the kernel's state again, after a login has succeeded with it. */
export const acceptLiveState = (pending: PendingChange, loader: Loader): Script =>
  inLiveState(
    pending,
    script`rm -f loading
${loader === "reboot" ? raw("rm -f unloaded.*") : []}
for c3x_type in $(c3x_list_changed_types); do
  c3x_record_state "$c3x_type"
  ${loader === "command" ? raw('rm -f "unloaded.$c3x_type"') : []}
done`,
  );

/** Returns a script after which a rollback runs the network's loaders in any case, until a login has succeeded. */
export const markNetworkLoading = ({ directory }: PendingChange): Script =>
  script`true >${directory}/live/loading`;

/** Returns a script that records that the network files of a hold are loaded. Settings such as DNS servers leave no trace in the kernel. */
export const markNetworkLoaded = ({ directory }: PendingChange): Script =>
  script`rm -f ${directory}/live/unloaded.network`;

/** A shell condition that succeeds if the kernel's network state has changed since the last login. */
export const hasNetworkChanged = (pending: PendingChange): Script =>
  script`[ -n "$( ${inLiveState(pending, raw("c3x_list_changed_types | grep -x network"))})" ]`;

/** A shell condition that succeeds if an interface has gained a static address or a default route since the last login. */
export const hasNewAddresses = (pending: PendingChange): Script =>
  script`[ -n "$( ${inLiveState(pending, raw("[ -e entries ] && c3x_list_entries | grep -vxFf entries | grep -wFf all-links"))})" ]`;

/** Returns a script that keeps the old content of network files in the form that `verify-network.sh` reads. */
export const recordOldContent = (directory: string, paths: readonly string[]): Script =>
  script`c3x_i=0
for c3x_path in ${paths}; do
  c3x_i=$((c3x_i + 1))
  [ ! -f "$c3x_path" ] || { cat "$c3x_path" >${directory}/old$c3x_i && printf '%s\n' "$c3x_path" >${directory}/old$c3x_i.path; }
done`;

/** Returns the directory for the old versions of one step's files. The names sort in the order of the steps. */
export const getSnapshotDirectory = ({ directory }: PendingChange, index: number): string =>
  `${directory}/saved/${String(index).padStart(6, "0")}`;

/** Returns a script that adds the files of a step to a hold. It first discards the older versions of loaded files. */
export const addSnapshot = (
  pending: PendingChange,
  directory: string,
  paths: readonly string[],
  { save, restore }: { readonly save: Script; readonly restore: Script },
): Script => script`${hasUnloadedFiles(pending)} || rm -rf ${pending.directory}/saved
mkdir -p ${directory} && (${save}
) && printf '%s\n' ${restore.text} >${directory}/restore || exit
printf '%s\n' ${paths} >>${pending.directory}/paths`;

/** Returns the script that restores the snapshots, newest first. Files stay if a login has tested them and still works. */
export const restoreSnapshots = (pending: PendingChange): Script =>
  script`[ -n "$c3x_changed_types$c3x_booted" ] || ${hasUnloadedFiles(pending)} || exit 0
c3x_failed=0
# shellcheck disable=SC2045 # The paths contain no spaces, and a pattern cannot reverse their order.
for c3x_script in $(ls -r ${pending.directory}/saved/*/restore); do sh "$c3x_script" || c3x_failed=1; done
exit $c3x_failed`;

/**
 * The script that restarts the countdown of another run's hold, and describes that hold. A reboot without systemd ends the
 * timer. The host is then reachable with the new files, so the script only deletes their hold.
 */
export const resumeStepHold: Script = script`(
cd ${stepHoldDirectory} || exit
grep -qs ${`${stepHoldDirectory}/[t]imer`} /proc/[0-9]*/cmdline || { rm -rf ${stepHoldDirectory}; exit; }
set -- pending-*
[ -d "$1" ] && [ ! -e expired ] && true >seen && true >made || exit
# shellcheck disable=SC2012 # The names are generated, and contain no newline.
echo "$1" "$(cat seconds)" "$(ls saved | tail -n 1)" "$(${hasUnloadedFiles({ directory: "." })} || echo loaded)"
cat paths
) 2>/dev/null`;

interface ResumedHold extends Omit<PendingChange, "directory"> {
  readonly paths: readonly string[];
  readonly snapshotCount: number;
  readonly isLoaded: boolean;
}

/** Parses the output of {@link resumeStepHold}. Returns undefined if the hold has ended. */
export function parseResumedHold(output: string): ResumedHold | undefined {
  const [header, ...paths] = output.split("\n");
  const [, id, seconds, lastSnapshot, loaded] =
    /^pending-([\da-f]+) ([1-9]\d{0,5}) (\d{0,6}) (loaded)?$/.exec(header!) ?? [];
  if (id === undefined) return undefined;
  return {
    id,
    seconds: Number(seconds),
    paths: paths.filter((path) => path.startsWith("/")),
    snapshotCount: Number(lastSnapshot) + 1,
    isLoaded: loaded !== undefined,
  };
}
