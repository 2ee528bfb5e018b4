/**
 * @module Does something to objects of a tree that other people may be changing: each by its name in the directory that it
 * is in, from inside that.
 */

import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import { temporaryName } from "../../../host/shell/temporary-files.ts";
import { walk } from "../../../host/shell/walk/go.ts";
import { held } from "../../../host/shell/walk/held.ts";
import visitLibrary from "./one-by-one.sh";
import heldEntriesLibrary from "./one-by-one-held.sh";

/** A find(1) pattern for the names of Conn3x's temporary files. Recursive operations skip them, because their writer removes them. */
export const temporaryNamePattern = ".conn3x-????????????-????????-????????-*";

/**
 * Shell text that reads names as find(1) prints them from inside the tree (`./a/b`, each before a NUL) and does something to
 * each. What is gone by then is passed over.
 *
 * @param action defines `c3x_act`, which gets names in the working directory (`./b`), follows no link by itself, and does what
 *   is right for whatever is there
 */
export const toEach = (action: Script): Script => each([walk, action, raw(visitLibrary), named]);

/**
 * As {@link toEach}, where nobody else can turn those names to something else. For a directory the action is called inside,
 * with `.`, unless nobody else can change names at all.
 *
 * @param operation what the action does, as `c3x_is_safe_to` has it
 */
export const toEachHeld = (tree: string, action: Script, operation: string): Script =>
  each([walk, held, action, raw(visitLibrary), holding(tree, operation)]);

const each = (parts: readonly Script[]): Script =>
  script`xargs -0 -n 200 sh -c ${lines([...parts, raw('c3x_visit_all "$@"')]).text} sh`;

const named = raw('c3x_visit_entries() { c3x_act "$@"; }');

const holding = (tree: string, operation: string): Script =>
  lines([raw(heldEntriesLibrary), script`c3x_operation=${operation} c3x_private=${temporaryName(tree)}`]);
