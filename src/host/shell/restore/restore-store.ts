/** @module Builds the scripts that save and restore the files of a handler. `restore-store.sh` describes the layout. */
import { computeShortHash } from "../../../values/sha256.ts";
import directoriesLibrary from "../private-directories.sh";
import { lines, raw, type Script, script } from "../script.ts";
import { registerLibrary } from "../shared-script-fragments.ts";
import { printRestoreMarkers, type RestoreMarker } from "./restore-markers.ts";
import storeLibrary from "./restore-store.sh";
import { snapshotFunctions } from "./snapshot-functions.ts";

const functions = lines([
  snapshotFunctions,
  registerLibrary(lines([raw(directoriesLibrary), raw(storeLibrary)])),
]);

/** The directories of some handlers. */
export interface Stores {
  /** The names of the directories. */
  readonly stores: readonly string[];
  /** The steps and revisions by which the markers of the current configuration are recognised. */
  readonly owned?: readonly string[];
}

/** Runs `body` for each handler that has a directory, or creates the directories first. */
const inStores = ({ stores, owned = [] }: Stores, body: Script, create = false): Script =>
  script`${functions}
c3x_owned=${owned.join(" ")}
for handler in ${stores}; do
  ${raw(create ? 'c3x_open_store "$handler" y || exit' : 'c3x_open_store "$handler" || continue')}
  ${body} || exit
done`;

/** A step that is about to change files. */
export interface SavingStep {
  /** The hash that identifies the step. */
  readonly step: string;
  /** See `RestoreMarker.from`. */
  readonly from: string;
  /** Whether the step writes whole files or only a part of each, or removes one of these for good. */
  readonly mode: "write" | "edit" | "remove" | "remove-edit";
  /** One line from which the removal of an edit can be repeated. A delivering step has none, and keeps that of the edit. */
  readonly record?: string;
  readonly paths: readonly string[];
  /** Whether the step is known to have put no secret into the old versions. */
  readonly isPublic?: boolean;
}

const withEntries = (paths: readonly string[]) => paths.flatMap((path) => [computeShortHash(path), path]);

export const saveFiles = (
  stores: Stores,
  { step, from, mode, paths, record = "", isPublic }: SavingStep,
): Script =>
  inStores(
    stores,
    script`${mode === "remove-edit" ? script`echo ${record} ${raw(record ? ">" : ">>")}"$c3x_store"/${step}.removal && ` : []}c3x_is_public=${isPublic ? "y" : "n"} && c3x_save_files ${step} ${from} ${mode} ${withEntries(paths)}`,
    true,
  );

/** Returns the script whose output `c3x_save_returned_edits` describes. */
export const saveReturnedEdits = (stores: Stores, paths: readonly string[]): Script =>
  inStores(stores, script`c3x_save_returned_edits ${withEntries(paths)}`);

/** @param marker the new state and revisions of the step's marker. It is omitted if the step has failed or is removed. */
export const finishStep = (
  stores: Stores,
  step: string,
  marker?: Pick<RestoreMarker, "state" | "from" | "to">,
): Script =>
  inStores(stores, script`c3x_finish_step ${step} ${marker ? [marker.state, marker.from, marker.to] : []}`);

export const listMarkers: Script = script`${raw(directoriesLibrary)}
${printRestoreMarkers} 2>/dev/null
true`;

/** Returns a script that prints nothing if the restored files of a step are as the restore left them. */
export const printEdited = (stores: Stores, step: string): Script =>
  inStores(stores, script`c3x_print_edited ${step}`);

/** @param isUnconfirmed whether the action runs under the rollback timer. Otherwise, no timer may restore its files. */
export const markStarted = (stores: Stores, isRestart: boolean, isUnconfirmed = false): Script =>
  inStores(
    stores,
    script`echo ${isRestart ? "restart" : "reload"} >>"$c3x_store/started"${raw(isUnconfirmed ? "" : " && c3x_end_hold")}`,
  );

/** @param services the hashes that the `network` markers record */
export const recordNetworkServices = (stores: Stores, services: readonly string[]): Script =>
  inStores(stores, script`for c3x_x in ${services}; do true >"$c3x_store/network.$c3x_x.none.none"; done`);

/** Returns the directory of the timer that restores root's files for a handler. */
export const getHoldDirectory = (store: string): string => `/var/lib/conn3x-restore/${store}/hold`;

export const markHealthy = (stores: Stores): Script => inStores(stores, raw('rm -f "$c3x_store/started"'));

/**
 * Returns the script whose output `c3x_print_changed` describes.
 *
 * @param isFinal whether to record that the old versions may no longer suit the host
 */
export const keepFiles = (stores: Stores, isFinal: boolean): Script =>
  inStores(stores, raw(`c3x_print_changed${isFinal ? ' && true >"$c3x_store/kept"' : ""}`));

/**
 * Returns the script whose output `c3x_restore_files` describes.
 *
 * @param service the hash that a `service` marker records, if the handlers have a service
 */
export const restoreFiles = (stores: Stores, service: string | undefined): Script =>
  inStores(
    stores,
    script`${service ? script`true >"$c3x_store"/${`service.${service}.none.none`} && ` : []}c3x_restore_files`,
  );

/** Returns the script whose output `c3x_print_returned` describes. */
export const printReturned = (stores: Stores): Script => inStores(stores, raw("c3x_print_returned"));

/** Returns a script that deletes files from the output of {@link printReturned}, and then the directories that are empty. */
export const repeatRemovals = (
  stores: Stores,
  files: readonly string[],
  directories: readonly string[],
): Script =>
  script`${inStores(stores, script`c3x_repeat_removals ${files.map((path) => computeShortHash(path))}`)}
c3x_remove_directories ${directories.toSorted().reverse()}`;

/** @param successor the directory of the handler that keeps the old versions from now on, if there is one */
export const discardStore = (stores: Stores, successor?: string): Script =>
  inStores(stores, script`${successor ? script`c3x_hand_over ${successor} && ` : []}c3x_discard_store`);

/** Returns the distinct values of the lines that start with a word, in order. */
export const selectLines = (output: string, word: string): readonly string[] =>
  [...new Set(output.split("\n"))]
    .flatMap((line) => (line.startsWith(`${word} `) ? line.slice(word.length + 1) : []))
    .sort();
