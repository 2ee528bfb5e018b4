/**
 * @module Marks the places at which built-in scripts destroy a file's content. The commands do nothing unless the core
 * has requested a copy with `buildCopyPrelude`.
 */

import { raw, type Script, script } from "../script.ts";

const requestVariable = "c3x_copy_reason";
const isNotRequested = raw(`[ -z "\${${requestVariable}-}" ]`);

/**
 * A command without effect for a script that may destroy content which its kind neither writes nor reports as drift, such as a
 * comment in a generated file.
 */
export const foreignContentMarker: Script = raw(": conn3x-foreign-content");

/**
 * Returns the command that must precede overwriting or deleting `./$c3x_name`. It exits if the change must not go ahead.
 *
 * @param replacement a shell word for a path to the new content
 * @param isSecret whether the file holds a managed secret, so that it is only copied for an adoption
 */
export const keepCopy = (replacement: Script | "" = "", isSecret = false): Script =>
  script`${isNotRequested} || c3x_keep_copy ${replacement}${raw(isSecret ? " secret" : "")} || exit 1`;

/** Like {@link keepCopy}, for a script that has not entered the directory. `path` is an absolute path or a shell word for one. */
export const keepCopyAt = (path: string | Script): Script =>
  script`${isNotRequested} || c3x_keep_copy_at ${path} || exit 1`;

/** Like {@link keepCopy}, for content that the command `print` writes to standard output. `path` names it in the store. */
export const keepPrintedCopy = (path: string, print: Script): Script =>
  script`${isNotRequested} || ${print} | c3x_keep_printed_copy ${path} || exit 1`;

/**
 * Returns a command for a script that has its own record of the files that it wrote, such as the manifest of an archive.
 *
 * @param list a command that prints the paths of the other files that the script is going to destroy, one on each line
 */
export const keepListedCopies = (list: Script): Script =>
  script`${foreignContentMarker}
${isNotRequested} || { ${list}; } | c3x_keep_listed_copies || exit 1`;

/** Checks whether a script contains one of the commands of this module. */
export const mayKeepCopies = (text: string): boolean => text.includes(requestVariable);

/** Checks whether a script needs the request for copies even if its object is as it was last applied. */
export const hasOwnEvidence = (text: string): boolean => text.includes(foreignContentMarker.text);
