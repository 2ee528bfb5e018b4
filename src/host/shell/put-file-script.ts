/**
 * @module Builds the script that writes a file on a host. The script writes a temporary file next to the target,
 * verifies it and renames it.
 */

import { hash, randomBytes } from "node:crypto";
import { formatMode } from "../../values/file-mode.ts";
import { capabilities } from "./capabilities.ts";
import { keepCopy } from "./copies/keep-copy.ts";
import copyAndHashLibrary from "./disk/copy-and-hash.sh";
import { syncFile, trySyncFunction } from "./disk/sync-to-disk.ts";
import { beginFileEdit, endEdit } from "./edit/edit-guard.ts";
import inspectOldFile from "./inspect-old-file.sh";
import { largeFileBytes, largeFileHashFunctions } from "./large-file-hashes.ts";
import {
  copyAclToBackup,
  copyAttributes,
  dropInheritedAcl,
  preserveFunctions,
  verifyModeAndOwner,
} from "./preserve-attributes.ts";
import privateFileLibrary from "./private-file.sh";
import type { PutFileRequest } from "./put-file-request.ts";
import refusePlantedLibrary from "./refuse-planted-file.sh";
import renameTemporary from "./rename-temporary.sh";
import { renameOver } from "./replace-by-rename.ts";
import type { Script } from "./script.ts";
import { lines, raw, script } from "./script.ts";
import { registerFragment, registerLibrary } from "./shared-script-fragments.ts";
import { sweep, sweepFunction, temporaryName } from "./temporary-files.ts";
import { switchUserFunctions } from "./users/switch-user.ts";
import validateNewFileLibrary from "./validate-new-file.sh";
import { mayInheritGroup } from "./walk/may-inherit-group.ts";
import { pathRuleFunctions } from "./walk/path-rule.ts";
import { enterParent, walkFunctions } from "./walk/safe-walk.ts";
import { safetyCheckFunctions } from "./walk/safety-checks.ts";
import { requireNoSquattedParent } from "./walk/squatting-check.ts";

/**
 * The script's exit status when it refuses to write the file, for example because the path is unsafe. The reason is
 * printed to standard error.
 */
export const refusedStatus = 71;
/** The exit status for uploaded content that does not match the expected hash. */
export const damagedStatus = 72;
/**
 * The exit status for a file that the `validate` command rejected. Standard error contains that command's output,
 * followed by `(exit status N)`.
 */
export const invalidStatus = 73;

/** The default permission bits of a new file, regardless of the host's umask. */
export const newFileMode = 0o644;

/** The expected file content, as bytes or as a SHA-256 hash and a size in bytes. It is used to verify the upload. */
type ExpectedFileContent = Buffer | { readonly sha256: string; readonly size?: number };

const writeFunctions = registerLibrary(
  lines([preserveFunctions, renameOver, raw(privateFileLibrary), trySyncFunction]),
);

/** Defines the shell functions that {@link putCommands} needs. */
export const putFunctions = lines([walkFunctions, safetyCheckFunctions, sweepFunction, writeFunctions]);

/** Returns a self-contained script that writes a file. It consists of {@link putFunctions} and {@link putCommands}. */
export const putScript: typeof putCommands = (request, source, run) =>
  lines([putFunctions, putCommands(request, source, run)]);

/**
 * Returns the shell commands that write a file and verify its hash. The script must include {@link putFunctions} first.
 *
 * @param source a shell command that writes the content to standard output, or undefined to read standard input
 * @param run the identifier of the current run, which is used in temporary file names
 */
export function putCommands(
  request: PutFileRequest & { readonly content: ExpectedFileContent },
  source: Script | undefined,
  run: string,
): Script {
  const { content } = request;
  const sha256 = hashContent(content);
  const temporary = temporaryName(request.path, run);
  const input = source === undefined ? raw("") : script`${source} | `;
  const size = Buffer.isBuffer(content) ? content.length : (content.size ?? 0);
  if (size >= largeFileBytes) return replaceLargeFile(request, temporary, input, sha256);
  return replaceFile(
    request,
    script`${writeTemporary(script`${input}cat >&4`, temporary, request)}
sum=$(c3x_sha256 exec <"$held") || refuse 'the host needs sha256sum, shasum or openssl'
[ "\${sum%%[ *]*}" = ${sha256} ] || exit ${damagedStatus}`,
  );
}

