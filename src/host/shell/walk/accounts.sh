# Classifies the accounts of a host for the rule in docs/security.md. Needs $c3x_euid from safe-walk.sh.
#
# The session exports three variables:
#   c3x_login           The name or UID of the SSH login. Defaults to the effective user.
#   c3x_trusted_users   Names or UIDs, separated by colons. "*" stands for every user.
#   c3x_trusted_groups  Names or GIDs, separated by colons.

c3x_protected_uids="" c3x_members_gid=

# c3x_is_protected UID
# Succeeds if UID is root or the login. No other user may gain their privileges or read their files.
c3x_is_protected() {
  [ "$1" != 0 ] || return 0
  c3x_resolve_accounts
  case $c3x_protected_uids in *" $1 "*) return 0 ;; esac
  return 1
}

# c3x_is_trusted UID
# Succeeds if UID is protected, is the effective user, or is trusted by the configuration.
c3x_is_trusted() {
  if [ "$1" = "$c3x_euid" ] || c3x_is_protected "$1"; then return 0; fi
  case $c3x_trusted_uids in *" $1 "* | *' * '*) return 0 ;; esac
  return 1
}

# c3x_find_key_owner [UID]
# Sets $c3x_key_owner to the account for which sshd accepts a key file in the working directory: the file's owner UID, or for a
# missing file or root's, the nearest owner of a directory. Fails if there is none, or if only trusted users can change the file.
c3x_find_key_owner() {
  c3x_key_owner=$c3x_nearest_owner
  [ "${1:-0}" = 0 ] || c3x_key_owner=$1
  [ -n "$c3x_key_owner" ] && { [ -n "$c3x_shared" ] || ! c3x_is_trusted "$c3x_key_owner"; }
}

# c3x_trust USERS
# Also trusts these names or UIDs, which are separated by colons. Call it in a subshell.
c3x_trust() { c3x_trusted_users=${c3x_trusted_users-}:$1 c3x_protected_uids=; }

# c3x_resolve_accounts
# Sets $c3x_protected_uids, $c3x_trusted_uids and $c3x_trusted_gids, once per script. Each ID has a space on both sides.
# Names that do not exist are skipped, because a later step may create them.
c3x_resolve_accounts() {
  [ -z "$c3x_protected_uids" ] || return 0
  c3x_find_id passwd "${c3x_login:-$c3x_euid}"
  c3x_protected_uids=" 0$c3x_id " c3x_trusted_uids="" c3x_trusted_gids=
  c3x_accounts=${c3x_trusted_users:+$c3x_trusted_users:}
  while [ -n "$c3x_accounts" ]; do
    c3x_find_id passwd "${c3x_accounts%%:*}"
    c3x_trusted_uids=$c3x_trusted_uids$c3x_id c3x_accounts=${c3x_accounts#*:}
  done
  c3x_accounts=${c3x_trusted_groups:+$c3x_trusted_groups:}
  while [ -n "$c3x_accounts" ]; do
    c3x_find_id group "${c3x_accounts%%:*}"
    c3x_trusted_gids=$c3x_trusted_gids$c3x_id c3x_accounts=${c3x_accounts#*:}
    c3x_find_members "${c3x_id# }"
    c3x_trusted_uids=$c3x_trusted_uids${c3x_members% ?unknown}
  done
  c3x_trusted_uids="$c3x_trusted_uids " c3x_trusted_gids="$c3x_trusted_gids "
}

# c3x_print_account passwd|group KEY
# Prints the entry with the name or ID KEY, or nothing.
c3x_print_account() {
  getent "$1" "$2" 2>/dev/null || key=$2 awk -F: '$1 == ENVIRON["key"] || $3 == ENVIRON["key"] { print; exit }' "/etc/$1"
}

# c3x_find_id passwd|group NAME
# Sets $c3x_id to a space followed by the ID of an account, or to the empty string if there is no such account.
c3x_find_id() {
  case $2 in
    root) c3x_id=0 ;;
    '*') c3x_id=$2 ;;
    *[!0-9]*) c3x_id=$(c3x_print_account "$1" "$2") && c3x_id=${c3x_id#*:*:} && c3x_id=${c3x_id%%:*} ;;
    *) c3x_id=$2 ;;
  esac
  c3x_id=${c3x_id:+ $c3x_id}
}

# c3x_find_members GID
# Sets $c3x_members to the UIDs of a group's local members, each after a space. The list ends with "+unknown" if the group
# may have others: it is not local, it lists a name that is not local, or it is the default group of useradd(8). The same
# holds for a group without members, which exists for a setgid program, a service or a container.
c3x_find_members() {
  [ "$c3x_members_gid" != "=$1" ] || return 0
  c3x_members_gid="=$1"
  c3x_members=$(exec awk -F: -v g="$1" '
    NR == FNR { uid[$1] = $3; if ($4 == g) found = found " " $3; next }
    $3 == g { listed = 1; for (i = split($4, names, ","); i > 0; i--) if (names[i] in uid) found = found " " uid[names[i]]; else open = 1 }
    END { print found ((open || !listed || found == "" || g == 100) ? " +unknown" : "") }' /etc/passwd /etc/group 2>/dev/null) ||
    c3x_members=' +unknown'
}

# c3x_is_member UID GID
# Succeeds if the user is in the group. The groups of the last user are kept in $c3x_groups.
c3x_is_member() {
  if [ "${c3x_groups_uid-}" != "$1" ]; then
    c3x_groups_uid=$1 c3x_groups=$(c3x_print_account passwd "$1")
    c3x_groups=$(id -G -- "${c3x_groups%%:*}" 2>/dev/null)
  fi
  case " $c3x_groups " in *" $2 "*) return 0 ;; esac
  return 1
}
