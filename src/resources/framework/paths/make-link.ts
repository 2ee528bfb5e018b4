/**
 * @module Puts a link in place and removes one: by its name in the directory that holds it, from inside that.
 */
import { renameOver } from "../../../host/shell/rename-over.ts";
import { raw, type Script, script } from "../../../host/shell/script.ts";
import { temporaryName } from "../../../host/shell/temporary-files.ts";
import { exitOnRefusal, goTo, walk } from "../../../host/shell/walk/go.ts";
import { requireNoSquattedParent } from "../../../host/shell/walk/squatted-test.ts";
import type { ScriptOperation } from "../operation.ts";

/** A link to create. */
export interface Link {
  readonly path: string;
  readonly target: string;
  /** Default: `symbolic`. */
  readonly kind?: "symbolic" | "hard";
}

/**
 * Under another name first, so that there is no moment without it. (A link to a directory would swallow what is moved to
 * it: options of GNU and busybox, then of BSD, keep it from that. A hard link to what is there already is not moved: it goes.)
 *
 * @param over what the link replaces
 */
export function makeLink(
  { path, target, kind }: Link,
  over: "new" | "link" | "file" | "directory",
): ScriptOperation {
  return {
    do: "script",
    script: script`set -e
${begin(path)}
${kind === "hard" ? findTarget(path, target) : raw("")}
trap c3x_remove_created EXIT
trap 'exit 1' HUP INT TERM PIPE
${goTo(path, false, over === "new")}
t=${temporaryName(path)}
trap 'rm -f -- "./$t"; c3x_remove_created' EXIT
${kind === "hard" ? linkTarget : script`ln -s -- ${target} "./$t"`}
${over === "directory" ? raw('rmdir -- "./$c3x_name"') : raw("")}
${over === "new" ? raw('if [ -e "./$c3x_name" ] || [ -L "./$c3x_name" ]; then c3x_refuse "already exists"; fi') : raw("")}
${renameOver}
c3x_rename "./$t" "./$c3x_name"
rm -f -- "./$t"
trap - EXIT`,
    purpose: `create the link ${path}`,
    own: false,
  };
}

const begin = (path: string): Script => script`${walk}
${exitOnRefusal(path)}`;

/**
 * The file that a hard link is to be another name of, in an open directory: it itself, and not a link that leads there. In a
 * directory that others can change it must belong to who owns that.
 */
const findTarget = (
  path: string,
  target: string,
): Script => script`${exitOnRefusal(`${target}, the target of ${path},`)}
${goTo(target, true)}
${requireNoSquattedParent(undefined)}
c3x_target=$c3x_name
# shellcheck disable=SC2015 # A failure of any of the conditions is an error.
[ -f "./$c3x_target" ] && ! [ -L "./$c3x_target" ] || c3x_refuse 'is not a file'
if [ -n "$c3x_shared" ] && [ "$(c3x_stat %u "./$c3x_target")" != "$c3x_owner" ]; then
  c3x_refuse 'was not linked: other users can modify its directory, and it does not belong to the owner of that directory'
fi
exec 8<.
if [ -d /proc/self/fd ]; then c3x_target=/proc/self/fd/8/$c3x_target; else c3x_target=$c3x_reached/$c3x_target; fi
${exitOnRefusal(path)}`;

const linkTarget = raw(`ln -- "$c3x_target" "./$t"
exec 8<&-
# shellcheck disable=SC2015 # A failure of any of the conditions is an error.
[ -f "./$t" ] && ! [ -L "./$t" ] || c3x_refuse 'was not created because its target changed during the operation'`);

/** Only what is a link, or for a hard link a file. */
export const removeLinkAt = (path: string, hard: boolean): Script => script`${begin(path)}
${goTo(path, false)}
if ${hard ? raw('[ -f "./$c3x_name" ]') : raw('[ -L "./$c3x_name" ]')}; then rm -f -- "./$c3x_name"; fi`;
