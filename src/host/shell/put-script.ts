/**
 * @module The script that puts a file in place on the host: temporary file beside the target, verified, then renamed.
 */

import { createHash, randomBytes } from "node:crypto";
import { capabilities } from "./capabilities.ts";
import inspectOldFile from "./inspect-old-file.sh";
import {
  copyAclToBackup,
  copyAttributes,
  dropInheritedAcl,
  preserveFunctions,
  verifyModeAndOwner,
} from "./preserve-attributes.ts";
import privateFileLibrary from "./private-file.sh";
import type { PutRequest } from "./put-request.ts";
import { renameOver } from "./rename-over.ts";
import renameTemporary from "./rename-temporary.sh";
import { sentOnce } from "./repeated-passages.ts";
import type { Script } from "./script.ts";
import { lines, raw, script } from "./script.ts";
import { sweep, sweepFunction, temporaryName } from "./temporary-files.ts";
import { goTo, walk } from "./walk/go.ts";
import { held } from "./walk/held.ts";
import { requireNoSquattedParent } from "./walk/squatted-test.ts";

/** Exit status of the script where `stderr` holds the reason in our own words. */
export const refusedStatus = 71;
/** Exit status where the file that arrived is not the one that was sent. */
export const damagedStatus = 72;
/** Exit status where the request's own check refused the file; `stderr` holds what it reported. */
export const invalidStatus = 73;

/** Permission bits of a new file for which none are asked; whatever the host's umask is. */
export const newFileMode = 0o644;

/** What must arrive: the bytes, or their SHA-256. */
type Expected = Buffer | { readonly sha256: string };

const writeFunctions = sentOnce(lines([preserveFunctions, renameOver, raw(privateFileLibrary)]));

/** The definitions that {@link putCommands} needs. */
export const putFunctions = lines([walk, held, sweepFunction, writeFunctions]);

export const putScript: typeof putCommands = (request, source, run) =>
  lines([putFunctions, putCommands(request, source, run)]);

/**
 * @param source shell command that writes the content to its standard output
 * @param run names this process among those that write
 */
export function putCommands(
  request: PutRequest & { readonly content: Expected },
  source: Script,
  run: string,
): Script {
  const sha256 = hashOf(request.content);
  return replaceFile(
    request,
    script`${write(source, temporaryName(request.path, run), request)}
sum=$(c3x_sha256 exec <"$held") || refuse 'the host needs sha256sum, shasum or openssl'
[ "\${sum%%[ *]*}" = ${sha256} ] || exit ${damagedStatus}`,
  );
}

/**
 * Puts a file in place whose content the host produces itself: a download, a private key. One command, a subshell.
 *
 * @param produce writes the content to the path `$held`, which only the acting user can read. If it fails, the old file stays.
 */
export const produceFile = (request: PutRequest, produce: Script): Script =>
  script`(${putFunctions}${replaceFile(
    request,
    script`${write(raw(":"), temporaryName(request.path), request)}
( ${produce}
) || exit`,
  )})`;

/** @param fill creates the temporary file with its content, by {@link write} */
function replaceFile(request: PutRequest, fill: Script): Script {
  const { path, mode, owner, group, follow, parents, validate, backup, inPlace = false } = request;
  return script`
old="" old_mode="" old_owner="" like_mode="" like_owner="" temp=
refuse() { printf '%s\n' "$1" >&2; exit ${refusedStatus}; }
c3x_refuse() { c3x_print_error it "$1"; exit ${refusedStatus}; }
${inPlace ? capabilities : raw("")}
trap '[ -z "$temp" ] || rm -f -- "$temp"; c3x_remove_created' EXIT
trap 'exit 1' HUP INT TERM PIPE
${goTo(path, follow, parents)}
${requireNoSquattedParent(request.directoryOwner ?? owner)}
name=./$c3x_name
${raw(inspectOldFile)}
${inPlace ? refuseInPlace : raw("")}
umask 077
${sweep([path])}
${fill}
${validate === undefined ? raw("") : script`[ -z "$c3x_shared" ] || { ${validateCopy(validate)}; }`}
${strangers(owner)}
${ownership(owner, group)}
${inPlace ? raw("") : copyAttributes}
${dropInheritedAcl(request)}
${mode === undefined ? script`chmod -- "\${like_mode:-${newFileMode.toString(8)}}" "$held" || exit 1` : script`chmod -- ${octal(mode)} "$held" || exit 1`}
${inPlace ? raw("") : verifyModeAndOwner(request)}
${
  inPlace
    ? script`if [ -z "$old" ]; then
${keepLabel}
fi`
    : keepLabel
}
${validate === undefined ? raw("") : script`[ -n "$c3x_shared" ] || { ${validateHere(validate)}; }`}
dd if=/dev/null of="$held" conv=notrunc,fsync 2>/dev/null || sync
${backup ? keepOld(inPlace) : raw("")}
${inPlace ? overwriteOr(request, raw(renameTemporary)) : raw(renameTemporary)}
`;
}

