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

/** Returns the hash under which the host stores a handler, a step or a path. */
export const toStoreName = (name: string): string => computeShortHash(name);

/** Runs `body` for each handler that has a directory, or creates the directories first. */
const inStores = (handlers: readonly string[], body: Script, create = false): Script =>
  script`${functions}
for handler in ${handlers.map(toStoreName)}; do
  ${raw(create ? 'c3x_open_store "$handler" y || exit' : 'c3x_open_store "$handler" || continue')}
  ${body} || exit
done`;

/** A step that is about to change files. */
interface SavingStep {
  /** The hash that identifies the step. */
  readonly step: string;
  /** See `RestoreMarker.from`. */
  readonly from: string;
  /** Whether the step changes only a part of each file. */
  readonly edits: boolean;
  readonly paths: readonly string[];
}

export const saveFiles = (handlers: readonly string[], { step, from, edits, paths }: SavingStep): Script =>
  inStores(
    handlers,
    script`c3x_save_files ${step} ${from} ${edits ? "y" : "n"} ${paths.flatMap((path) => [toStoreName(path), path])}`,
    true,
  );

/** @param marker the new state and revisions of the step's marker. It is omitted if the step has failed. */
export const finishStep = (
  handlers: readonly string[],
  step: string,
  marker?: Pick<RestoreMarker, "state" | "from" | "to">,
): Script =>
  inStores(handlers, script`c3x_finish_step ${step} ${marker ? [marker.state, marker.from, marker.to] : []}`);

export const listMarkers: Script = script`${raw(directoriesLibrary)}
${printRestoreMarkers} 2>/dev/null
true`;

/** Returns a script that prints nothing if the restored files of a step are as the restore left them. */
export const printEdited = (handlers: readonly string[], step: string): Script =>
  inStores(handlers, script`c3x_print_edited ${step}`);

export const markStarted = (handler: string): Script =>
  inStores([handler], raw('true >"$c3x_store/started"'));

export const markHealthy = (handler: string): Script =>
  inStores([handler], raw('rm -f "$c3x_store/started"'));

/** Returns the script whose output `c3x_restore_files` describes. */
export const restoreFiles = (handler: string): Script => inStores([handler], raw("c3x_restore_files"));

/** Returns a script that deletes a handler's directory, and its parent if no other handler has one. */
export const discardStore = (handler: string): Script =>
  // The paths go first, so that a kill cannot leave an entry without its copy.
  inStores(
    [handler],
    raw('rm -f "$c3x_store"/*.path && rm -rf "$c3x_store" && { rmdir "${c3x_store%/*}" 2>/dev/null || :; }'),
  );
