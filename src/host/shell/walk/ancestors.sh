# Determines which users can modify a directory or the path that leads to it. Needs writers.sh and squatters.sh.

# c3x_stat FORMAT [-L] NAME...
# Runs stat(1) with the option that the host's implementation needs: -c on Linux, -f on BSD.
#   FORMAT  Consists of %u, %g, %d and %i, which both implementations support, and of the $c3x_f_* variables below.
#   NAME    Begins with "." or "/".
# The output and the exit status are those of stat.
#
# c3x_exec_stat FORMAT [-L] NAME...
# The same, but replaces the shell. As the last command of a $(...), it saves a process.
#
# $c3x_f_mode      File type and mode, in hexadecimal.
# $c3x_f_perms     Permission bits, in octal.
# $c3x_f_links     Number of hard links.
# $c3x_f_size      Size in bytes.
# $c3x_f_names     The names of the owner and the group on two lines, because they may contain spaces.
# $c3x_f_uid_mode  The owner's UID and $c3x_f_mode.
# $c3x_f_details   Permission bits, UID, GID, size and link count on one line, followed by $c3x_f_names.
#
# Linux is detected by /proc/self, because the mount option hidepid hides the directories of other processes.
if [ -L /proc/self ]; then
  # After cd -P, bash computes $PWD from the path instead of calling getcwd(3). $PWD would therefore not reveal a link that existed
  # only during chdir(2). The second cd stays in the directory, and sets $PWD to the path that the kernel reports.
  [ -z "${BASH-}" ] || cd() { command cd "$@" && { [ "$1" != -P ] || command cd -P /proc/self/cwd; } || return; }
  c3x_stat() { stat -c "$@"; }
  c3x_exec_stat() { exec stat -c "$@"; }
  c3x_f_mode=%f c3x_f_perms=%a c3x_f_links=%h c3x_f_size=%s c3x_f_names='%U
%G'
else
  c3x_stat() { stat -f "$@"; }
  c3x_exec_stat() { exec stat -f "$@"; }
  c3x_f_mode=%Xp c3x_f_perms=%Mp%Lp c3x_f_links=%l c3x_f_size=%z c3x_f_names='%Su
%Sg'
fi
c3x_f_uid_mode="%u $c3x_f_mode" c3x_f_details="$c3x_f_perms %u %g $c3x_f_size $c3x_f_links
$c3x_f_names"

# c3x_check_ancestors DIR [START [UID]]
# Inspects the working directory and all its ancestors, usually with one process.
#   DIR    The physical path of the first directory. It is empty for the root directory.
#   START  "." (the default), or ".." to start at the parent of the working directory.
#   UID    The owner of the only entry of DIR that matters. The write bits of a sticky DIR then do not count.
# Sets the variables of writers.sh for the users who can modify DIR or the path to it, and these:
#   c3x_owner           The UID of the directory's owner.
#   c3x_directory_mode  Its mode in hexadecimal.
#   c3x_nearest_user    The UID of the nearest untrusted owner, who may have chosen the default ACL and the group, or empty.
#   c3x_nearest_owner   The UID of the nearest owner other than root, trusted or not, or empty.
#   c3x_ancestors       The relative paths of the inspected directories.
#   c3x_restricted      A word UID:GID:SEARCH for each directory that not every user may search, from DIR up to the last
#                       directory that an untrusted user can modify. SEARCH is "x" if the group may search it.
#   c3x_enclosed        "y" if only its owner may search DIR or one of its ancestors, otherwise empty.
#   c3x_squatters       A word UID:RELATIVE_PATH for each directory that an untrusted user owns in a directory such as /tmp.
# Returns 1 and sets $c3x_reason if the ancestors cannot be inspected.
c3x_check_ancestors() {
  c3x_d=$1 c3x_at=$1 c3x_up=${2:-.} c3x_level=${2:-.} c3x_below=${3-} c3x_writer_uid='*' c3x_writers=' +unknown' c3x_shared=y
  set -- "$c3x_up"
  while [ -n "$c3x_d" ]; do
    c3x_d=${c3x_d%/*} c3x_up=$c3x_up/..
    set -- "$@" "$c3x_up"
  done
  c3x_ancestors=$* c3x_levels=$# c3x_reason='is inaccessible: its parent directories cannot be inspected' c3x_cause=
  # shellcheck disable=SC2046 # Word splitting is intended: stat prints three numbers for each directory.
  set -- $(c3x_exec_stat "$c3x_f_uid_mode %g" "$@")
  [ $# -eq $((3 * c3x_levels)) ] || return 1
  c3x_owner=$1 c3x_directory_mode=$2 c3x_restricted="" c3x_passed="" c3x_enclosed="" c3x_squatters=
  c3x_nearest_user="" c3x_nearest_owner=
  c3x_clear_writers
  # Each iteration checks one directory: $1 is its UID, $2 its mode and $3 its GID. $c3x_below is the owner of the
  # subdirectory that was checked before it.
  while [ $# -gt 0 ]; do
    # In a sticky directory (0x200), only the owners of the directory and of an entry can replace that entry.
    if [ -n "$c3x_below" ] && [ $((0x$2 & 0x200)) -ne 0 ]; then c3x_add_writers "$1" 0 "$3" "$c3x_at"
    else c3x_add_writers "$1" "$2" "$3" "$c3x_at" "$c3x_level"; fi
    [ -z "$c3x_added" ] || c3x_is_trusted "$1" || c3x_nearest_user=${c3x_nearest_user:-$1}
    [ "$1" = 0 ] || c3x_nearest_owner=${c3x_nearest_owner:-$1}
    [ -z "$c3x_added" ] || c3x_restricted=$c3x_restricted$c3x_passed c3x_passed=
    if [ -n "$c3x_below" ] && c3x_is_squatter "$c3x_below" "$1" "$2"; then
      c3x_squatters="$c3x_squatters $c3x_below:${c3x_level%/..}"
    fi
    # 8 is search access for the group, and 1 for others.
    if [ $((0x$2 & 9)) -ne 9 ]; then
      [ $((0x$2 & 9)) -ne 0 ] || c3x_enclosed=y
      if [ $((0x$2 & 8)) -ne 0 ]; then c3x_passed="$c3x_passed $1:$3:x"; else c3x_passed="$c3x_passed $1:$3:"; fi
    fi
    c3x_below=$1 c3x_level=$c3x_level/.. c3x_at=${c3x_at%/*}
    shift 3
  done
}