export const octal = (mode: number): string => mode.toString(8).padStart(4, "0");

export const hashOf = (content: Expected): string =>
  Buffer.isBuffer(content) ? createHash("sha256").update(content).digest("hex") : content.sha256;

const refuseInPlace = raw(
  `[ -z "$c3x_shared" ] || [ -z "$old" ] || refuse 'overwriting it in place is unsafe because other users can write to its directory. Remove unsafe_write'`,
);

/**
 * From here on the new file is what is open as descriptor 3, by a name that no one else can turn to something else. (It is
 * not open for writing any more: a validation may run it.) Where there is no such name, nobody else may have the directory.
 * The check for a default ACL costs a process, so it is skipped for a world-readable file in a directory that is not shared.
 */
const write = (source: Script, temporary: Script, { mode }: PutRequest): Script => script`temp=./${temporary}
set -C
exec 4>"$temp" || { temp=; exit 1; }
set +C
held=/proc/self/fd/4
if ! [ -e "$held" ]; then
  [ -z "$c3x_shared" ] || refuse 'other users can write to its directory, so a safe write requires /proc'
  held=$temp
fi
case $c3x_shared:${mode === undefined ? raw("$like_mode") : octal(mode)} in : | :*[4-7]) ;; *) c3x_make_private "$temp" "$held"; esac
${source} | cat >&4 || exit 1
exec 3<"$held" 4>&- || exit 1
[ "$held" = "$temp" ] || held=/proc/self/fd/3`;

/** The user's command, in a subshell: what it says, it says to us; what it sets, it keeps. */
const validation = (command: string, file: string): Script => {
  const text = command.replace(/%([%s])/g, (_, what) => (what === "%" ? "%" : file));
  return script`( eval ${text} ) </dev/null >&2 3<&- || { case $? in 126 | 127) printf '\036cause=not-started\n' >&2 ;; esac; exit ${invalidStatus}; }`;
};

/** Beside the file that it is to replace, as those programs want it that look for others there. */
const validateHere = (command: string): Script => script`file=$c3x_reached/\${temp#./}
${validation(command, '"$file"')}`;

/** Where others can change names, a copy that nobody else can reach, made before anybody else can write to the file. */
const validateCopy = (command: string): Script => script`copy=$(mktemp -d) || exit 1
trap 'rm -rf -- "$copy"; rm -f -- "$temp"; c3x_remove_created' EXIT
cat <"$held" >"$copy/$c3x_name" || exit 1
${validation(command, '"$copy/$c3x_name"')}
rm -rf -- "$copy"`;

/**
 * A second name for the old file, which the rename leaves alone; a copy where there can be none. The name is new: its end is
 * not to be predicted. Where others can change names, a copy into a file that nobody else has made: of what is open, which
 * must have owner, mode and names of what was looked at, since the copy gets those. Else the directory's owner could link to
 * a file of root's by then, and would be given what is in it.
 */
const keepOld = (inPlace: boolean): Script => script`if [ -n "$old" ]; then
  kept=$name.$(date -u +%Y-%m-%dT%H%M%SZ)-${randomBytes(8).toString("hex")}~
  if [ -z "$c3x_shared" ]; then
    ${inPlace ? raw("") : raw('ln -- "$name" "$kept" 2>/dev/null ||')} {
      cp -p -- "$name" "$kept" || exit 1
      ${copyAclToBackup(raw('"$kept"'))}
    }
  else
    c3x_back_up_fd() {
    # shellcheck disable=SC2046 # Each field of the output is an argument.
    set -- $(c3x_stat_fd)
    # shellcheck disable=SC2015 # A failure of any of the conditions is an error.
    [ "$1 $2 $3 $4 $6" = "$old" ] && c3x_is_fd_safe_to touch "$@" || c3x_refuse 'changed while it was being checked'
    set -C
    exec 4>"$kept" || exit 1
    set +C
    c3x_make_private "$kept" /proc/self/fd/4
    cat <&5 >&4 || exit 1
    [ "$(c3x_exec_stat %u:%g -L /proc/self/fd/4)" = "$old_owner" ] || chown -- "$old_owner" /proc/self/fd/4 || exit 1
    ${copyAclToBackup(raw("/proc/self/fd/4 closed"))}
    chmod -- "$old_mode" /proc/self/fd/4 || exit 1
    exec 4>&-; }
    c3x_with_open_file c3x_back_up_fd || exit
  fi
fi`;

