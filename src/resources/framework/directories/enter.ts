/**
 * @module Into a directory that a step manages: everything is done from inside, by names relative to it.
 */

import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import { exitOnRefusal, goTo, walk } from "../../../host/shell/walk/go.ts";
import enterLibrary from "./enter.sh";

/**
 * The text begins a script, or a subshell of one: the working directory is then the managed one, which `$PWD` names. Where
 * something else is there, or the path to it is not safe, the script ends with the reason.
 */
export const enter = (path: string, follow: boolean): Script =>
  lines([goToHolder(path, follow), into, raw("c3x_cd_entry")]);

/** Goes to what holds the directory, which is `./$c3x_name` there. */
export const goToHolder = (path: string, follow: boolean, parents = false): Script => script`${walk}
${exitOnRefusal(path)}
${goTo(path, follow, parents)}`;

/** Defines `c3x_cd_entry`, which enters `./$c3x_name` without following a link. */
export const into: Script = raw(enterLibrary);
