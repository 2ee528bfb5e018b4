/**
 * @module Checks for inputs that may belong to a user other than root, such as the socket or the CA certificate of a service.
 * `trusted-tree.ts` has the strict rule. Each export is a command that prints the reason to standard error if it fails.
 */

import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import ownedInputsLibrary from "./owned-inputs.sh";
import { trustChecks } from "./trusted-tree.ts";

const functions = lines([trustChecks, raw(ownedInputsLibrary)]);

/** Accepts a user's socket or key in that user's directory, but no path that an arbitrary user can create or redirect. */
export const checkOwnedPath = (path: string): Script => script`(${functions}
c3x_require_owned any ${path})`;

/** Accepts the socket of a server, unless an ordinary user could have created it or a directory above it in a place such as `/tmp`. */
export const checkServerSocket = (path: string): Script => script`(${functions}
c3x_require_owned server ${path})`;

/** Accepts paths of any owner and mode, unless one leads through a user's symbolic link to an object of another owner. */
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
 * Accepts the certificate or key of a certificate authority if only root, the effective user and system accounts can modify it.
 * Services such as Elasticsearch and Vault own the authority that they generate.
 *
 * @param user name or uid of one more trusted user
 */
export const checkAuthorityFiles = (paths: readonly string[], user = "0"): Script => script`(${functions}
for file in ${paths}; do
  c3x_require_trusted_for ${user} "$file" 2>/dev/null || c3x_require_owned system "$file" || exit
done)`;

/**
 * Accepts the sources of a file if only root, the effective user and a user who controls that file anyway can modify them.
 * That user is the file's owner or the owner of its directory.
 *
 * @param directory the directory of the file
 * @param owner name or uid of the file's owner; undefined for a new file of the effective user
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
