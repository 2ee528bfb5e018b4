# Detects changes to a pip requirements file, including changes to the files that it includes. Needs safety-checks.sh.

# c3x_hash_requirements FILE
# Prints one SHA-256 hash of the content of FILE and its includes (-r and -c, or their long forms; see pip's
# "Requirements File Format"). Missing files and URLs are skipped. To guard against include cycles, it reads at most
# 100 files, and 4 MiB of each.
c3x_hash_requirements() (
  set -f
  count=0
  while [ $# -gt 0 ] && [ $((count += 1)) -le 100 ]; do
    if [ -f "$1" ] && [ -s "$1" ]; then
      head -c 4194304 "$1"
      for name in $(head -c 4194304 "$1" | sed -nE 's/^[[:space:]]*(-[rc]|--requirement[= ]|--constraint[= ])[[:space:]]*([^[:space:]]+).*/\2/p'); do
        [ $# -lt 100 ] || break
        case $name in /*) set -- "$@" "$name" ;; *) set -- "$@" "${1%/*}/$name" ;; esac
      done
    fi
    printf '\0'
    shift
  done 2>/dev/null | c3x_sha256 | head -c 64
)
