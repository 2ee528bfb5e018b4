/** @module Builds scripts that safely enter a managed directory, so that later commands can use relative names. */

import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import { enterParent, exitOnRefusal, walkFunctions } from "../../../host/shell/walk/safe-walk.ts";
import enterLibrary from "./enter.sh";

/**
 * Returns a script that changes into the directory at `path`. Use it at the start of a script or subshell. It exits
 * with an error if the path is not a directory or cannot be traversed safely.
 */
export const enterDirectory = (path: string, follow: boolean): Script =>
  lines([enterParentDirectory(path, follow), enterEntryFunction, raw("c3x_cd_entry")]);

/**
 * Returns a script that changes into the parent directory of `path`. Later commands can refer to the last path
 * component as `./$c3x_name`.
 */
export const enterParentDirectory = (
  path: string,
  follow: boolean,
  parents = false,
): Script => script`${walkFunctions}
${exitOnRefusal(path)}
${enterParent(path, follow, parents)}`;

/**
 * Defines the shell function `c3x_cd_entry`, which changes into the directory `./$c3x_name` without following symbolic
 * links.
 */
export const enterEntryFunction: Script = raw(enterLibrary);
