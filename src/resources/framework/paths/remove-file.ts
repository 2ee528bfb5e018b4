/** @module Removes a file safely, by using a relative name from inside its parent directory. */
import { keepCopy } from "../../../host/shell/copies/keep-copy.ts";
import { beginFileEdit, endEditOnExit } from "../../../host/shell/edit/edit-guard.ts";
import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import { enterParent, exitOnRefusal, walkFunctions } from "../../../host/shell/walk/safe-walk.ts";
import { safetyCheckFunctions } from "../../../host/shell/walk/safety-checks.ts";

export interface RemoveFileOptions {
  /**
   * Whether the file was written through a symbolic link at the path. If so, the target is removed and the link is
   * kept.
   */
  readonly follow: boolean;
  /** The hash that the file must still have. See `PutFileRequest.original`. */
  readonly original?: string | undefined;
  /** Whether discarding the content is the purpose of the step, so that the host keeps no copy. Defaults to false. */
  readonly isExplicit?: boolean;
}

/** Returns a script that removes the file at `path`. */
export const removeFileAt = (
  path: string,
  { follow, original, isExplicit = false }: RemoveFileOptions,
): Script => script`${walkFunctions}
${exitOnRefusal(path)}
${enterParent(path, follow)}
${follow ? requireRegularFile : raw("")}
${original === undefined ? raw("") : lines([safetyCheckFunctions, endEditOnExit, beginFileEdit(path, original)])}
${isExplicit ? raw("") : keepCopy()}
rm -f -- "./$c3x_name"`;

const requireRegularFile = raw(
  'if [ -L "./$c3x_name" ] || ! [ -f "./$c3x_name" ]; then c3x_refuse "no longer points to a regular file, so nothing was removed"; fi',
);
