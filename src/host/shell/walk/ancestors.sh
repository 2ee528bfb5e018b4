# Determines which users can modify a directory or the path that leads to it. Needs $c3x_euid from safe-walk.sh.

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

# c3x_is_trusted UID
# Succeeds if UID is root or the user that this script runs as. All other users are treated as potential attackers.
c3x_is_trusted() { [ "$1" = 0 ] || [ "$1" = "$c3x_euid" ]; }

# c3x_is_own_group UID GID
# Succeeds if GID is the user's private group. That is the case if GID equals UID, or if the group is named after the
# user and has no other members (as is usual for system accounts).
c3x_is_own_group() {
  [ "$1" = "$2" ] || awk -F: -v u="$1" -v g="$2" '
    NR == FNR { if ($4 == g) { if ($3 == u) name = $1; else others = 1 }; next }
    $3 == g { if ($1 == name && ($4 == "" || $4 == name)) own = 1; else others = 1 }
    END { exit others || !own }' /etc/passwd /etc/group 2>/dev/null
}

# c3x_check_ancestors DIR [..]
# Inspects the working directory and all its ancestors with one process.
#   DIR  The physical path of the working directory. It is empty for the root directory.
#   ..   Starts at the parent of the working directory instead. DIR is then the path of that parent.
# Sets:
#   c3x_owner         The UID of the directory's owner.
#   c3x_writer_uid    The untrusted user who can modify the directory or the path to it, and so may have moved objects there.
#                     It is empty if there is none, and "*" if there are several. A private group counts as its user.
#   c3x_shared        "y" if there is such a user, otherwise empty.
#   c3x_restricted    A word UID:GID:SEARCH for each directory that not every user may search, from DIR up to the last directory
#                     that an untrusted user can modify. SEARCH is "x" if the group may search it.
#   c3x_enclosed      "y" if only its owner may search DIR or one of its ancestors, otherwise empty.
#   c3x_squatted_dir  The relative path of an ancestor that an untrusted user owns in a directory such as /tmp, or empty.
# Returns 1 and sets $c3x_reason if the ancestors cannot be inspected, or if the path leads from a directory of one untrusted
# user to a directory of another. In the second case it also sets $c3x_unsafe and $c3x_cause.
c3x_check_ancestors() {
  c3x_d=$1 c3x_up=${2:-.} c3x_level=${2:-.} c3x_writer_uid='*' c3x_shared=y c3x_unsafe="" c3x_squatted_dir=
  set -- "$c3x_up"
  while [ -n "$c3x_d" ]; do
    c3x_d=${c3x_d%/*} c3x_up=$c3x_up/..
    set -- "$@" "$c3x_up"
  done
  c3x_levels=$# c3x_reason='is inaccessible: its parent directories cannot be inspected' c3x_cause=
  # shellcheck disable=SC2046 # Word splitting is intended: stat prints three numbers for each directory.
  set -- $(c3x_exec_stat "$c3x_f_uid_mode %g" "$@")
  [ $# -eq $((3 * c3x_levels)) ] || return 1
  c3x_owner=$1 c3x_writer_uid="" c3x_restricted="" c3x_below="" c3x_passed="" c3x_enclosed=
  # Each iteration checks one directory: $1 is its UID, $2 its mode and $3 its GID. $c3x_below is the owner of the
  # subdirectory that was checked before it.
  while [ $# -gt 0 ]; do
    c3x_writer=
    if ! c3x_is_trusted "$1"; then
      c3x_writer=$1
      if [ -n "$c3x_below" ] && [ "$c3x_below" != "$1" ] && ! c3x_is_trusted "$c3x_below"; then
        c3x_unsafe="has an unsafe path, which leads from a directory of user $1 into a directory of user $c3x_below"
      fi
    fi
    # 0x12 is write access for the group and for others, and 2 for others alone. 0x200 is the sticky bit.
    if [ $((0x$2 & 0x12)) -eq 0 ]; then :
    elif [ $((0x$2 & 0x200)) -ne 0 ] && [ -n "$c3x_below" ]; then
      [ $((0x$2 & 2)) -eq 0 ] || [ "$c3x_below" = "$1" ] || c3x_is_trusted "$c3x_below" || c3x_squatted_dir=${c3x_level%/..}
    elif [ $((0x$2 & 2)) -eq 0 ] && [ -n "$c3x_writer" ] && c3x_is_own_group "$1" "$3"; then :
    else c3x_writer='*'; fi
    if [ -n "$c3x_writer" ]; then
      c3x_restricted=$c3x_restricted$c3x_passed c3x_passed=
      case $c3x_writer_uid in '' | "$c3x_writer") c3x_writer_uid=$c3x_writer ;; *) c3x_writer_uid='*' ;; esac
    fi
    # 8 is search access for the group, and 1 for others.
    if [ $((0x$2 & 9)) -ne 9 ]; then
      [ $((0x$2 & 9)) -ne 0 ] || c3x_enclosed=y
      if [ $((0x$2 & 8)) -ne 0 ]; then c3x_passed="$c3x_passed $1:$3:x"; else c3x_passed="$c3x_passed $1:$3:"; fi
    fi
    c3x_below=$1 c3x_level=$c3x_level/..
    shift 3
  done
  c3x_shared=${c3x_writer_uid:+y}
  [ -z "$c3x_unsafe" ] || { c3x_reason=$c3x_unsafe c3x_cause=unsafe-path; return 1; }
}
