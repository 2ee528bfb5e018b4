# Finds the most recently modified of a requirements file and the files that it includes.

# c3x_newest_requirements FILE
# Prints the path of that file. Includes are the arguments of -r and -c, in short or long form (pip's "Requirements File Format"),
# and are relative to the file that names them. Missing files and URLs are skipped. At most 100 files and 4 MiB of each are read,
# because files may include each other.
c3x_newest_requirements() (
  set -f
  newest=$1 count=0
  while [ $# -gt 0 ] && [ $((count += 1)) -le 100 ]; do
    # shellcheck disable=SC3013 # dash, bash and BusyBox have -nt, and POSIX has had it since 2024.
    if [ "$1" -nt "$newest" ]; then newest=$1; fi
    if [ -f "$1" ] && [ -s "$1" ]; then
      for name in $(head -c 4194304 "$1" 2>/dev/null | sed -nE 's/^[[:space:]]*(-[rc]|--requirement[= ]|--constraint[= ])[[:space:]]*([^[:space:]]+).*/\2/p'); do
        case $name in /*) set -- "$@" "$name" ;; *) set -- "$@" "${1%/*}/$name" ;; esac
      done
    fi
    shift
  done
  printf '%s\n' "$newest"
)
