/**
 * @module Checks for inputs that may belong to a user other than root, such as the socket or the CA certificate of a service.
 * `trusted-tree.ts` has the strict rule. Each export is a command that prints the reason to standard error if it fails.
 */
import { raw, type Script, script } from "../../../host/shell/script.ts";
import { trustChecks } from "./trusted-tree.ts";

/**
 * awk: counts the ordinary users who can write to the current object as its owner or through its group, together with the owner of
 * the input. A group that is not in group(5) counts as many users, unless it has the number of one of those owners.
 */
const countWriters = `function addWriter(id) { if (id >= 1000 && id != me && !(id in writers)) { writers[id] = 1; total++ } }
function countWriters(  line, field, uids, members, i, listed) {
  split("", writers); total = 0; addWriter($1); addWriter(owner)
  while ((getline line <"/etc/passwd") > 0) { split(line, field, ":"); uids[field[1]] = field[3]; if (field[4] == $2) addWriter(field[3] + 0) }
  while ((getline line <"/etc/group") > 0) {
    split(line, field, ":")
    if (field[3] != $2) continue
    listed = 1
    for (i = split(field[4], members, ","); i > 0; i--) if (members[i] in uids) addWriter(uids[members[i]] + 0); else total++
  }
  close("/etc/passwd"); close("/etc/group")
  return listed || $2 == $1 || $2 == owner ? total : 2
}`;

/**
 * awk over `stat -c '%u %g %A %n'` of a path's components, parents first: prints the first one that another user controls.
 * Write access to a socket only allows connections. System accounts have IDs below 1000 (login.defs(5)). Group 100 is `users`,
 * and the write bit of group 0 is usually the mask of an ACL. `acls` has the components' lines of `ls -l`, which marks an ACL with `+`.
 * A user can move a link of root's from their home into a sticky directory, so such a link must not lead to a user's object.
 */
const firstExposed = String.raw`${countWriters}
BEGIN { for (i = split(ENVIRON["acls"], rows, "\n"); i > 0; i--) if (substr(rows[i], 11, 1) == "+") hasAcl[substr(rows[i], index(rows[i], "/"))] = 1 }
{
  path = substr($0, length($1 $2 $3) + 4); parent = path; sub(/\/[^\/]*$/, "", parent)
  foreign = $1 != 0 && $1 != me
  shared = accounts != "server" && $3 ~ /^[^ls]....w/ && (path in hasAcl || countWriters() > (accounts == "any"))
  if (shared || $3 ~ /^[^ls].......w/) { public[path] = 1; bad = $3 !~ /^d.*[tT]$/ || path == ENVIRON["at"] }
  if (parent in public && (foreign && (accounts != "server" || $1 >= 1000) || $3 ~ /^l/ && owner >= 1000 && owner != me)) bad = 1
  if (foreign && $3 ~ /^l/ && $1 != owner) bad = 1
  if (accounts == "system" && (foreign && $1 >= 1000 || $3 ~ /^[^l]....w/ && ($2 == 0 || $2 == 100 || $2 >= 1000))) bad = 1
  if (bad) { print path; exit }
}`;

/**
 * - `c3x_require_owned ACCOUNTS PATH` accepts a path that belongs to `any` account or only to `system` accounts, unless other users
 *   can create or modify it, or it leads through a user's link to an object of someone else. `server` is like `any`, but also
 *   trusts the members of a directory's group, and a system account's entry in a directory such as `/tmp`.
 * - `c3x_require_trusted_for USER PATH…` is `c3x_require_trusted`, with which root also trusts USER (a name or a uid).
 */
const functions = script`${trustChecks}
c3x_require_owned() (
  export LC_ALL=C
  set -f
  IFS='
'
  ancestors=$IFS/
  c3x_trace "$2"
  owner=$(stat -c %u -- "$at") && found=$(stat -c '%u %g %A %n' -- $ancestors) || c3x_fail_unverifiable "$2" 'it has changed'
  traced=$ancestors ancestors=$IFS/ acls=
  c3x_trace "$2"
  [ "$ancestors" = "$traced" ] || c3x_fail_unverifiable "$2" 'it has changed'
  case $found in *' '[d-]????w????' /'*) [ "$1" = server ] || acls=$(QUOTING_STYLE=literal ls -ldn -- $ancestors) || exit ;; esac
  found=$(printf '%s\n' "$found" | at=$at acls=$acls awk -v accounts="$1" -v me="$c3x_tool_uid" -v owner="$owner" ${firstExposed}) || exit
  [ -z "$found" ] || {
    printf '%s\n' "$2 can be modified by another user, through $found. Use a path without users' links, in a directory that only root or the service can write to" >&2
    exit 1
  }
)
c3x_require_trusted_for() (
  if [ "$c3x_tool_uid" = 0 ] && [ "$1" != 0 ]; then
    entry=$(getent passwd "$1") || entry=$(awk -F: -v u="$1" '$1 == u || $3 == u' /etc/passwd)
    entry=\${entry#*:*:}
    gid=\${entry#*:}
    [ -z "$entry" ] || c3x_tool_uid=\${entry%%:*} c3x_tool_gid=$(c3x_private_gid "\${entry%%:*}" "\${gid%%:*}")
  fi
  shift
  c3x_require_trusted "$@"
)`;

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
  owner=$(stat -c %u -- "$at") && link=$(find $ancestors -prune -type l ! -user 0 ! -user "$owner") || exit
  [ -z "$link" ] || {
    printf '%s\n' "\${link%%"$IFS"*} is another user's symbolic link, and leads $path to files of another owner. If that is intended, use the link's target instead" >&2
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