const syncTemporary = syncFile(raw('"$held"'));

/**
 * Returns the commands that write and verify a large file, and then report its hash so that the next read need not
 * compute it again. The report is omitted if the file was written to after it was hashed, for example by `validate`.
 *
 * Hashing can take as long as the transfer, so the file is read back while it is written and flushed to disk. The sync before
 * the rename then has only metadata left to write.
 */
const replaceLargeFile = (
  request: PutFileRequest,
  temporary: Script,
  input: Script,
  sha256: string,
): Script =>
  script`${largeFileHashFunctions}
${raw(copyAndHashLibrary)}
${replaceFile(
  request,
  script`${writeTemporary(
    script`result=$({ { ${input}c3x_copy_in_parts && { ${syncTemporary}; } && printf written: >&6; } | c3x_hash_parts "$held"; } 6>&1)
[ "\${result%%:*}" = written ]`,
    temporary,
    request,
    true,
  )}
hashed=$(c3x_print_version <&3)
c3x_hash=\${result#*:}
[ -n "$c3x_hash" ] || refuse 'the host needs sha256sum, shasum or openssl'
[ "$c3x_hash" = ${sha256} ] || exit ${damagedStatus}`,
)}
renamed=$(c3x_print_version <&3)
[ "\${renamed%/*}" != "\${hashed%/*}" ] || c3x_report_hash "$renamed"`;

/**
 * Returns a subshell command that writes a file whose content is produced on the host, such as a download or a private
 * key.
 *
 * @param produce a script that writes the content to the path `$held`. If it fails, the old file is left unchanged.
 */
export const produceFile = (request: PutFileRequest, produce: Script): Script =>
  script`(${putFunctions}${replaceFile(
    request,
    script`${writeTemporary(raw(":"), temporaryName(request.path), request, true)}
( ${produce}
) || exit`,
  )})`;

/**
 * Returns the commands that create or replace a file and set its owner, mode and attributes.
 *
 * @param fill a script that creates and fills the temporary file with {@link writeTemporary}
 */
function replaceFile(request: PutFileRequest, fill: Script): Script {
  const { path, mode, owner, group, follow, parents, validate, backup, original, inPlace = false } = request;
  return script`${request.sources === undefined ? raw("") : pathRuleFunctions}
old="" old_mode="" old_owner="" like_mode="" like_owner="" c3x_edit="" temp=
refuse() { printf '%s\n' "$1" >&2; exit ${refusedStatus}; }
c3x_refuse() { c3x_print_error it "$1"; exit ${refusedStatus}; }
${inPlace ? capabilities : raw("")}
trap '[ -z "$temp" ] || rm -f -- "$temp"; ${endEdit}; c3x_remove_created' EXIT
trap 'exit 1' HUP INT TERM PIPE
${enterParent(path, follow, parents)}
${requireNoSquattedParent(request.directoryOwner ?? owner)}
name=./$c3x_name
${raw(inspectOldFile)}${request.isSecret ? distrustOldFile(owner) : raw("")}${request.keyUser ? requireKeyOwner(request.keyUser) : raw("")}
${inPlace ? refuseInPlace : raw("")}
umask 077
${sweep([path])}
${fill}
${validate === undefined ? raw("") : prepareValidation(validate, request)}
${checkUntrustedOwner(request)}
${setOwnership(owner, group)}
${inPlace ? raw("") : copyAttributes(request)}
${dropInheritedAcl(request)}
${mode === undefined ? script`chmod -- "\${like_mode:-${newFileMode.toString(8)}}" "$held" || exit 1` : script`chmod -- ${formatMode(mode)} "$held" || exit 1`}
${inPlace ? raw("") : verifyModeAndOwner(request)}${request.mustBeReadable ? requireReadable : raw("")}
if [ -z "$old" ]; then c3x_label f "$name" "$held"; ${inPlace ? raw("") : raw('else c3x_copy_label "$name" "$held"; ')}fi || exit ${refusedStatus}
${validate === undefined ? raw("") : raw("c3x_validate_in_place")}
${syncTemporary}
${original === undefined ? raw("") : beginFileEdit(path, original)}
${keepCopy(raw('"$held"'), request.isSecret)}
${backup ? backUpOldFile(inPlace) : raw("")}
${inPlace ? overwriteOrRename(request, raw(renameTemporary)) : raw(renameTemporary)}
${original === undefined ? raw("") : endEdit}
`;
}

export const hashContent = (content: ExpectedFileContent): string =>
  Buffer.isBuffer(content) ? hash("sha256", content) : content.sha256;

const refuseInPlace = raw(
  `[ -z "$c3x_shared" ] || [ -z "$old" ] || refuse "overwriting it in place is unsafe, because $(c3x_explain_writers)"`,
);

const requireKeyOwner = (user: string): Script => script`
c3x_find_id passwd ${user}
! c3x_find_key_owner "\${old_owner%:*}" || [ "$c3x_id" = " $c3x_key_owner" ] ||
  refuse "it now belongs to another user (UID $c3x_key_owner). Find out who changed its path"`;

const requireReadable = raw(`
# shellcheck disable=SC2046 # Each field of the output is an argument.
[ -z "$c3x_shared" ] || c3x_is_safe_to read $(c3x_exec_stat "$c3x_f_mode %u 1 %g" -L "$held") ||
  refuse "it would be a private file that later runs cannot read safely, because $(c3x_explain_writers)"`);

const makePrivate = raw('c3x_make_private "$temp" "$held"');

/**
 * Writes the temporary file and sets `$held` to a path to it that is safe from symlink attacks.
 *
 * That path is `/proc/self/fd/3`, a read-only descriptor. No write descriptor stays open, because the validation
 * command may execute the file. Without `/proc`, the file name is used instead, provided that other users cannot modify
 * the directory.
 *
 * To save a process, the default ACL check is skipped if the file will be world-readable and other users cannot modify
 * the directory.
 *
 * @param copy a command that writes the content to descriptor 4
 * @param isAlwaysPrivate whether to check the default ACL in any case, because the file stays open for a long time
 */
const writeTemporary = (
  copy: Script,
  temporary: Script,
  { mode }: PutFileRequest,
  isAlwaysPrivate = false,
): Script => script`temp=./${temporary}
set -C
exec 4>"$temp" || { temp=; exit 1; }
set +C
held=/proc/self/fd/4
if ! [ -e "$held" ]; then
  [ -z "$c3x_shared" ] || refuse 'other users can write to its directory, so a safe write requires /proc'
  held=$temp
fi
${isAlwaysPrivate ? makePrivate : script`case $c3x_shared:${mode === undefined ? raw("$like_mode") : formatMode(mode)} in : | :*[4-7]) ;; *) ${makePrivate}; esac`}
${copy} || exit 1
exec 3<"$held" 4>&- || exit 1
[ "$held" = "$temp" ] || held=/proc/self/fd/3`;

