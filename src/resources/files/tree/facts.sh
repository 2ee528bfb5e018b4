# Reads the current state of the files in a managed directory tree. Needs sections.sh, safe-walk.sh, safety-checks.sh,
# enter.sh and c3x_report_squatter.

# c3x_refuse REASON
# Reports that the directory tree cannot be read, with REASON and the error code $c3x_cause, and exits the subshell.
c3x_refuse() { c3x_section unreadable "$1"; c3x_section cause "$c3x_cause"; exit; }

# Choose the stat format that prints OWNER:GROUP:FILENAME. It differs between Linux and BSD.
if [ -L /proc/self ]; then c3x_words=%U:%G:%n; else c3x_words=%Su:%Sg:%N; fi

# c3x_enter_tree PATH FOLLOW
# Changes into the top directory of the tree, prints its real path, and starts the "entries" section of the output.
# FOLLOW is "y" to follow a symlink at PATH, or "n". If PATH does not exist, the subshell exits without output.
c3x_enter_tree() {
  c3x_cd_parent "$1" "$2" || { [ $? -ne 2 ] || exit; c3x_refuse "$c3x_reason"; }
  [ ! -L "./$c3x_name" ] || c3x_refuse 'is a symbolic link, which is followed only with follow = true'
  [ -x . ] || { c3x_cause=search-denied; c3x_refuse 'is in a directory that the user cannot access'; }
  [ -e "./$c3x_name" ] || exit
  [ -d "./$c3x_name" ] || c3x_refuse 'is not a directory'
  c3x_cd_entry
  c3x_section real "$PWD"
  c3x_report_squatter
  c3x_section entries
}

# c3x_print_entries ./NAME...
# Prints the type, mode and owner of each existing path, and the hash of each regular file. Paths that another user may
# have planted are flagged.
c3x_print_entries() {
  c3x_stat "entry:$c3x_f_mode:%u:%g:$c3x_words" "$@" 2>/dev/null
  for f do
    shift
    if c3x_is_squatted "${f%/*}" "$f" 2>/dev/null; then printf 'squatted:%s\n' "$f"; fi
    if [ ! -L "$f" ] && [ -f "$f" ] && [ -r "$f" ]; then set -- "$@" "$f"; fi
  done
  [ $# -gt 0 ] || return 0
  if c3x_has sha256sum; then sha256sum "$@"
  else for f do h=$(c3x_sha256 <"$f") && printf '%s  %s\n' "${h%%[ *]*}" "$f"; done; fi
}

# c3x_check_target ./NAME TARGET
# Prints "leads:./NAME" if the symlink NAME points to TARGET. The appended dot stops $(...) from stripping trailing
# newlines.
c3x_check_target() { if [ "$(readlink "$1" && echo .)" = "$2
." ]; then printf 'leads:%s\n' "$1"; fi; }
