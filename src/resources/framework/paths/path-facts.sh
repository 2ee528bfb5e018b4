# Reports the type, metadata and hash of many paths, using a single stat(1) call and usually a single sha256sum call.
# Requires safe-walk.sh, path-survey.sh and inspect-path.sh, and for hashes also large-file-hashes.sh.
# Call the three functions in order with the same arguments. Each WORD is a path with a prefix (see c3x_needs_walk).

# c3x_print_types WORD...
# Prints a line with the type of each path. A path that is exposed to symlink attacks is passed to c3x_inspect_path
# instead, which prints all of its details. The types are:
#   d  A directory.         f  A readable regular file.   n  A regular file that is not readable.
#   x  A symbolic link.     o  Another type of object.
#   e  Like f, but only its owner can enter one of the directories above it.
#   a  Absent.              u  Unknown, because an ancestor cannot be searched. "test -e" fails in both cases.
c3x_print_types() {
  # The lines are collected, because sshd would send a packet for each write.
  c3x_types=
  for p do
    if c3x_needs_walk "$p"; then printf %s "$c3x_types"; c3x_types=; c3x_inspect_path "$p"; continue
    elif [ -L "$p" ]; then q=x
    elif [ -d "$p" ]; then q=d
    elif [ -f "$p" ]; then
      if ! [ -r "$p" ]; then q=n; elif c3x_is_enclosed "$p"; then q=e; else q=f; fi
    elif [ -e "$p" ]; then q=o
    else
      q=$p
      # Find the nearest existing ancestor. The loop also ends if a hand-edited state file supplied a path without a
      # slash.
      while case $q in */*) q=${q%/*} ;; *) q= ;; esac; [ -n "$q" ] && ! [ -e "$q" ]; do :; done
      if [ -n "$q" ] && [ -d "$q" ] && ! [ -x "$q" ]; then q=u; else q=a; fi
    fi
    c3x_types=$c3x_types$q$c3x_nl
  done
  printf %s "$c3x_types"
}

# c3x_stat_all WORD...
# Prints the mode, owner, size and link count of all existing paths with one stat call, and saves the output in
# $c3x_stats. Symlinks and paths that c3x_inspect_path has already reported are skipped.
# Sets $c3x_has_large if a file may be 1 MB or larger (seven digits).
c3x_stat_all() {
  for p do
    shift
    if ! c3x_needs_walk "$p" && ! [ -L "$p" ] && [ -e "$p" ]; then set -- "$@" "$p"; fi
  done
  [ $# -gt 0 ] || return 0
  c3x_stats=$(c3x_exec_stat "$c3x_f_details" "$@")
  [ -z "$c3x_stats" ] || printf '%s\n' "$c3x_stats"
  case $c3x_stats in *' '[1-9][0-9][0-9][0-9][0-9][0-9][0-9]*) c3x_has_large=y ;; esac
}

# c3x_hash_all WORD...
# Prints the SHA-256 hash of each readable regular file, except those that c3x_inspect_path has already reported.
# Prints an error if no hashing tool is installed.
c3x_hash_all() {
  for p do
    shift
    if ! c3x_needs_walk "$p" && ! [ -L "$p" ] && [ -f "$p" ] && [ -r "$p" ]; then set -- "$@" "$p"; fi
  done
  [ $# -gt 0 ] || return 0
  # A file is large if it has 10 MB or more (eight digits).
  case $c3x_stats in *' '[1-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9]*) ;; *) c3x_hash_files "$@"; return ;; esac
  # Warn the controller that hashing may be slow. See slow-command-signal.ts.
  ! command -v conn3x_slow >/dev/null || conn3x_slow
  c3x_sizes=$(c3x_exec_stat "$c3x_f_size" "$@")$c3x_nl c3x_count=$#
  # The loop iterates over the original arguments, while "$@" collects the small files before each large one.
  for p do
    shift "$c3x_count"
    case ${c3x_sizes%%"$c3x_nl"*} in
      ????????*)
        c3x_inspected=$p
        c3x_hash_files "$@"; set --
        c3x_hash_if_useful "${c3x_sizes%%"$c3x_nl"*}" <"$c3x_inspected" && echo "$c3x_hash" ;;
      *) set -- "$@" "$p" ;;
    esac
    c3x_sizes=${c3x_sizes#*"$c3x_nl"} c3x_count=0
  done
  c3x_hash_files "$@"
}

# c3x_hash_if_useful SIZE
# Sets $c3x_hash to the SHA-256 of the large file on standard input. It is set to "huge" instead if the file has 100 MB
# or more (nine digits) and its path $c3x_inspected is not a line of $c3x_huge_paths.
# Any user can create a sparse file of many terabytes.
c3x_hash_if_useful() {
  c3x_hash=huge
  case $c3x_nl${c3x_huge_paths-}$c3x_nl in
    *"$c3x_nl$c3x_inspected$c3x_nl"*) c3x_hash_large ;;
    *) [ ${#1} -ge 9 ] || c3x_hash_large ;;
  esac
}

# c3x_hash_files PATH...
# Prints one line that begins with the SHA-256 hash for each file.
c3x_hash_files() {
  if [ $# -eq 0 ]; then :
  elif command -v sha256sum >/dev/null; then
    if [ $# -eq 1 ]; then sha256sum <"$1"; else sha256sum -- "$@"; fi
  elif command -v shasum >/dev/null; then shasum -a 256 -- "$@"
  elif command -v openssl >/dev/null; then for p do openssl dgst -sha256 -r <"$p"; done
  else echo 'comparing files requires sha256sum, shasum or openssl on the host' >&2; fi
}