const validationFunctions = registerLibrary(lines([switchUserFunctions, raw(validateNewFileLibrary)]));

/**
 * Defines the function that runs the `validate` command, chooses its user, and runs it if it cannot wait until the file
 * has its owner and mode. See `validate-new-file.sh`.
 */
function prepareValidation(command: string, request: PutFileRequest): Script {
  const { mode, owner, sources = [], sourceUid = 0 } = request;
  const text = command.replace(/%([%s])/g, (_, placeholder) => (placeholder === "%" ? "%" : '"$c3x_file"'));
  return script`${validationFunctions}
c3x_validate() {
  (export c3x_file="$1"; c3x_as_user ${text}) >&2 3<&- && return
  c3x_rejected=$?
  [ -z "$c3x_user" ] || echo "The command ran as $c3x_user, because an unprivileged user can change the content." >&2
  case $c3x_rejected in 126 | 127) printf '\036cause=not-started\n' >&2 ;; *) echo "(exit status $c3x_rejected)" >&2 ;; esac
  exit ${invalidStatus}
}
c3x_find_new_owner ${owner ?? ""}
${sources.length === 0 ? raw("") : script`c3x_choose_validator ${owner ?? ""} ${sourceUid} ${sources} || exit ${refusedStatus}`}
c3x_validate_early ${mode === undefined ? script`"\${like_mode:-${raw(formatMode(newFileMode))}}"` : formatMode(mode)}`;
}

/**
 * Backs up the old file under an unpredictable name, as a hard link if possible and otherwise as a copy.
 *
 * In a shared directory, the backup is copied from an open descriptor into a newly created file. The open file must
 * still have the owner, mode and link count that were inspected earlier, because the backup receives that owner and
 * mode. Otherwise, the directory's owner could substitute a link to one of root's files and obtain its content.
 */
