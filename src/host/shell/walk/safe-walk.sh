# Enters a directory on a host where other users own directories, and reports which of them can modify it.
# Needs ancestors.sh, user-links.sh and new-directory.sh.
#
# The working directory is bound to an inode. A script that has entered it uses only relative names, so renaming a directory or
# replacing it with a link has no effect on the script. The ancestors are inspected from inside (., .., ../..), after entering.
#
# A symbolic link is followed if only trusted users can change it, or under the conditions of user-links.sh. This does not rely on
# the kernel's fs.protected_symlinks.
#
# The functions change the working directory, so call them in a subshell where that matters. They compare $PWD after cd -P,
# because $(pwd) drops trailing newlines. Paths are absolute and have no trailing slash, so the root directory is the empty string.
# After a failure, $c3x_reason is the rest of a sentence that begins with the path. $c3x_cause is then "unsafe-path",
# "search-denied" or empty (see diagnostics/failure-cause.ts). It is empty after a success.

# c3x_read_euid
# Sets $c3x_euid to the effective UID. On Linux it reads /proc to avoid starting a process.
c3x_read_euid() {
  if [ -r /proc/self/status ]; then
    # The separator is a tab.
    while IFS='	' read -r c3x_n c3x_x c3x_euid c3x_x; do [ "$c3x_n" != Uid: ] || return 0; done </proc/self/status
  fi
  c3x_euid=$(id -u)
}

# Cache the effective UID, because the same shell process may run this library several times.
[ "$c3x_euid_pid" = "$$" ] || { c3x_read_euid; c3x_euid_pid=$$; }
c3x_created=0 c3x_followed=0 c3x_user_links="" c3x_links_lead_anywhere="" c3x_cause=

# c3x_deny_search
# Sets the reason and the cause for a directory without search permission.
c3x_deny_search() { c3x_reason='is in a directory that the user cannot access' c3x_cause=search-denied; }

# c3x_enter DIR
# Changes into DIR, which must not contain symbolic links, and calls c3x_check_ancestors to find out who can modify it.
# On failure, it returns 1 and stores the error message in $c3x_reason.
c3x_enter() {
  c3x_reason='is inaccessible: a parent directory cannot be entered or has just changed' c3x_cause=
  if [ -d "$1/" ] && ! [ -x "$1/" ]; then c3x_deny_search; fi
  cd -P -- "${1:-/}" 2>/dev/null && [ "$PWD" = "${1:-/}" ] && c3x_check_ancestors "$1" || return 1
}

# c3x_cd_physical DIR
# Like c3x_enter, for the directory that c3x_resolve has reached. It also fails if a user's link may not lead there.
c3x_cd_physical() { c3x_enter "$1" && c3x_check_user_links; }

# c3x_cd DIR [NAME]
# Enters DIR and follows only safe links. Sets $c3x_reached to the physical path, and the variables of c3x_check_ancestors.
# Returns 1 if DIR is unsafe or inaccessible, and 2 if it does not exist. Both set $c3x_reason. After status 2, $c3x_reached is the
# part of the path that exists and $c3x_rest is the missing part. NAME is the entry of DIR that the caller is going to use.
c3x_cd() { c3x_followed=0 c3x_user_links="" c3x_leaf=${2-}; c3x_continue_to "$1"; }

# c3x_continue_to DIR
# Like c3x_cd, but the links that have led to DIR still count.
c3x_continue_to() {
  c3x_reached=$1 c3x_rest=
  if cd -P -- "${1:-/}" 2>/dev/null && [ "$PWD" = "${1:-/}" ]; then c3x_check_ancestors "$1" && c3x_check_user_links; return; fi
  if c3x_resolve "$1"; then c3x_cd_physical "$c3x_reached"; return; else set -- $? "$c3x_reason"; fi
  # A user's link must not reveal which paths exist in a place that it may not lead to.
  [ "$1" -ne 2 ] || [ -z "$c3x_user_links" ] || c3x_cd_physical "$c3x_reached" || return 1
  c3x_reason=$2
  return "$1"
}

# c3x_resolve DIR
# Resolves DIR one component at a time, without checking where the links of users lead. Sets $c3x_reached to
# the part of the path that exists and $c3x_rest to the missing part. The exit status is the same as for c3x_cd.
c3x_resolve() {
  c3x_rest=${1#/}/ c3x_reached="" c3x_cause=
  while [ -n "$c3x_rest" ]; do
    c3x_part=${c3x_rest%%/*}
    case $c3x_part in
      '' | .) ;;
      ..) c3x_reached=${c3x_reached%/*} ;;
      *)
        if [ -L "$c3x_reached/$c3x_part" ]; then
          c3x_read_link "$c3x_reached" "$c3x_part" || return
          case $c3x_link_target in /*) c3x_reached= ;; esac
          c3x_rest=$c3x_link_target/${c3x_rest#*/}
          continue
        elif [ -d "$c3x_reached/$c3x_part" ]; then
          c3x_reached=$c3x_reached/$c3x_part
        elif ! [ -x "$c3x_reached/" ]; then
          c3x_deny_search
          return 1
        elif [ -e "$c3x_reached/$c3x_part" ]; then
          c3x_reason="is inaccessible: $c3x_reached/$c3x_part is not a directory"
          return 2
        else
          c3x_reason="is inaccessible: the directory $c3x_reached/$c3x_part does not exist"
          return 2
        fi ;;
    esac
    c3x_rest=${c3x_rest#*/}
  done
}

# c3x_read_link DIR NAME
# Enters the physical path DIR and sets $c3x_link_target to the target of the symbolic link NAME.
# Returns 1 and sets $c3x_reason if the link is refused, or after 40 links, which is the limit of Linux (path_resolution(7)).
c3x_read_link() {
  c3x_followed=$((c3x_followed + 1)) c3x_reason='has too many levels of symbolic links'
  [ $c3x_followed -le 40 ] || return 1
  c3x_enter "$1" || return 1
  c3x_reason="resolves through the symbolic link $1/$2, which is not followed"
  case $1/$2 in
    # readlink would report its own process, which has ended before the link is followed.
    /proc/self) c3x_link_target=$$; return ;;
    # The text of a process's link can name another file. For example, /proc/PID/root reads "/" for a container.
    /proc/[0-9]*) c3x_reason="$c3x_reason because it belongs to a process. Use the file's path on the host"; return 1 ;;
  esac
  # shellcheck disable=SC2046 # Word splitting is intended: stat prints four words for each path.
  set -- "$1/$2" $(c3x_exec_stat "$c3x_f_uid_mode %g %d:%i" "./$2" .)
  # Append an x so that $(...) does not strip trailing newlines from the link target.
  c3x_link_target=$(readlink "./${1##*/}" 2>/dev/null && printf x) || set -- "$1"
  c3x_link_target=${c3x_link_target%?x}
  c3x_note_link "$@"
}

