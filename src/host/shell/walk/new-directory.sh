# Creates a directory and verifies that it was not swapped before the script entered it. Any user with write access to
# the parent could replace the directory between mkdir and cd. Needs ancestors.sh, selinux-labels.sh and print-error.sh.

# c3x_is_empty
# Succeeds if the working directory is empty. The trailing dot stops $(...) from stripping a file name that consists
# only of newlines.
c3x_is_empty() { [ "$(ls -A && echo .)" = . ]; }

# c3x_mkdir UMASK ./NAME
# Creates and labels a directory inside the working directory, and passes on the error output and exit status.
# The uutils version of mkdir calls chmod(2) by path afterwards, which allows a symlink attack. If other users can
# modify the directory, Perl (always installed on Debian and Ubuntu) is required instead. BusyBox mkdir prints no
# version string.
c3x_mkdir() {
  (
    umask "$1"
    [ -z "$c3x_shared" ] || case $(exec mkdir --version 2>/dev/null) in
      '' | *GNU*) ;;
      *)
        command -v perl >/dev/null || { c3x_report_unsafe_tool mkdir; exit 1; }
        exec perl -e 'mkdir shift or die "mkdir: $!\n"' -- "$2"
    esac
    exec mkdir -- "$2"
  ) || return
  c3x_label d "$2" -h "$2" || { rmdir -- "$2"; return 1; }
}

# c3x_is_new_directory UMASK
# Succeeds if the working directory has the owner and mode expected of a directory just created with UMASK. Sets
# $c3x_reason.
# A default ACL or mount options can change those values, so on a mismatch it creates a temporary subdirectory and
# compares with that.
c3x_is_new_directory() {
  c3x_reason='was not created because a new directory in its path was replaced. Find out who renamed it'
  # shellcheck disable=SC2046 # Word splitting is intended: stat prints two numbers.
  set -- "$1" $(c3x_exec_stat "$c3x_f_uid_mode" .)
  [ $# -eq 3 ] || return 1
  [ "$2 $((0x$3 & 0777))" != "$c3x_euid $((0777 & ~$1))" ] || return 0
  c3x_mkdir "$1" ./.conn3x-probe || return 1
  set -- "$2 $3" "$(c3x_stat "$c3x_f_uid_mode" ./.conn3x-probe)"
  rmdir .conn3x-probe && [ "$1" = "$2" ]
}
