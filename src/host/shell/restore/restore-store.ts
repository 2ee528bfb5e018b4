/** @module Builds the scripts that save and restore the files of a handler. `restore-store.sh` describes the layout. */
import { randomBytes } from "node:crypto";
import directoriesLibrary from "../private-directories.sh";
import { lines, raw, type Script, script } from "../script.ts";
import { registerLibrary } from "../shared-script-fragments.ts";
import openLibrary from "./open-store.sh";
import replayLibrary from "./replay-journal.sh";
import restoreLibrary from "./restore-files.sh";
import { printRestoreMarkers, type RestoreMarker } from "./restore-markers.ts";
import storeLibrary from "./restore-store.sh";
import { snapshotFunctions } from "./snapshot-functions.ts";

const functions = lines([
  snapshotFunctions,
  registerLibrary(lines([raw(directoriesLibrary), raw(openLibrary), raw(storeLibrary), raw(replayLibrary)])),
]);

/** Only a failure and the runs after it need these functions. */
const restoreFunctions = registerLibrary(raw(restoreLibrary));

/** The directories of some handlers. */
export interface Stores {
  /** The names of the directories. */
  readonly stores: readonly string[];
  /** The steps and revisions by which the markers of the current configuration are recognised. */
  readonly owned?: readonly string[];
}

/** Runs `body` for each handler that has a directory. With `opens` false, `body` opens the directory of `$handler` itself. */
const inStores = ({ stores, owned = [] }: Stores, body: Script, opens = true): Script =>
  script`${functions}
c3x_owned=${owned.join(" ")}
for handler in ${stores}; do
  ${raw(opens ? 'c3x_open_store "$handler"' : "true")} || continue
  ${body} || exit
done`;

/**
 * Like {@link inStores}, for a `body` that adds records. Their IDs differ between the handlers, because one can pass its
 * records on to another.
 */
const withRecords = (stores: Stores, body: Script, opens = true): Script =>
  inStores(stores, script`c3x_request=${randomBytes(6).toString("hex")}-$handler- && ${body}`, opens);

const withRestoreFunctions = (body: Script): Script => lines([restoreFunctions, body]);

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

function addStep({ step, from, mode, paths, record = "", isPublic }: SavingStep): Script {
  const add = script`c3x_add_step ${step} ${from} ${mode} ${isPublic ? "public" : "secret"} ${paths}`;
  if (mode !== "remove-edit") return add;
  return script`${add} && echo ${record} ${raw(record ? ">" : ">>")}"$c3x_store"/${step}.removal`;
}

/** Returns a script that saves the files of some steps. It starts a few processes for each directory, and none for each file. */
export const saveFiles = (stores: Stores, steps: readonly SavingStep[]): Script =>
  withRecords(
    stores,
    script`c3x_record= && c3x_open_store "$handler" y && c3x_begin_save &&
${lines(steps.map((step) => script`${addStep(step)} &&`))}
c3x_end_save || c3x_abort_save`,
    false,
  );

/** Returns the script whose output `c3x_save_returned_edits` describes. */
export const saveReturnedEdits = (stores: Stores, paths: readonly string[]): Script =>
  withRestoreFunctions(withRecords(stores, script`c3x_save_returned_edits ${paths}`));

/** The marker that a step gets once it has been applied. */
export type FinishedStep = Omit<RestoreMarker, "store">;

/** Returns the script whose output `c3x_finish_steps` describes. */
export const finishSteps = (stores: Stores, steps: readonly FinishedStep[]): Script =>
  withRecords(
    stores,
    script`c3x_finish_steps ${steps.flatMap(({ step, state, from, to }) => [step, state, from, to])}`,
  );

/** Returns a script that records the files of a step that has failed or is removed. */
export const leaveStep = (stores: Stores, step: string): Script =>
  withRecords(stores, script`c3x_leave_step ${step}`);

export const listMarkers: Script = script`${raw(directoriesLibrary)}
${printRestoreMarkers} 2>/dev/null
true`;

/** Returns the script whose output `c3x_print_restored` describes. */
export const printRestored = (stores: Stores, step: string): Script =>
  withRestoreFunctions(inStores(stores, script`c3x_print_restored ${step}`));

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
  withRestoreFunctions(
    withRecords(
      stores,
      script`${service ? script`true >"$c3x_store"/${`service.${service}.none.none`} && ` : []}c3x_restore_files`,
    ),
  );

/**
 * Returns a script that brings back the new files after {@link restoreFiles}, and saves the old ones again. It prints the
 * same lines about files, and nothing if there was no room to keep the new ones.
 */
export const undoRestore = (stores: Stores): Script =>
  withRestoreFunctions(withRecords(stores, raw("c3x_undo_restore")));

/** Returns the script whose output `c3x_print_returned` describes. */
export const printReturned = (stores: Stores): Script =>
  withRestoreFunctions(inStores(stores, raw("c3x_print_returned")));

/** Returns a script that deletes files from the output of {@link printReturned}, and then the directories that are empty. */
export const repeatRemovals = (
  stores: Stores,
  files: readonly string[],
  directories: readonly string[],
): Script =>
  script`${restoreFunctions}
${withRecords(stores, script`c3x_repeat_removals ${files}`)}
c3x_remove_directories ${directories.toSorted().reverse()}`;

/** @param successor the directory of the handler that keeps the old versions from now on, if there is one */
export const discardStore = (stores: Stores, successor?: string): Script =>
  inStores(stores, script`${successor ? script`c3x_hand_over ${successor} && ` : []}c3x_discard_store`);

/** Returns the distinct values of the lines that start with a word, in order. */
export const selectLines = (output: string, word: string): readonly string[] =>
  [...new Set(output.split("\n"))]
    .flatMap((line) => (line.startsWith(`${word} `) ? line.slice(word.length + 1) : []))
    .sort();
