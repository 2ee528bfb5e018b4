/**
 * @module The script that puts several new files in place: one process hashes all of them, one syncs them, and one sets each mode
 * or owner. They are renamed one by one, so that none is there unless all before it are.
 *
 * That holds only where nobody else can change their directories, and without SELinux. Anywhere else, and after any failure, the
 * files that are left are written by `put-script.ts`, which also finds the reason.
 */
import { posix } from "node:path";
import { groupBy } from "../../values/group-by.ts";
import { plainPath } from "../../values/host-path.ts";
import type { PutRequest } from "./put-request.ts";
import { hashOf, hasSelinux, newFileMode, octal, putCommands, putFunctions } from "./put-script.ts";
import { lines, raw, type Script, script } from "./script.ts";
import { sweep, temporaryName } from "./temporary-files.ts";
import { goTo } from "./walk/go.ts";

export interface NewFile extends Omit<PutRequest, "validate"> {
  readonly content: Buffer;
  /** Shell command that writes the content to its standard output. */
  readonly source: Script;
}

/** A file, and the names that the script has for its parts. */
interface Named extends NewFile {
  /** A function that runs `source`. */
  readonly print: Script;
  /** Variables, without `$`: the temporary file's path, and the final one. */
  readonly temporary: Script;
  readonly target: Script;
}

/**
 * Prints a dot for each file that is in place. Status and standard error are those of `putScript` for the first that is not.
 *
 * @param run names this process among those that write
 */
export function putNewScript(files: readonly NewFile[], run: string): Script {
  const named = files.map((file, i) => ({
    ...file,
    print: raw(`content${i}`),
    temporary: raw(`temp${i}`),
    target: raw(`target${i}`),
  }));
  const alone = (file: Named, i: number) =>
    script`[ \${#placed} -gt ${i} ] || { (${putCommands(file, file.print, run)}) || exit; printf .; }`;
  return script`${putFunctions}
${lines(named.map(({ print, source }) => script`${print}() { ${source}; }`))}
together() {
${together(named, run)}
}
placed=$(together 2>/dev/null)
printf %s "$placed"
[ \${#placed} != ${files.length} ] || exit 0
${lines(named.map(alone))}`;
}

/**
 * `sync -d` is refused by coreutils before 8.24, which would ignore the names and sync all file systems. It need not write modes
 * and owners; a journal has them before the rename, and without one a power failure leaves a private file, as drift. The shell
 * itself writes here, and must outlive a limit on the size of files.
 */
function together(files: readonly Named[], run: string): Script {
  // Without a colon, GNU chown may take `john.doe` for a user and a group.
  if (files.some(({ owner, group }) => owner?.includes(".") && group === undefined)) return raw(":");
  const directories = groupBy(files, ({ path }) => posix.dirname(plainPath(path)));
  const sums = files.map(({ content, temporary }) => `${hashOf(content)}  $${temporary.text}`);
  const all = temporaries(files);
  return script`if ${hasSelinux}; then exit; fi
c3x_refuse() { exit; }
${lines([...directories.values()].map((beside) => locate(beside, run)))}
trap 'rm -f -- ${all}' EXIT
trap 'exit 1' HUP INT TERM PIPE XFSZ
umask 077
set -C
${createPrivate(files.filter(isPrivate))}
${lines(files.map((file) => script`${file.print} ${raw(isPrivate(file) ? ">|" : ">")}"$${file.temporary}" || exit`))}
[ "$(exec sha256sum -- ${all})" = "${raw(sums.join("\n"))}" ] || exit
${forEachValue("chown", files, ownerOf)}
${forEachValue("chmod", files, ({ mode = newFileMode }) => octal(mode))}
sync -d -- ${all} || exit
rename() { ! [ -e "$2" ] && ! [ -L "$2" ] && mv -f -- "$1" "$2" && printf . || exit; }
${lines(files.map(({ temporary, target }) => script`rename "$${temporary}" "$${target}"`))}
trap - EXIT`;
}

const isPrivate = ({ mode = newFileMode }: Named): boolean => (mode & 0o004) === 0;

/** Creates empty temporary files, and gives up if a default ACL lets other users open them: see `private-file.sh`. */
const createPrivate = (files: readonly Named[]): Script =>
  files.length === 0
    ? raw("")
    : script`for file in ${temporaries(files)}; do true >"$file" || exit; done
for bits in $(c3x_exec_stat "$c3x_f_perms" ${temporaries(files)} || echo failed); do [ "\${bits#0}" = 600 ] || exit; done`;

/** Sets the variables of files in one directory. A path that only the trusted can change stays what it is. */
function locate(files: readonly Named[], run: string): Script {
  const variables = ({ path, temporary, target }: Named) =>
    script`${temporary}=$c3x_reached/${temporaryName(path, run)} ${target}=$c3x_reached/${posix.basename(plainPath(path))}`;
  return script`${goTo(files[0]!.path, false)}
[ -z "$c3x_shared" ] || exit
${sweep(files.map(({ path }) => path))}
${lines(files.map(variables))}`;
}

const temporaries = (files: readonly Named[]): Script =>
  raw(files.map(({ temporary }) => `"$${temporary.text}"`).join(" "));

const ownerOf = ({ owner = "", group }: Named): string => (group === undefined ? owner : `${owner}:${group}`);

/** Runs the tool once for each value that is not empty. */
const forEachValue = (tool: string, files: readonly Named[], valueFor: (file: Named) => string): Script =>
  lines(
    [...groupBy(files, valueFor)]
      .filter(([value]) => value !== "")
      .map(([value, alike]) => script`${tool} -- ${value} ${temporaries(alike)} || exit`),
  );
