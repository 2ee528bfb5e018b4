# Visits the objects of a tree that other users may be modifying. Each object is addressed by its name, from inside its directory.
# The script starts in the root of the tree. The caller defines "c3x_visit_entries NAME...", which handles entries of the working
# directory. Status 3 means that some objects were refused and all others were handled.

cd -P . || exit
c3x_tree=${PWD%/} c3x_left=0

# c3x_visit_all PATH...
# Visits paths of the form ./a/b. Consecutive paths in the same directory form one batch. Exits with 0, with 3, or with 1 after the
# first other failure.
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
# Enters $c3x_dir and calls c3x_visit_entries with those of the first $c3x_batch paths that still exist. Returns its status.
# Sets $c3x_here to the physical path. If the directory or one of its ancestors has become a link, $PWD differs and it exits with 1.
c3x_visit_directory() {
  c3x_i=0
  for f do
    shift
    if [ $c3x_i -lt "$c3x_batch" ]; then set -- "$@" "./${f##*/}"; fi
    c3x_i=$((c3x_i + 1))
  done
  [ -d "$c3x_dir" ] || return 0
  c3x_here=$c3x_tree${c3x_dir#.}
  # shellcheck disable=SC2015 # A failure of either command is an error.
  cd -P -- "$c3x_dir" && [ "$PWD" = "${c3x_here:-/}" ] || c3x_fail_changed "$c3x_here"
  for f do
    shift
    if [ -e "$f" ] || [ -L "$f" ]; then set -- "$@" "$f"; fi
  done
  [ $# -eq 0 ] || c3x_visit_entries "$@"
}

# c3x_fail_changed PATH
# Reports that another process has modified PATH, and exits with 1.
c3x_fail_changed() { printf '%s was modified during the operation\n' "$1" >&2; exit 1; }
