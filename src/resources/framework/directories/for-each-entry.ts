/**
 * @module Applies an action to the entries of a directory tree that other users may be modifying concurrently. Each
 * entry is accessed by its relative name from inside its parent directory.
 */

import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import { temporaryName } from "../../../host/shell/temporary-files.ts";
import { walkFunctions } from "../../../host/shell/walk/safe-walk.ts";
import { safetyCheckFunctions } from "../../../host/shell/walk/safety-checks.ts";
import visitLibrary from "./one-by-one.sh";
import heldEntriesLibrary from "./one-by-one-held.sh";

/**
 * A find(1) pattern that matches Conn3x's temporary files. Recursive operations skip these files because the process
 * that wrote them removes them.
 */
export const temporaryNamePattern = ".conn3x-????????????-????????-????????-*";

/**
 * Returns a script that reads NUL-terminated relative paths from find(1), such as `./a/b`, and applies an action to
 * each one. Entries that no longer exist are skipped.
 *
 * @param action defines `c3x_act`, which receives names in the working directory (`./b`). It must not follow symbolic
 *   links, and must be safe for any object that it finds under those names.
 */
export const forEachEntry = (action: Script): Script =>
  buildVisitScript([walkFunctions, action, raw(visitLibrary), visitByName]);

/**
 * Like {@link forEachEntry}, but also prevents a race condition in which another user swaps an entry while the action
 * runs. If a subdirectory's parent is writable by other users, the script enters the subdirectory and applies the
 * action to `.`.
 *
 * @param operation the type of change for the safety check, such as `give` for a change of owner (see `c3x_is_safe_to`)
 */
export const forEachPinnedEntry = (tree: string, action: Script, operation: string): Script =>
  buildVisitScript([
    walkFunctions,
    safetyCheckFunctions,
    action,
    raw(visitLibrary),
    visitPinned(tree, operation),
  ]);

const buildVisitScript = (parts: readonly Script[]): Script =>
  script`xargs -0 -n 1000 sh -c ${lines([...parts, raw('c3x_visit_all "$@"')]).text} sh`;

const visitByName = raw('c3x_visit_entries() { c3x_act "$@"; }');

const visitPinned = (tree: string, operation: string): Script =>
  lines([raw(heldEntriesLibrary), script`c3x_operation=${operation} c3x_private=${temporaryName(tree)}`]);
