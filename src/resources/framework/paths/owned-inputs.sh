# Checks the permissions of files that may legitimately belong to a user other than root, such as a service's socket or
# CA certificate. Requires trusted-tree.sh. If a check fails, it prints the reason to standard error and returns 1.

# c3x_require_owned ACCOUNTS PATH
# Fails if an untrusted user can create or modify PATH. It also fails if PATH passes through one user's symbolic link
# and ends at a file that belongs to a different user. ACCOUNTS selects the accounts that may own the path:
#   any     Any account.
#   system  Only root, the effective user and system accounts, which have UIDs below 1000 (login.defs(5)).
#   server  Like "any", but group-writable directories are also allowed, and so are files that a system account owns in
#           a world-writable directory such as /tmp.
# shellcheck disable=SC2086 # The list of ancestors is split at newlines only, and pathname expansion is off.
c3x_require_owned() (
  export LC_ALL=C
  set -f
  IFS='
'
  ancestors=$IFS/
  c3x_trace "$2"
  # shellcheck disable=SC2015 # The error branch is meant to run if either command fails.
  owner=$(stat -c %u -- "$at") && found=$(stat -c '%u %g %A %n' -- $ancestors) || c3x_fail_unverifiable "$2" 'it has changed'
  traced=$ancestors ancestors=$IFS/ acls=
  c3x_trace "$2"
  [ "$ancestors" = "$traced" ] || c3x_fail_unverifiable "$2" 'it has changed'
  case $found in *' '[d-]????w????' /'*) [ "$1" = server ] || acls=$(QUOTING_STYLE=literal ls -ldn -- $ancestors) || exit ;; esac
  # The awk program checks each component of the path, starting at the root, and prints the first unsafe one.
  # - countWriters counts the regular users (UID 1000 or higher) among the component's owner, the members of its group
  #   and the owner of PATH. A group that is not in /etc/group is assumed to have several members, unless its GID equals
  #   the UID of one of those two owners.
  # - The write bits of a socket are ignored, because they only allow connecting to it.
  # - GID 100 is the shared group "users". With GID 0, the group write bit usually indicates an ACL mask.
  # - $acls holds the output of ls(1), which marks files that have an ACL with "+".
  # - A user can move a root-owned link from their home directory into a sticky directory. A link in a sticky directory
  #   is therefore rejected if PATH belongs to a regular user.
  found=$(printf '%s\n' "$found" | at=$at acls=$acls awk -v accounts="$1" -v me="$c3x_tool_uid" -v owner="$owner" 'function addWriter(id) { if (id >= 1000 && id != me && !(id in writers)) { writers[id] = 1; total++ } }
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
}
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
}') || exit
  [ -z "$found" ] || {
    printf '%s\n' "$2 can be modified by another user through $found. Use a directory that only root or the service can write to, and avoid other users' links" >&2
    exit 1
  }
)

# c3x_require_trusted_for USER PATH...
# Like c3x_require_trusted. If the effective user is root, it also trusts USER, which is a name or a UID.
c3x_require_trusted_for() (
  if [ "$c3x_tool_uid" = 0 ] && [ "$1" != 0 ]; then
    entry=$(getent passwd "$1") || entry=$(awk -F: -v u="$1" '$1 == u || $3 == u' /etc/passwd)
    entry=${entry#*:*:}
    gid=${entry#*:}
    [ -z "$entry" ] || c3x_tool_uid=${entry%%:*} c3x_tool_gid=$(c3x_private_gid "${entry%%:*}" "${gid%%:*}")
  fi
  shift
  c3x_require_trusted "$@"
)
