/**
 * @module Builds a shell script that creates several new files in one batch, to start fewer processes on the host. It
 * runs `sha256sum` and `sync` once, and `chmod` or `chown` once per distinct mode or owner. The files are then renamed
 * into place in order.
 *
 * Batching requires that SELinux is disabled and that other users cannot modify the directories. Otherwise, or after a
 * failure, the remaining files are written one at a time by `put-file-script.ts`, which also reports the cause of a
 * failure.
 */
import { posix } from "node:path";
import { formatMode } from "../../values/file-mode.ts";
import { removeExtraSlashes } from "../../values/host-path.ts";
import type { PutFileRequest } from "./put-file-request.ts";
import { hashContent, newFileMode, putCommands, putFunctions } from "./put-file-script.ts";
import renameNewLibrary from "./rename-new.sh";
import { lines, raw, type Script, script } from "./script.ts";
import { sweep, temporaryName } from "./temporary-files.ts";
import { enterParent } from "./walk/safe-walk.ts";

export interface FileToCreate extends Omit<PutFileRequest, "validate"> {
  readonly content: Buffer;
  /** A shell command that writes the content to standard output. */
  readonly source: Script;
}

/** A new file together with the shell identifiers that the script uses for it. */
interface FileWithShellVariables extends FileToCreate {
  /** The name of the shell function that runs `source`. */
  readonly print: Script;
  /** The name of the shell variable that holds the temporary path. `target` is the variable for the final path. */
  readonly temporary: Script;
  readonly target: Script;
}

/**
 * Returns a script that creates the files in order and prints a dot for each completed file. If a file fails, the exit
 * status and standard error are the same as for `putScript`.
 *
 * @param run the identifier of the current run, which is used in temporary file names
 */
export function putNewScript(files: readonly FileToCreate[], run: string): Script {
  const named = files.map((file, i) => ({
    ...file,
    print: raw(`content${i}`),
    temporary: raw(`temp${i}`),
    target: raw(`target${i}`),
  }));
  const putSingleFile = (file: FileWithShellVariables, i: number) =>
    script`[ \${#placed} -gt ${i} ] || { (${putCommands(file, file.print, run)}) || exit; printf .; }`;
  return script`${putFunctions}
${lines(named.map(({ print, source }) => script`${print}() { ${source}; }`))}
together() {
${putAllAtOnce(named, run)}
}
placed=$(together 2>/dev/null)
printf %s "$placed"
[ \${#placed} != ${files.length} ] || exit 0
${lines(named.map(putSingleFile))}`;
}

/**
 * Returns the fast path, which writes, verifies, syncs and renames all files as one batch.
 *
 * It uses `sync -d` because coreutils before 8.24 rejects that option, whereas a plain `sync FILE` would flush every
 * file system. `-d` may not flush modes and owners, but a journaling file system commits them before the rename. On
 * other file systems, a power failure can leave a file with private permissions, which the next plan reports as drift.
 *
 * SIGXFSZ is trapped because the shell itself writes the files.
 */
function putAllAtOnce(files: readonly FileWithShellVariables[], run: string): Script {
  // Without a colon, GNU chown may interpret `john.doe` as a user and a group.
  if (files.some(({ owner, group }) => owner?.includes(".") && group === undefined)) return raw(":");
  const directories = Map.groupBy(files, ({ path }) => posix.dirname(removeExtraSlashes(path)));
  const sums = files.map(({ content, temporary }) => `${hashContent(content)}  $${temporary.text}`);
  const all = listTemporaryPaths(files);
  return script`if c3x_has_selinux; then exit; fi
c3x_refuse() { exit; }
${lines([...directories.values()].map((siblings) => assignPaths(siblings, run)))}
trap 'rm -f -- ${all}' EXIT
trap 'exit 1' HUP INT TERM PIPE XFSZ
umask 077
set -C
${createPrivate(files.filter(isPrivate))}
${lines(files.map((file) => script`${file.print} ${raw(isPrivate(file) ? ">|" : ">")}"$${file.temporary}" || exit`))}
[ "$(exec sha256sum -- ${all})" = "${raw(sums.join("\n"))}" ] || exit
${forEachValue("chown", files, formatOwner)}
${forEachValue("chmod", files, ({ mode = newFileMode }) => formatMode(mode))}
sync -d -- ${all} || exit
${raw(renameNewLibrary)}
c3x_rename_new ${raw(files.map(({ temporary, target }) => `"$${temporary.text}" "$${target.text}"`).join(" "))} || exit
trap - EXIT`;
}

const isPrivate = ({ mode = newFileMode }: FileWithShellVariables): boolean => (mode & 0o004) === 0;

/** Creates empty temporary files, and exits if a default ACL lets other users open them. See `private-file.sh`. */
const createPrivate = (files: readonly FileWithShellVariables[]): Script =>
  files.length === 0
    ? raw("")
    : script`for file in ${listTemporaryPaths(files)}; do true >"$file" || exit; done
for bits in $(c3x_exec_stat "$c3x_f_perms" ${listTemporaryPaths(files)} || echo failed); do [ "\${bits#0}" = 600 ] || exit; done`;

/**
 * Returns shell code that assigns the temporary and final path of each file in one directory to variables. The script
 * exits if untrusted users can modify the directory, so absolute paths are safe to use.
 */
function assignPaths(files: readonly FileWithShellVariables[], run: string): Script {
  const variables = ({ path, temporary, target }: FileWithShellVariables) =>
    script`${temporary}=$c3x_reached/${temporaryName(path, run)} ${target}=$c3x_reached/${posix.basename(removeExtraSlashes(path))}`;
  return script`${enterParent(files[0]!.path, false)}
[ -z "$c3x_shared" ] || exit
${sweep(files.map(({ path }) => path))}
${lines(files.map(variables))}`;
}

const listTemporaryPaths = (files: readonly FileWithShellVariables[]): Script =>
  raw(files.map(({ temporary }) => `"$${temporary.text}"`).join(" "));

const formatOwner = ({ owner = "", group }: FileWithShellVariables): string =>
  group === undefined ? owner : `${owner}:${group}`;

/**
 * Runs `tool` (such as chmod) once per distinct value (such as a mode), passing all temporary files that need that
 * value. Empty values are skipped.
 */
const forEachValue = (
  tool: string,
  files: readonly FileWithShellVariables[],
  valueFor: (file: FileWithShellVariables) => string,
): Script =>
  lines(
    [...Map.groupBy(files, valueFor)]
      .filter(([value]) => value !== "")
      .map(([value, matching]) => script`${tool} -- ${value} ${listTemporaryPaths(matching)} || exit`),
  );
