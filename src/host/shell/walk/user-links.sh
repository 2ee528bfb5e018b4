# Follows a symbolic link that an untrusted user can change, provided that it gains that user nothing. Needs safe-walk.sh.
#
# The link must lead to a place that the user can replace anyway: below the link's own directory, or below a directory of
# the link's owner. For a link of root or the login, the owner of its directory counts instead. A mount point ends such a place,
# because the user cannot rename it. The destination is checked from inside, so a race cannot change it.
#
# A .ssh directory is an exception, because sshd checks its owner: a user who can replace another account's key file still
# cannot add a key to it. A path through .ssh, even one that does not exist yet, must therefore not end in another account's directory.
#
# $c3x_user_links has a word for each such link on the current path. It lists the places that the link may lead to between
# commas, each as a UID or as the DEVICE:INODE of a directory, and ".ssh" if the link is or is in such a directory.
# $c3x_link_refusal describes the last such link for an error.

# c3x_note_link PATH UID MODE GID DEVICE:INODE UID MODE GID DEVICE:INODE
# Checks the link PATH to $c3x_link_target, whose directory c3x_check_ancestors has just inspected. The other arguments describe
# the link and the directory. Returns 1 and sets $c3x_reason if the link must not be followed at all.
c3x_note_link() {
  c3x_reason='changed while it was being checked' c3x_places=,
  [ $# -eq 9 ] && [ $((0x$3 & 0xf000)) -eq $((0xa000)) ] || return 1
  # In a sticky directory (0x200), a user cannot replace the entries of others.
  [ -z "$c3x_shared" ] || [ $((0x$7 & 0x200)) -ne 0 ] || c3x_places=,$9,
  c3x_add_writers "$2" 0 "" "$1"
  [ -n "$c3x_shared" ] || return 0
  if c3x_is_protected "$2"; then c3x_is_protected "$6" || c3x_places=$c3x_places$6,
  elif [ "$2" = "$6" ] || c3x_can_rely_on_owner "$2" "$6" "$7" "$8"; then c3x_places=$c3x_places$2,; fi
  case $1/ in */.ssh/*) c3x_places=$c3x_places.ssh, ;; esac
  c3x_user_links="$c3x_user_links $c3x_places"
  c3x_link_refusal="which is not followed because $(c3x_explain_writers)"
  # The physical path appears in line-based records, such as the manifest of an archive, to which a user must not add lines.
  case $c3x_link_target in
    *[[:cntrl:]]*) c3x_link_refusal="$1, $c3x_link_refusal"; c3x_refuse_link; return ;;
  esac
  c3x_link_refusal="$1 to $c3x_link_target, $c3x_link_refusal"
  if [ -n "$c3x_squatters" ] || c3x_is_squatter "$2" "$6" "$7"; then c3x_refuse_link; fi
}

# c3x_can_rely_on_owner UID DIRECTORY_UID MODE GID
# Succeeds if the owner UID of a link in the working directory shares that directory, or if no untrusted user can write to it.
# Otherwise, another user could have swapped the link between the reading of its owner and of its target.
c3x_can_rely_on_owner() (
  c3x_clear_writers
  # In a sticky directory, only the directory's owner can replace the link of another user.
  [ $((0x$3 & 0x200)) -eq 0 ] || set -- "$1" "$2" 0 "$4"
  c3x_add_writers "$2" "$3" "$4" "" .
  case "$c3x_writers " in " " | *" $1 "*) ;; *" +unknown "*) c3x_is_member "$1" "$4" ;; *) false ;; esac
)

# c3x_refuse_link
# Sets the reason and the cause for the last link of a user, and returns 1.
c3x_refuse_link() { c3x_reason="resolves through the symbolic link $c3x_link_refusal" c3x_cause=unsafe-path; return 1; }

# c3x_check_user_links
# Returns 1 and sets $c3x_reason unless all links on the path may lead to the working directory. A caller sets
# $c3x_links_lead_anywhere for a path that Conn3x does not open itself.
c3x_check_user_links() {
  [ -n "$c3x_links_lead_anywhere" ] || for c3x_places in $c3x_user_links; do
    # shellcheck disable=SC2046,SC2086 # Word splitting is intended: the names consist of dots, and stat prints four words for each.
    c3x_is_below_place $(c3x_exec_stat "$c3x_f_uid_mode %g %d:%i" $c3x_ancestors) || c3x_refuse_link || return
    case $c3x_user_links$PWD/$c3x_rest/$c3x_leaf/ in *[,/].ssh[,/]*) ;; *) continue ;; esac
    # The added comma lets an empty owner match, which means that all directories belong to root.
    case ,$c3x_places in *",$c3x_nearest_owner,"*) continue ;; esac
    c3x_x=$(c3x_print_account passwd "$c3x_nearest_owner") c3x_cause=unsafe-path
    c3x_x=${c3x_x:-$c3x_nearest_owner}
    c3x_reason="resolves through another user's symbolic link to a .ssh directory of the user ${c3x_x%%:*}, which could grant a login as that user. Use the path without the link, or give $PWD to the link's owner"
    return 1
  done
}

# c3x_is_below_place [UID MODE GID DEVICE:INODE]...
# Succeeds if one of the directories is in $c3x_places. They are listed from the working directory up to the root.
c3x_is_below_place() {
  c3x_destination=${4-} c3x_level=.
  while [ $# -ge 4 ] && [ "${4%:*}" = "${c3x_destination%:*}" ]; do
    # A directory that the effective user cannot open leaves only the comparison of the devices.
    [ "$c3x_level" = . ] || [ ! -r "$c3x_level" ] || c3x_is_on_this_mount 5<"$c3x_level" || return 1
    case $c3x_places in
      *",$4,"*) return 0 ;;
      *",$1,"*) ! c3x_can_search "$1" "$@" || return 0 ;;
    esac
    # A program that starts in the destination would bypass a closed directory above it.
    [ "$4" = "$c3x_destination" ] || ! c3x_is_protected "$1" || for c3x_writer in $c3x_writers; do
      c3x_can_search "$c3x_writer" "$1" "$2" "$3" "$4" || return 1
    done
    c3x_level=$c3x_level/..
    shift 4
  done
  return 1
}

# c3x_is_on_this_mount
# Fails if descriptor 5 is on another mount than the working directory. The device does not reveal a bind mount, so it compares
# the mount IDs of proc_pid_fdinfo(5). It succeeds where they are not available.
c3x_is_on_this_mount() {
  [ -r /proc/self/fdinfo/5 ] && [ -r . ] || return 0
  c3x_read_mount_id
  set -- "$c3x_x"
  c3x_read_mount_id 5<.
  [ "$1" = "$c3x_x" ]
}

# c3x_read_mount_id
# Sets $c3x_x to the line with the mount ID of descriptor 5.
c3x_read_mount_id() {
  while read -r c3x_x; do case $c3x_x in mnt_id:*) break ;; esac; done </proc/self/fdinfo/5
}

# c3x_can_search USER [UID MODE GID DEVICE:INODE]...
# Succeeds if the user with the UID USER may search all of the directories. A directory can have a user's UID although that
# user cannot reach it, for example in a container image.
c3x_can_search() {
  c3x_searcher=$1
  shift
  while [ $# -ge 4 ]; do
    # 1 is search access for others, and 8 for the group.
    [ "$1" = "$c3x_searcher" ] || [ $((0x$2 & 1)) -ne 0 ] ||
      { [ $((0x$2 & 8)) -ne 0 ] && c3x_is_member "$c3x_searcher" "$3"; } || return 1
    shift 4
  done
}
