# Unpacks many entries of a tree into a private staging directory, and renames them into place with a few processes for each
# destination directory. Needs safe-walk.sh, temporary-files.sh, preserve-attributes.sh, a c3x_refuse that exits, and:
#   $tree_owner, $tree_group  The owner and group of the files and directories. Each can be empty.
#
# An entry is moved only if the result is the same as that of put-file-script.ts. Every other entry is left to that script, which
# also reports the cause of a failure, so these functions exit without a message.
#
# Other users may own the parent of the staging directory and rename it. It is therefore reached only through the working
# directory and through descriptors.

# c3x_open_staging NAME
# Creates the staging directory NAME/NAME in the working directory, enters it, and sets $stage to a safe path to it. It is removed
# when the shell exits. The repeated name proves to c3x_sweep that a leftover directory holds nothing else.
c3x_open_staging() {
  exec 5<.
  [ -d /proc/self/fd/5 ] || exit
  staging_name=$1 stage=
  trap c3x_remove_staging EXIT
  trap 'exit 1' HUP INT TERM PIPE
  c3x_mkdir 077 "./$1" && cd -P -- "./$1" && [ "$PWD" = "$c3x_reached/$1" ] || exit
  # shellcheck disable=SC2046 # Word splitting is intended: stat prints three numbers.
  set -- $(c3x_exec_stat "$c3x_f_uid_mode %g" .)
  [ "$1" = "$c3x_euid" ] && [ $((0x$2 & 0777)) = $((0700)) ] && c3x_is_empty && c3x_has_default_group . || exit
  staging_gid=$3
  exec 6<.
  stage=/proc/self/fd/6/$staging_name
  mkdir -- "./$staging_name" && cd -P -- "./$staging_name" || exit
  # The kernel ignores the umask in a directory with a default ACL (acl(5)), which the entries must not inherit.
  umask 777; true >closed
  umask 0; true >open
  umask 077
  [ "$(c3x_exec_stat %a ./closed ./open)" = '0
666' ] || exit
}

# c3x_remove_staging
# Removes the staging directory with the entries that are left in it, whose modes may deny that to their owner.
c3x_remove_staging() {
  [ -z "$stage" ] || rm -rf -- "$stage" || { chmod -R u+rwx -- "$stage"; rm -rf -- "$stage"; }
  rmdir -- "/proc/self/fd/5/$staging_name"
}

# c3x_has_default_group PATH
# Succeeds unless the new object PATH has inherited a group from its directory that $tree_group does not override.
# shellcheck disable=SC3067 # The -G test works in dash, bash and BusyBox.
c3x_has_default_group() { [ -n "$tree_group" ] || [ -G "$1" ]; }

# c3x_unpack LIST SHA256
# Unpacks the tar archive on standard input, and verifies the files that LIST names, separated by NUL bytes. SHA256 is the hash of
# the lines with their hashes.
c3x_unpack() {
  tar -xmof - || exit
  sum=$(xargs -0r sha256sum <"$1" | sed 's/^\\//;s/ .*//' | sha256sum)
  [ "${sum%% *}" = "$2" ] || exit
}

# c3x_set_metadata LIST MODE
# Sets the owner and then the mode of the files that LIST names. The group is always given, because GNU chown may otherwise
# interpret john.doe as a user and a group.
c3x_set_metadata() {
  [ -z "$tree_owner$tree_group" ] || xargs -0 chown -- "${tree_owner:-$c3x_euid}:${tree_group:-$staging_gid}" <"$1" || exit
  xargs -0 chmod -- "$2" <"$1" || exit
}

# c3x_finish_staging
# Flushes the staged entries to disk with one syncfs(2), and identifies the cp that c3x_place uses. BusyBox prints no version.
c3x_finish_staging() {
  sync -f . || exit
  cp_version=$(exec cp --version)
}

# c3x_place FOLDER DIRECTORY PROBE CHECK ./NAME...
# Renames the entries in the staged FOLDER into DIRECTORY. Prints 1 for each entry that was renamed, and 0 for each other one.
#   PROBE  An unpredictable name for a temporary file.
#   CHECK  c3x_require_absent or c3x_require_replaceable.
c3x_place() {
  from=$stage/$1 directory=$2 probe=$3 check=$4 placed=
  shift 4
  (c3x_rename_staged "$@") >/dev/null
  for f do if [ -e "$from/$f" ] || [ -L "$from/$f" ]; then placed=${placed}0; else placed=${placed}1; fi; done
  printf %s "$placed"
}

# c3x_rename_staged ./NAME...
# The checks and the rename of c3x_place. Call it in a subshell.
c3x_rename_staged() {
  c3x_cd "$directory" || exit
  c3x_check_parents ${tree_owner:+"$tree_owner"}
  family=${probe#.conn3x-}
  c3x_sweep "${family%%-*}"
  exec 7<.
  trap 'rm -f -- "/proc/self/fd/7/$probe"' EXIT
  trap 'exit 1' HUP INT TERM PIPE
  # A file that is created here must not inherit an ACL or a group.
  umask 777
  set -C
  true >"./$probe" && c3x_has_default_group "./$probe" && [ "$(c3x_exec_stat %a "./$probe")" = 0 ] || exit
  # A hard link fails across mounts, and into a directory with another quota project (ioctl_xfs_fsgetxattr(2)). The first link
  # fails if the entries would keep the project of the staging directory, and the second one if mv would copy them.
  ln -- "./$probe" "$stage/$probe" && ln -fT -- "$stage/closed" "./$probe" || exit
  "$check" "$@"
  cd -P -- "$from" || exit
  # If rename(2) fails, mv copies by path, and follows a link that another user has planted. The owner of a directory can cause
  # that failure at any time, for example by changing its XFS project. An mv that lacks --no-copy moves nothing.
  if [ -z "$c3x_shared" ]; then mv -f -- "$@" /proc/self/fd/7/.
  elif command -v perl; then perl -e 'rename $_, "/proc/self/fd/7/$_" for @ARGV' -- "$@"
  else mv -f --no-copy -- "$@" /proc/self/fd/7/.; fi
}

# c3x_require_absent ./NAME...
# Exits if one of the names exists.
c3x_require_absent() { for f do if [ -e "$f" ] || [ -L "$f" ]; then exit; fi; done; }

# c3x_require_replaceable ./NAME...
# Exits unless the names are regular files that have no owner, group or ACL to pass on to their replacements. Extended attributes
# are copied, unless other users may have set them.
c3x_require_replaceable() {
  uid=$c3x_euid gid=$staging_gid links='*'
  [ -z "$tree_owner" ] || uid='*'
  [ -z "$tree_group" ] || gid='*'
  [ -z "$c3x_shared" ] || links=1
  for old in $(c3x_stat %f:%u:%g:%h "$@" || echo failed); do
    # shellcheck disable=SC2254 # The variables are patterns.
    case $old in 8???:$uid:$gid:$links) ;; *) exit ;; esac
  done
  if [ -n "$(c3x_print_acl "$@")" ] || c3x_has_acl "$@"; then exit; fi
  [ -n "$c3x_shared" ] || case $cp_version in
    *GNU*) cp --attributes-only --preserve=xattr -- "$@" "$from/" || exit ;;
    '') [ -z "$(getfattr -m - -- "$@")" ] || exit ;;
    *) exit ;;
  esac
}