const backUpOldFile = (inPlace: boolean): Script => script`if [ -n "$old" ]; then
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

/** Restores the setuid and setgid bits, which the kernel clears when a file is written to or its owner changes. */
const restoreSetIdBits = raw('case $old_mode in [2467]???) chmod -- "$old_mode" "$name" || exit 1 ;; esac');

/**
 * Returns shell code that overwrites an existing file in place, or runs the `rename` script if the file does not exist
 * yet. An existing file keeps its owner and mode unless the request sets them.
 */
function overwriteOrRename({ mode, owner, group }: PutFileRequest, rename: Script): Script {
  const chown =
    owner === undefined && group === undefined
      ? raw("")
      : script`chown -- ${`${owner ?? ""}${group === undefined ? "" : `:${group}`}`} "$name" || exit 1`;
  const chmod =
    mode === undefined ? restoreSetIdBits : script`chmod -- ${formatMode(mode)} "$name" || exit 1`;
  return script`if [ -n "$old" ]; then
  ( : >>"$name" ) || exit 1
  c3x_save_caps "$name"
  cat <"$held" >"$name" || refuse 'it was only partially overwritten and is now corrupt. The disk may be full or failing. Fix it and apply again'
  ${chown}
  ${chmod}
  c3x_restore_caps "$name" || exit 1
  ${syncFile(raw('"$name"'))}
else
${rename}
fi`;
}

/** Resets the group that a new file has inherited from a setgid directory, unless the file may keep it. */
const resetInheritedGroup = (owner: string | undefined): Script => script`elif [ -g . ]; then
  ${mayInheritGroup(owner)} || chgrp -- "$(id -g)" "$held" || exit 1`;

/** A user can also move a readable file of root to the path. {@link checkUntrustedOwner} handles the remaining case. */
const distrustOldFile = (owner: string | undefined): Script => script`
[ -z "$c3x_shared" ] || ${owner === undefined ? raw("") : raw('{ [ -n "$old" ] && ! c3x_is_trusted "${old_owner%:*}"; } || ')}like_owner="" like_mode=600`;

const refusePlantedFile = registerFragment(raw(refusePlantedLibrary));

/**
 * Prevents an untrusted user from obtaining the new content by planting the old file in a shared directory.
 *
 * The new file normally inherits the owner, group, mode and ACL of the old one. If the request sets no owner, the old
 * file must pass `refuse-planted-file.sh`. If the request sets an owner, the attributes are inherited only if
 * the old file has that owner.
 */
const checkUntrustedOwner = ({
  owner,
  isSecret,
}: PutFileRequest): Script => script`if [ -n "$old" ] && [ -n "$c3x_shared" ] && ! c3x_is_trusted "\${old_owner%:*}"; then
${
  owner === undefined
    ? refusePlantedFile
    : script`  chown -- ${owner} "$held" || exit 1
  [ "$(c3x_exec_stat %u -L "$held")" = "\${old_owner%:*}" ] || like_owner="" like_mode=${raw(isSecret ? "600" : "")}`
}
fi`;

/**
 * Sets the owner and group of the new file, which default to the old file's. When the old ownership is kept and already
 * matches, chown is skipped, because the user may not be allowed to run it.
 */
function setOwnership(owner: string | undefined, group: string | undefined): Script {
  const keep = script`if [ -n "$like_owner" ]; then
  [ -z "$c3x_shared" ] && [ -O "$name" ] && [ -G "$name" ] && [ -O "$held" ] && [ -G "$held" ] ||
    [ "$(c3x_exec_stat %u:%g -L "$held")" = "$like_owner" ] || chown -- "$like_owner" "$held" || exit 1
${group === undefined ? resetInheritedGroup(owner) : raw("")}
fi`;
  if (owner === undefined && group === undefined) return keep;
  // Always pass both the owner and the group. If one is omitted, BusyBox chown takes it from the /proc/self/fd symlink
  // instead of from the file.
  const isPartial = owner === undefined || group === undefined;
  return script`${keep}
${isPartial ? script`has=\${like_owner:-$(c3x_exec_stat %u:%g -L "$held")} || exit 1` : raw("")}
chown -- ${owner ?? script`"\${has%:*}"`}:${group ?? script`"\${has#*:}"`} "$held" || exit 1`;
}