# c3x_cd_create DIR [NAME]
# Like c3x_cd, but creates missing directories with mode 0755 and counts them in $c3x_created. Returns 1 on failure.
# If root creates a directory inside a user's directory, it transfers ownership to that user. This is safe because the
# new directory is still empty and is the working directory.
# If other users could have swapped the new directory, its owner and mode are verified. A non-empty directory is not
# counted as created, because a concurrent step may have filled it.
c3x_cd_create() {
  c3x_cd "$@"
  c3x_r=$?
  if [ $c3x_r -ne 2 ]; then return $c3x_r; fi
  [ ! -e "$c3x_reached/${c3x_rest%%/*}" ] && c3x_cd_physical "$c3x_reached" || return 1
  c3x_new_owner=
  if [ "$c3x_euid" = 0 ] && [ "$c3x_owner" != 0 ]; then c3x_new_owner=$(c3x_exec_stat %u:%g .) || return 1; fi
  while [ -n "$c3x_rest" ]; do
    c3x_part=${c3x_rest%%/*} c3x_rest=${c3x_rest#*/} c3x_reason='needs a directory that could not be created'
    [ -n "$c3x_part" ] || continue
    if c3x_mkdir 022 "./$c3x_part"; then c3x_created=$((c3x_created + 1)); c3x_report_created "$c3x_part"
    elif [ -d "./$c3x_part" ]; then c3x_created=0
    else return 1; fi
    c3x_reached=$c3x_reached/$c3x_part
    # shellcheck disable=SC2015 # The error branch is meant to run if either command fails.
    cd -P -- "./$c3x_part" && [ "$PWD" = "$c3x_reached" ] || { c3x_created=0; return 1; }
    # shellcheck disable=SC2015 # The checks below need both conditions.
    [ -n "$c3x_shared$c3x_new_owner" ] && [ "$c3x_created" -gt 0 ] || continue
    c3x_is_new_directory 022 || { c3x_created=0; return 1; }
    if ! c3x_is_empty; then c3x_created=0
    elif [ -n "$c3x_new_owner" ]; then chown -- "$c3x_new_owner" . || return 1; fi
  done
  c3x_check_ancestors "$c3x_reached" && c3x_check_user_links
}

# c3x_report_created NAME
# Reports a new directory in $c3x_reached to the controller, which removes it with the last step that needs it.
# created-directory-reports.ts sets $c3x_report_token, and strips the report from the output.
c3x_report_created() { [ -z "${c3x_report_token-}" ] || printf '\036created=%s/%s\036' "$c3x_report_token$c3x_reached" "$1" >&2; }

# c3x_remove_created
# Removes the directories that c3x_cd_create created, from the innermost one upwards, as long as they are empty. Always succeeds.
c3x_remove_created() {
  while [ "$c3x_created" -gt 0 ]; do
    c3x_created=$((c3x_created - 1))
    cd -P .. && rmdir -- "./${c3x_reached##*/}" 2>/dev/null || return 0
    c3x_reached=${c3x_reached%/*}
  done
}

# c3x_cd_parent PATH FOLLOW [FUNCTION]
# Enters the directory that contains PATH. The object is then "./$c3x_name".
#   FOLLOW    "y" to follow a safe symbolic link at PATH, otherwise "n". $c3x_linked is "y" if there was such a link.
#   FUNCTION  c3x_cd (the default) or c3x_cd_create.
# The other variables and the exit status are those of c3x_cd.
c3x_cd_parent() {
  c3x_name=${1##*/} c3x_linked=
  ${3:-c3x_cd} "${1%/*}" "$c3x_name" || return
  while [ "$2" = y ] && [ -L "./$c3x_name" ]; do
    c3x_linked=y c3x_created=0
    c3x_read_link "$c3x_reached" "$c3x_name" || return
    case $c3x_link_target in /*) ;; *) c3x_link_target=$c3x_reached/$c3x_link_target ;; esac
    while :; do case $c3x_link_target in ?*/) c3x_link_target=${c3x_link_target%/} ;; *) break ;; esac; done
    c3x_name=${c3x_link_target##*/} c3x_leaf=${c3x_link_target##*/}
    # A user's link may lead to that user's directory in one of root's, so the directory itself is checked.
    [ -z "$c3x_user_links" ] || [ ! -d "$c3x_link_target" ] || c3x_name=.
    case $c3x_name in
      '' | . | ..) c3x_continue_to "$c3x_link_target" || return; c3x_name=. ;;
      *) c3x_continue_to "${c3x_link_target%/*}" || return ;;
    esac
  done
}
