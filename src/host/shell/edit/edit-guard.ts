/** @module Keeps an edit from overwriting content that it has not read (rule P7). `edit-guard.sh` describes the protocol. */

import { computeSha256 } from "../../../values/sha256.ts";
import { raw, type Script, script } from "../script.ts";
import { registerLibrary } from "../shared-script-fragments.ts";
import { sweepFunction, temporaryName } from "../temporary-files.ts";
import { walkFunctions } from "../walk/safe-walk.ts";
import { safetyCheckFunctions } from "../walk/safety-checks.ts";
import editGuardLibrary from "./edit-guard.sh";

const editGuardFunctions = registerLibrary(raw(editGuardLibrary));

/** Returns the SHA-256 hash of the content that an edit is based on, or an empty string for a missing file. */
export const hashOriginal = (content: Buffer | undefined): string =>
  content === undefined ? "" : computeSha256(content);

/** Ends an edit. It must run after the write and in the exit trap, and does nothing if the edit has not begun. */
export const endEdit = raw('[ -z "$c3x_edit" ] || rmdir -- "$c3x_edit" 2>/dev/null || :');

/**
 * Returns commands that begin the edit of `./$c3x_name`, or exit with the cause `edit-conflict`. The script must include
 * `safetyCheckFunctions`, and run {@link endEdit}.
 *
 * @param original the result of {@link hashOriginal}
 */
export const beginFileEdit = (path: string, original: string): Script => script`${sweepFunction}
${editGuardFunctions}
c3x_begin_file_edit ${temporaryName(path)}
c3x_expect_file ${original}`;

/** Returns commands that run {@link endEdit} when the script exits. */
export const endEditOnExit: Script = script`c3x_edit=
trap ${endEdit.text} EXIT
trap 'exit 1' HUP INT TERM PIPE`;

/**
 * Like {@link beginFileEdit}, for content that only a program can read and write, such as a crontab. The edit ends with
 * the script.
 *
 * @param name a name that identifies the content on the host
 * @param print a command that prints the current content
 */
export const beginIndirectEdit = (
  name: string,
  print: Script,
  original: Buffer,
): Script => script`${walkFunctions}
${sweepFunction}
${safetyCheckFunctions}
${endEditOnExit}
${editGuardFunctions}
c3x_begin_shared_edit ${name} ${temporaryName(name)}
c3x_x=$(${print} | c3x_sha256 exec) || exit 1
[ "\${c3x_x%%[ *]*}" = ${hashOriginal(original)} ] || c3x_edit_conflict`;
