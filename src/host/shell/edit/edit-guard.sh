# Lets an edit replace content only if it is still the content that was read (rule P7).
#
# An edit first creates a marker, then checks for the markers of other edits of the same content, and only then compares the
# content. Of two concurrent edits, at least one therefore finds the other's marker or its result. Unlike flock(1), this needs no
# program that a host may lack, and a user who can only read the directory cannot block it.

# c3x_edit_conflict
# Reports the conflict to the controller, which repeats the edit, and ends the script.
c3x_edit_conflict() {
  printf '\036cause=edit-conflict\n%s\n' 'another process keeps changing it. Apply again when that process has finished' >&2
  exit 1
}

# c3x_begin_edit MARKER
# Creates the file MARKER, or ends the script if another edit is in progress. The caller must remove MARKER after its write, and
# on exit. The name has the form of temporary-files.sh, with a hash of the expected content as RUN, because the path of the edited
# file can differ between runs. A marker that is older than a minute has been abandoned.
c3x_begin_edit() {
  set -C
  true >"$1" || exit 1
  set +C
  c3x_x=${1%-*-*}
  for c3x_x in "${1%/*}"/.conn3x-*-"${c3x_x##*-}"-*-*; do
    [ "$c3x_x" != "$1" ] || continue
    # Any user can create a marker in a directory such as /tmp.
    [ ! -k "${1%/*}" ] || [ -O "$c3x_x" ] || continue
    [ -z "$(find "$c3x_x" -prune -mmin -1 2>/dev/null)" ] || c3x_edit_conflict
  done
}

# c3x_hash_open_file
# Prints a line that begins with the SHA-256 hash of the file that c3x_with_open_file has opened.
c3x_hash_open_file() { c3x_sha256 exec <&5; }

# c3x_expect_file SHA256
# Ends the script unless "./$c3x_name" has this hash. An empty hash stands for a missing file. Needs safety-checks.sh.
c3x_expect_file() {
  c3x_x=
  [ ! -f "./$c3x_name" ] || c3x_x=$(c3x_with_open_file c3x_hash_open_file) || exit 1
  [ "${c3x_x%%[ *]*}" = "$1" ] || c3x_edit_conflict
}
