# Determines which user should run a tool in a directory. Needs safe-walk.sh and a function c3x_refuse.

# c3x_find_owner
# Sets $c3x_user to the name of the working directory's owner, or to an empty string if the script already runs as that
# user. Fails through c3x_refuse if the directory is root-owned but other users can modify it, or if the script cannot
# switch to the owner.
c3x_find_owner() {
  c3x_check_ancestors "$PWD" || c3x_refuse "$c3x_reason"
  c3x_user=
  if [ "$c3x_owner" = "$c3x_euid" ]; then
    [ -z "$c3x_shared" ] || [ "$c3x_euid" != 0 ] ||
      c3x_refuse 'belongs to root, but other users can modify it or one of its parent directories, which would let them run code as root. Choose a path in a directory that only root can write to, or set owner to the user who controls this one'
  else
    [ "$c3x_euid" = 0 ] || c3x_refuse "belongs to user $c3x_owner, and only root can run commands as another user. Set become in the ssh block"
    c3x_user=$(c3x_stat %U .)
    [ "${c3x_user:-UNKNOWN}" != UNKNOWN ] || c3x_refuse "belongs to UID $c3x_owner, which has no user account"
  fi
}
