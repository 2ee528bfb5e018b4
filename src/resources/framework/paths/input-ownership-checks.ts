/**
 * @module Security checks for files that a non-root user may legitimately own, such as a service's socket or CA
 * certificate. Each function returns a shell command that prints the reason to standard error if the check fails. For
 * files that only root and the effective user should control, use `trusted-tree.ts`.
 */

import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import ownedInputsLibrary from "./owned-inputs.sh";
import { trustChecks } from "./trusted-tree.ts";

const functions = lines([trustChecks, raw(ownedInputsLibrary)]);

/**
 * Returns a shell check for a path such as a socket or key in a user's directory. Any user may own the path, but the
 * check fails if a different user could create or redirect it.
 */
export const checkOwnedPath = (path: string): Script => script`(${functions}
c3x_require_owned any ${path})`;

/**
 * Returns a check that rejects a server's socket if an ordinary user could have created it, or one of its parents, in a
 * directory such as `/tmp`.
 */
export const checkServerSocket = (path: string): Script => script`(${functions}
c3x_require_owned server ${path})`;

/**
 * Returns a shell check against symlink attacks. It fails if a path goes through a user's symlink but ends at an object
 * that the user does not own. Permissions are not checked.
 */
export const checkUserLinks = (paths: readonly string[]): Script => script`(${trustChecks}
set -f
IFS='
'
for path in ${paths}; do
  ancestors=$IFS/
  c3x_trace "$path"
  # shellcheck disable=SC2086 # The list is split at newlines only, and pathname expansion is off.
  owner=$(stat -c %u -- "$at") && link=$(find $ancestors -prune -type l ! -user 0 ! -user "$owner") || exit
  [ -z "$link" ] || {
    printf '%s\n' "\${link%%"$IFS"*} is another user's symbolic link, which redirects $path to files of a different owner. If that is intended, use the link's target instead" >&2
    exit 1
  }
done)`;

/**
 * Returns a check that only root, the effective user and system accounts can modify the certificate or key of a
 * certificate authority. System accounts are trusted because services such as Elasticsearch and Vault own the CA files
 * that they generate.
 *
 * @param user the name or UID of an additional trusted user
 */
export const checkAuthorityFiles = (paths: readonly string[], user = "0"): Script => script`(${functions}
for file in ${paths}; do
  c3x_require_trusted_for ${user} "$file" 2>/dev/null || c3x_require_owned system "$file" || exit
done)`;

/**
 * Returns a shell check that fails if an untrusted user can modify the source files that a destination file is built
 * from. The trusted users are root, the effective user, and the owner of the destination or its directory, who can
 * change the destination anyway.
 *
 * @param directory the directory of the destination file
 * @param owner the name or UID of the destination's owner, or undefined for a new file that belongs to the effective
 *   user
 */
export const checkSourcesOfFile = (
  sources: readonly string[],
  directory: string,
  owner: string | undefined,
): Script => script`(${functions}
set -- ${sources}
${owner === undefined ? raw("") : script`c3x_require_trusted_for ${owner} "$@" 2>/dev/null && exit`}
directory=${directory}
while ! [ -e "$directory/" ] && [ -n "$directory" ]; do directory=\${directory%/*}; done
c3x_require_trusted_for "$(stat -c %u -- "$directory/")" "$@")`;
