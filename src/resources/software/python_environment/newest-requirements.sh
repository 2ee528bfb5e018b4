# Detects changes to a pip requirements file, including changes to the files that it includes.

# c3x_newest_requirements FILE
# Prints the path of the most recently modified file among FILE and its includes (-r and -c, or their long forms; see
# pip's "Requirements File Format"). Missing files and URLs are skipped. To guard against include cycles, it reads at
# most 100 files, and 4 MiB of each.
c3x_newest_requirements() (
  set -f
  newest=$1 count=0
  while [ $# -gt 0 ] && [ $((count += 1)) -le 100 ]; do
    # shellcheck disable=SC3013 # The -nt test works in dash, bash and BusyBox, and is part of POSIX.1-2024.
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
