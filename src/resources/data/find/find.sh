# Lists directory entries for the find step. Requires c3x_section.

# c3x_find_entries DIRECTORY EXPRESSION...
# Prints the matching paths below DIRECTORY, each followed by a NUL byte. Prints nothing if it is not a directory.
c3x_find_entries() {
  [ -d "$1" ] || return 0
  c3x_searched=$1; shift
  c3x_section entries
  find "${c3x_searched%/}/" -mindepth 1 "$@" -print0 2>/dev/null || c3x_section failed "$c3x_searched"
}
