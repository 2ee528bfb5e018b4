/**
 * @module `purge`: finds and removes everything in a directory that no step put there.
 *
 * Both work from inside the directory, with names relative to it, and follow no link, so that nobody can turn a name
 * elsewhere meanwhile. Spared is what steps put there, by whatever path they name it, what `keep` has, and what is
 * mounted there.
 */
import {
  enterDirectory,
  forEachEntry,
  notMovedFunction,
  raw,
  refuseMovedSubdirectories,
  type Script,
  script,
} from "../../framework/index.ts";
import { inside, type SearchSettings } from "./inside.ts";

/** Prints what would go, each name after `./` and before a NUL: all but directories, and directories that are empty. */
export const findExtra = (settings: SearchSettings): Script =>
  inside(settings, "purge", raw(String.raw`find . -mindepth 1 -xdev "$@" \( ! -type d -o -empty \) -print0`));

/** Prints all that is in it, in the same form. */
export const findAll = (path: string): Script => script`(
${enterDirectory(path, false)}
find . -mindepth 1 -xdev -print0
)`;

/**
 * Removes the files first, then the directories that have become empty. The `-delete` of GNU and BSD is relative to an open
 * directory. BusyBox's, which Alpine enables, uses the whole path and so follows a link that replaces a directory meanwhile.
 * With any other `find`, rm and rmdir therefore run inside each directory.
 */
export const removeExtra = (settings: SearchSettings): Script =>
  inside(
    settings,
    "purge",
    script`${notMovedFunction}
c3x_not_moved || exit
${refuseMovedSubdirectories}
# shellcheck disable=SC2185 # The option --version needs no path.
if ! [ -d /proc/1 ] || find --version 2>/dev/null | grep -q '(GNU findutils)'; then
  find . -mindepth 1 -xdev -depth "$@" ! -type d -delete || exit
  find . -mindepth 1 -xdev -depth "$@" -type d -empty -delete
else
  find . -mindepth 1 -xdev -depth "$@" ! -type d -print0 | ${removeEach("rm -f")} || exit
  find . -mindepth 1 -xdev -depth "$@" -type d -print0 | ${removeEach("rmdir")}
  :
fi`,
  );

/** A directory that has something in it by then stays. */
const removeEach = (how: "rm -f" | "rmdir"): Script =>
  forEachEntry(raw(`c3x_act() { ${how} -- "$@"${how === "rmdir" ? " 2>/dev/null || :" : ""}; }`));
