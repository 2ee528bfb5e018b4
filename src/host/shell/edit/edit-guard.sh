# Lets an edit replace content only if it is still the content that was read (rule P7).
#
# An edit first creates a marker, then checks for the markers of other edits of the same file, and only then compares the
# content. Of two concurrent edits, at least one therefore finds the other's marker or its result. Unlike flock(1), this needs no
# program that a host may lack, and other users cannot block it: a marker is a private directory of the effective user, which they
# can neither link, refresh nor move to another parent (rename(2)), and it is never created where they could rename it.

# c3x_edit_conflict
# Reports the conflict to the controller, which repeats the edit, and ends the script.
c3x_edit_conflict() {
  printf '\036cause=edit-conflict\n%s\n' 'another process keeps changing it. Apply again when that process has finished' >&2
  exit 1
}

# c3x_find_private PATH [EXPRESSION]
# Prints PATH if it matches the find(1) EXPRESSION and is a directory to which only the effective user can write.
c3x_find_private() { find "$@" -prune -type d -user "$c3x_euid" ! -perm -020 ! -perm -002 2>/dev/null; }

# c3x_begin_edit DIRECTORY KEY NAME
# Creates a marker in DIRECTORY and stores its path in $c3x_edit, or ends the script if another edit of KEY is in progress. The
# caller must remove the marker after its write, and on exit. It is named like the temporary file NAME, with a hash of KEY as RUN.
# A marker that is older than a minute has been abandoned, and the edit of a newer marker gives way to this one.
c3x_begin_edit() {
  c3x_x=$(printf %s "$2" | c3x_sha256 exec) || exit 1
  c3x_x=${c3x_x%"${c3x_x#????????}"}
  c3x_edit=$1/${3%-*-*-*}-$c3x_x-${3#*-*-*-}
  # Any user can fill /tmp, which must not prevent the edit.
  mkdir -m 700 -- "$c3x_edit" 2>/dev/null || { c3x_edit=; return 0; }
  for c3x_x in "$1"/.conn3x-*-"$c3x_x"-*-*; do
    if [ "$c3x_x" = "$c3x_edit" ] || ! [ -O "$c3x_x" ]; then continue; fi
    [ -z "$(c3x_find_private "$c3x_x" -prune -mmin -1 ! -newer "$c3x_edit")" ] || c3x_edit_conflict
  done
}

# c3x_begin_file_edit NAME
# Calls c3x_begin_edit for "./$c3x_name". A marker next to the file also excludes other hosts that mount the directory.
c3x_begin_file_edit() {
  if [ -n "$(c3x_find_private .)" ]; then c3x_begin_edit . "$c3x_name" "$1"; else c3x_begin_shared_edit "$PWD/$c3x_name" "$1"; fi
}

# c3x_begin_shared_edit KEY NAME
# Calls c3x_begin_edit with a marker in /tmp, whose sticky bit protects it. Needs temporary-files.sh.
c3x_begin_shared_edit() {
  c3x_x=${2#*-}
  c3x_sweep_at /tmp "${c3x_x%%-*}"
  c3x_begin_edit /tmp "$1" "$2"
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
