/**
 * @module Where the paths of our own steps lead to in a directory, by whatever links, so that a purge and a
 * recursion spare them.
 *
 * Paths and not files: another circuit may be writing there just now, and what it writes is put in place by a rename. A
 * purge spares the directories above, too, so that none goes just before something is written into it.
 */

import { groupBy, lines, plainPath, raw, type Script, script } from "../../framework/index.ts";
import locateLibrary from "./spared-paths.sh";

/** What the search is for. */
export type Sparing = "purge" | "recurse";

/**
 * For a script whose working directory is `$d`, without links, and which keeps find(1)'s tests in `$@`. Loops split at
 * newlines only, and take no pattern for names.
 *
 * @param paths absolute; one that ends with a slash has a recursion of its own, which is spared with all that is below it
 * @param filled those of them whose contents are their steps' as well
 */
export const sparePaths = (paths: readonly string[], filled: readonly string[], sparing: Sparing): Script =>
  paths.length === 0
    ? raw("")
    : lines([
        raw(locateLibrary),
        ...[...groupBy(paths.map(split), ([, directory]) => directory)].map((group) =>
          spareIn(group, sparing),
        ),
        spareTargets(paths.map(plainPath), sparing),
        ...filled.map(spareBelow),
        ...(sparing === "recurse" ? paths.filter((path) => path.endsWith("/")).map(spareBelow) : []),
      ]);

const spareBelow = (path: string): Script => script`if c3x_locate ${plainPath(path)} ''; then
  m=\${m%/}
  [ "$m" = . ] || set -- "$@" ! -path "$m/*"
fi`;

/** `[whole, directory, name]` of an absolute path; the directory of what is at the top is empty. */
const split = (path: string): readonly [whole: string, directory: string, name: string] => {
  const [whole = "", directory = "", name = ""] = /^(.*)\/(.*)$/s.exec(plainPath(path)) ?? [];
  return [whole, directory, name];
};

/** Adds tests for what is ours in one directory. */
const spareIn = (
  [directory, paths]: readonly [string, readonly ReturnType<typeof split>[]],
  sparing: Sparing,
): Script => script`if c3x_locate ${directory} ''; then
  m=\${m%/}
  set -- "$@" ${raw(paths.map(([, , name]) => isAt(name)).join(" "))}
  ${sparing === "purge" ? spareAbove : raw("")}
fi`;

const isAt = (name: string): string => script`! -path "$m"/${literally(name)}`.text;

/** Spares `$m` and the directories between. */
const spareAbove = raw(`while [ "$m" != . ]; do
  set -- "$@" ! -path "$m"
  m=\${m%/*}
done`);

/** What is written through a link of its own. */
const spareTargets = (paths: readonly string[], sparing: Sparing): Script => script`for i in ${paths}; do
  # shellcheck disable=SC2015 # The loop goes on with this item only if all conditions hold.
  [ -L "$i" ] && i=$(readlink -f "$i" && echo .) || continue
  i=\${i%??}
  c3x_locate "\${i%/*}" "\${i##*/}" || continue
  ${sparing === "purge" ? spareAbove : raw('set -- "$@" ! -path "$m"')}
done`;

/** Escapes a name for a pattern of find(1)'s `-path`. */
const literally = (name: string): string => name.replace(/[[\]*?\\]/g, "\\$&");
