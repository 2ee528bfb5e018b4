# Checks inputs that may belong to a user other than root, such as the socket or the CA certificate of a service.
# Requires trusted-tree.sh. Each function prints the reason to standard error and returns 1 if the check fails.

# c3x_require_owned ACCOUNTS PATH
# Accepts PATH unless other users can create or modify it, or it leads through a user's link to an object of another owner.
# ACCOUNTS is one of:
#   any     The path may belong to any account.
#   system  It may belong only to system accounts, which have IDs below 1000 (login.defs(5)).
#   server  Like "any", but also trusts the members of a directory's group, and a system account's entry in a directory such as /tmp.
# shellcheck disable=SC2086 # The list of ancestors is split at newlines only, and pathname expansion is off.
c3x_require_owned() (
  export LC_ALL=C
  set -f
  IFS='
'
  ancestors=$IFS/
  c3x_trace "$2"
  # shellcheck disable=SC2015 # A failure of either command is an error.
  owner=$(stat -c %u -- "$at") && found=$(stat -c '%u %g %A %n' -- $ancestors) || c3x_fail_unverifiable "$2" 'it has changed'
  traced=$ancestors ancestors=$IFS/ acls=
  c3x_trace "$2"
  [ "$ancestors" = "$traced" ] || c3x_fail_unverifiable "$2" 'it has changed'
  case $found in *' '[d-]????w????' /'*) [ "$1" = server ] || acls=$(QUOTING_STYLE=literal ls -ldn -- $ancestors) || exit ;; esac
  # awk reads the path's components, parents first, and prints the first one that another user controls.
  # - countWriters counts the ordinary users who can write to a component as its owner or through its group, together with the owner
  #   of the input. A group that is not in group(5) counts as many users, unless it has the number of one of those owners.
  # - Write access to a socket only allows connections.
  # - Group 100 is "users", and the write bit of group 0 is usually the mask of an ACL. In $acls, ls(1) marks an ACL with "+".
  # - A user can move a root-owned link from their home into a sticky directory, so such a link must not lead to a user's object.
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
