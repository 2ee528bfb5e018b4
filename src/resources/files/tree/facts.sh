# Reads the current state of the files in a managed directory tree. Needs sections.sh, safe-walk.sh, safety-checks.sh
# and enter.sh.

# c3x_refuse REASON
# Reports that the directory tree cannot be read, with REASON and the error code $c3x_cause, and exits the subshell.
c3x_refuse() { c3x_section unreadable "$1"; c3x_section cause "$c3x_cause"; exit; }

# Choose the stat formats for CTIME:MTIME+SIZE, OWNER:GROUP and the file name. They differ between Linux and BSD.
if [ -L /proc/self ]; then c3x_f_times=%Z:%Y+%s c3x_words=%U:%G c3x_f_path=%n
else c3x_f_times=%c:%m+%z c3x_words=%Su:%Sg c3x_f_path=%N; fi

# c3x_enter_tree PATH FOLLOW
# Changes into the top directory of the tree, and prints its real path and the host's time in seconds.
# FOLLOW is "y" to follow a symlink at PATH, or "n". If PATH does not exist, the subshell exits without output.
c3x_enter_tree() {
  c3x_cd_parent "$1" "$2" || { [ $? -ne 2 ] || exit; c3x_refuse "$c3x_reason"; }
  [ ! -L "./$c3x_name" ] || c3x_refuse 'is a symbolic link, which is followed only with follow = true'
  [ -x . ] || { c3x_cause=search-denied; c3x_refuse 'is in a directory that the user cannot access'; }
  [ -e "./$c3x_name" ] || exit
  [ -d "./$c3x_name" ] || c3x_refuse 'is not a directory'
  c3x_cd_entry
  c3x_section real "$PWD"
  c3x_section time
  date +%s
  c3x_listings="" c3x_has_sticky=
}

# c3x_find_sticky DIRECTORY...
# Sets $c3x_has_sticky if one of the directories has the sticky bit, so that another user may have planted entries in it.
c3x_find_sticky() { for f do [ ! -k "$f" ] || c3x_has_sticky=y; done; }

# c3x_with_paths PREFIX COMMAND...
# Reads the "entry:" lines of c3x_print_group, and runs COMMAND with the paths of those that start with PREFIX, if there are
# any. Call it in a subshell.
c3x_with_paths() {
  IFS='
'
  set -f
  f=$(exec sed -n "s,^${1}[^/]*,.,p")
  shift
  # shellcheck disable=SC2086 # Each line is an argument.
  [ -z "$f" ] || "$@" $f
} 2>/dev/null

# c3x_print_hashes ./NAME...
# Prints the hash of each readable file in the format of sha256sum(1). sha256sum flushes each line, which wakes up the reader once
# per file. It does not do that with -z, which BusyBox lacks.
c3x_print_hashes() {
  if sha256sum -z </dev/null >/dev/null; then sha256sum -z "$@" | tr '\0' '\n'
  elif c3x_has sha256sum; then exec sha256sum "$@"
  else for f do h=$(c3x_sha256 <"$f") && printf '%s  %s\n' "${h%%[ *]*}" "$f"; done; fi
}

# c3x_print_large_hashes ./NAME...
# Like c3x_print_hashes, but prefers openssl, which uses the processor's SHA instructions. It starts too slowly for small files.
c3x_print_large_hashes() {
  if openssl dgst -sha256 -r </dev/null >/dev/null; then exec openssl dgst -sha256 -r "$@"
  else c3x_print_hashes "$@"; fi
}

# c3x_exec_listing ./NAME...
# Prints an "entry:" line with the metadata of each existing path. Call it in a subshell.
c3x_exec_listing() { c3x_exec_stat "entry:$c3x_f_mode:%u:%g:$c3x_f_times-%d-%i:$c3x_f_path" "$@" 2>/dev/null; }

# c3x_print_group ./NAME...
# Prints a "group" section. The version of a group is the hash of its listing. If the version is among $c3x_known_versions, the
# section contains only that version. Otherwise, it contains an empty line, the listing and the hash of each regular file.
c3x_print_group() {
  if [ -n "$c3x_has_sticky" ]; then
    c3x_section squatted
    for f do if c3x_is_squatted "${f%/*}" "$f" 2>/dev/null; then printf '%s\n' "$f"; fi; done
  fi
  if [ -n "$c3x_known_versions" ]; then
    version=$(c3x_exec_listing "$@" | c3x_sha256 exec)
    version=${version%%[ *]*}
    case " $c3x_known_versions " in *" ${version:-none} "*) c3x_section group "$version"; return ;; esac
  fi
  listing=$(c3x_exec_listing "$@")
  c3x_listings="$c3x_listings$listing
"
  # A size with six digits is at least 100 kB.
  case $listing in
    *+[0-9][0-9][0-9][0-9][0-9][0-9]*) c3x_hasher=c3x_print_large_hashes ;;
    *) c3x_hasher=c3x_print_hashes ;;
  esac
  c3x_section group
  # The hexadecimal mode of a regular file starts with 8 (inode(7)). The hashes are collected because sshd would send each
  # flushed line as a packet of its own.
  printf '\n%s\n%s\n' "$listing" "$(printf '%s\n' "$listing" | c3x_with_paths entry:8 "$c3x_hasher")"
}

# c3x_print_names ./NAME...
# Prints UID:GID:OWNER:GROUP for each existing path.
c3x_print_names() { c3x_stat "%u:%g:$c3x_words" "$@" 2>/dev/null; }

# c3x_print_accounts
# Prints an "accounts" section with the names for each pair of IDs that c3x_print_group has listed. Looking up the names for
# every path would take longer than hashing small files.
c3x_print_accounts() {
  c3x_section accounts
  [ -z "$c3x_listings" ] || printf %s "$c3x_listings" | sort -u -t: -k3,4 | c3x_with_paths entry: c3x_print_names
}

# c3x_check_target ./NAME TARGET
# Prints "./NAME" if the symlink NAME points to TARGET. The appended dot stops $(...) from stripping trailing
# newlines.
c3x_check_target() { if [ "$(readlink "$1" && echo .)" = "$2
." ]; then printf '%s\n' "$1"; fi; }
