# Walks a directory tree that other users may be modifying at the same time. To prevent symlink attacks, each file is
# accessed from inside its parent directory. Start the script in the root of the tree. The caller must define
# "c3x_visit_entries NAME...", which processes entries of the working directory. Exit status 3 means that some entries
# were skipped as unsafe and the rest were processed.

cd -P . || exit
c3x_tree=${PWD%/} c3x_left=0

# c3x_visit_all PATH...
# Visits paths of the form ./a/b. Consecutive paths in the same directory are processed as one batch. Exits with 0 on
# success, with 3 if any entry was skipped, or with 1 as soon as any other error occurs.
c3x_visit_all() {
  while [ $# -gt 0 ]; do
    c3x_dir=${1%/*} c3x_batch=0
    for f do
      [ "${f%/*}" = "$c3x_dir" ] || break
      c3x_batch=$((c3x_batch + 1))
    done
    ( c3x_visit_directory "$@" ) || { c3x_r=$?; [ $c3x_r -eq 3 ] || exit 1; c3x_left=3; }
    shift $c3x_batch
  done
  exit $c3x_left
}

# c3x_visit_directory PATH...
# Enters $c3x_dir, passes the first $c3x_batch paths to c3x_visit_entries and returns its status. Paths that no longer
# exist are skipped. Sets $c3x_here to the physical path of the directory. Exits with 1 if the directory or one of its
# ancestors has been replaced with a symbolic link.
c3x_visit_directory() {
  [ -d "$c3x_dir" ] || return 0
  c3x_here=$c3x_tree${c3x_dir#.}
  # shellcheck disable=SC2015 # The error branch is meant to run if either command fails.
  cd -P -- "$c3x_dir" && [ "$PWD" = "${c3x_here:-/}" ] || c3x_fail_changed "$c3x_here"
  # The loop iterates over the original arguments. Each "set" copies the list, so the list is only built once.
  c3x_count=$#
  for f do
    shift "$c3x_count"
    [ "$c3x_batch" -gt 0 ] || break
    f=./${f##*/} c3x_count=0 c3x_batch=$((c3x_batch - 1))
    if [ -e "$f" ] || [ -L "$f" ]; then set -- "$@" "$f"; fi
  done
  [ $# -eq 0 ] || c3x_visit_entries "$@"
}

# c3x_fail_changed PATH
# Reports that another process has modified PATH, and exits with 1.
c3x_fail_changed() { printf '%s was modified during the operation\n' "$1" >&2; exit 1; }
