/** @module Removes a file safely, by using a relative name from inside its parent directory. */
import { raw, type Script, script } from "../../../host/shell/script.ts";
import { enterParent, exitOnRefusal, walkFunctions } from "../../../host/shell/walk/safe-walk.ts";

export interface RemoveFileOptions {
  /**
   * Whether the file was written through a symbolic link at the path. If so, the target is removed and the link is
   * kept.
   */
  readonly follow: boolean;
  /**
   * The expected file size in bytes. If the actual size differs, the script fails without removing the file. If unset,
   * the size is not checked.
   */
  readonly size?: number;
}

/** Returns a script that removes the file at `path`. */
export const removeFileAt = (
  path: string,
  { follow, size }: RemoveFileOptions,
): Script => script`${walkFunctions}
${exitOnRefusal(path)}
${enterParent(path, follow)}
${follow ? requireRegularFile : raw("")}
${size === undefined ? raw("") : script`[ -n "$(find "./$c3x_name" -prune -size ${`${size}c`})" ] || c3x_refuse "was not removed because it has just been modified"`}
rm -f -- "./$c3x_name"`;

const requireRegularFile = raw(
  'if [ -L "./$c3x_name" ] || ! [ -f "./$c3x_name" ]; then c3x_refuse "no longer points to a regular file, so nothing was removed"; fi',
);