/** Owners and writers take them away: set again as they were. */
const keepSetId = raw('case $old_mode in [2467]???) chmod -- "$old_mode" "$name" || exit 1 ;; esac');

/** Writes over a file that is there: by itself it has the owner and the mode that are not asked for. */
function overwriteOr({ mode, owner, group }: PutRequest, rename: Script): Script {
  const chown =
    owner === undefined && group === undefined
      ? raw("")
      : script`chown -- ${`${owner ?? ""}${group === undefined ? "" : `:${group}`}`} "$name" || exit 1`;
  const chmod = mode === undefined ? keepSetId : script`chmod -- ${octal(mode)} "$name" || exit 1`;
  return script`if [ -n "$old" ]; then
  ( : >>"$name" ) || exit 1
  c3x_save_caps "$name"
  cat <"$held" >"$name" || refuse 'it was only partially overwritten and is now corrupt. The disk may be full or failing. Fix it and apply again'
  ${chown}
  ${chmod}
  c3x_restore_caps "$name" || exit 1
  dd if=/dev/null of="$name" conv=notrunc,fsync 2>/dev/null || sync
else
${rename}
fi`;
}

/** A condition. */
export const hasSelinux = raw(
  "{ command -v selinuxenabled >/dev/null 2>&1 && selinuxenabled; } || [ -e /sys/fs/selinux/enforce ]",
);

/**
 * The label of the file it replaces, or what the policy has for a new one of that name: selinuxenabled(8), chcon(1),
 * matchpathcon(8). Some file systems have no labels; where there are some, one that cannot be kept would let nobody use
 * the file.
 */
const keepLabel = sentOnce(script`if ${hasSelinux}; then
  messages=
  if [ -n "$old" ]; then messages=$(chcon --reference="$name" -- "$held" 2>&1)
  elif context=$(matchpathcon -n "$c3x_reached/$c3x_name" 2>/dev/null); then messages=$(chcon -- "$context" "$held" 2>&1)
  fi || case $messages in
    *'not supported'*) ;;
    *) refuse "its SELinux label cannot be set: $messages" ;;
  esac
fi`);

/** A directory of somebody else that hands its group on does not decide who may read a new file. */
const ownGroup = raw(`elif [ -g . ] && ! c3x_is_trusted "$c3x_owner"; then
  chgrp -- "$(id -g)" "$held" || exit 1`);

/**
 * Where others can write, who put the old file there decides about its owner, group, mode and access control list, and gets
 * the new content by them. They are kept for the owner of the directory, who has all that is in it; from anybody else's only
 * for that user, who must be asked for.
 */
const strangers = (
  owner: string | undefined,
): Script => script`if [ -n "$old" ] && [ -n "$c3x_shared" ] && ! c3x_is_trusted "\${old_owner%:*}"; then
${
  owner === undefined
    ? raw(
        `  [ "\${old_owner%:*}" = "$c3x_owner" ] || refuse "it is owned by user \${old_owner%:*}, who may have planted it to read the new content. Set owner, or chown it to root manually"`,
      )
    : script`  chown -- ${owner} "$held" || exit 1
  [ "$(c3x_exec_stat %u -L "$held")" = "\${old_owner%:*}" ] || like_owner="" like_mode=`
}
fi`;

/** What is asked for; else as the old file had it. Not called at all where it is so already, for users without the right. */
function ownership(owner: string | undefined, group: string | undefined): Script {
  const keep = script`if [ -n "$like_owner" ]; then
  [ -z "$c3x_shared" ] && [ -O "$name" ] && [ -G "$name" ] && [ -O "$held" ] && [ -G "$held" ] ||
    [ "$(c3x_exec_stat %u:%g -L "$held")" = "$like_owner" ] || chown -- "$like_owner" "$held" || exit 1
${group === undefined ? ownGroup : raw("")}
fi`;
  if (owner === undefined && group === undefined) return keep;
  // Always both: busybox's chown takes a missing half from the link in /proc, not from the file.
  const isHalf = owner === undefined || group === undefined;
  return script`${keep}
${isHalf ? script`has=\${like_owner:-$(c3x_exec_stat %u:%g -L "$held")} || exit 1` : raw("")}
chown -- ${owner ?? script`"\${has%:*}"`}:${group ?? script`"\${has#*:}"`} "$held" || exit 1`;
}
