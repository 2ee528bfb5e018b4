# Prints the contents of small files, without separators. Requires safe-walk.sh, safety-checks.sh and path-survey.sh.
# The caller sets $c3x_max_size to the size in bytes above which a file is skipped. It must be at least 1 MB, because
# the sizes are only checked if c3x_stat_all (path-facts.sh) has set $c3x_has_large.

# c3x_print_content PATH
# Prints the content of a file while guarding against symlink attacks. Set $c3x_follow to "y" to follow a trusted
# symlink at PATH. Fails silently if the file is not a readable regular file, is too large, or is unsafe to read.
c3x_print_content() (
  c3x_cd_parent "$1" "$c3x_follow" && [ ! -L "./$c3x_name" ] && [ -f "./$c3x_name" ] && [ -r "./$c3x_name" ] &&
    c3x_with_open_file c3x_print_small
) 2>/dev/null

# c3x_print_small
# Prints the file that is open as descriptor 5. It fails if the file is too large or not safe to read.
c3x_print_small() {
  # shellcheck disable=SC2046 # The stat output is deliberately split into arguments. The ninth is the size.
  set -- $(c3x_stat_fd)
  c3x_is_fd_safe_to read "$@" && [ "$9" -le "$c3x_max_size" ] && cat <&5
}

# c3x_print_contents WORD...
# Prints the contents of the readable regular files among the arguments. See c3x_needs_walk for the format of a WORD.
# Files that other users could replace are printed first, one at a time. The remaining files are printed in order by a
# single cat(1) call, whose exit status is returned.
c3x_print_contents() {
  # POSIX sh has no arrays, so each loop filters "$@" in place: it shifts every path off and appends those to keep.
  for p do
    shift
    if c3x_needs_walk "$p"; then c3x_print_content "$p"
    elif [ ! -L "$p" ] && [ -f "$p" ] && [ -r "$p" ]; then set -- "$@" "$p"; fi
  done
  [ $# -gt 0 ] || return 0
  # shellcheck disable=SC2154 # c3x_stat_all sets the variable.
  [ -z "$c3x_has_large" ] || for size in $(c3x_exec_stat "$c3x_f_size" -L "$@"); do
    p=$1
    shift
    if [ "$size" -le "$c3x_max_size" ]; then set -- "$@" "$p"; fi
  done
  if [ $# -gt 0 ]; then cat -- "$@"; fi
}
