# Prints the metadata of a path for the stat step. Requires c3x_section.

# c3x_stat_path PATH FOLLOW CHECKSUM
# Prints the metadata of PATH as output sections. FOLLOW and CHECKSUM are "y" or "n". For a missing path, it prints only
# the resolved path, or the section "denied" if an inaccessible directory may hide the path.
c3x_stat_path() {
  c3x_section real; readlink -f -- "$1" 2>/dev/null
  if [ ! -e "$1" ] && { [ "$2" = y ] || [ ! -h "$1" ]; }; then
    c3x_above=$1
    while [ -n "$c3x_above" ] && [ ! -e "$c3x_above" ]; do c3x_above=${c3x_above%/*}; done
    [ ! -d "$c3x_above" ] || [ -x "$c3x_above" ] || c3x_section denied
    return 0
  fi
  c3x_section stat
  if [ "$2" = y ]; then stat -L -c '%f:%u:%g:%s:%Y:%U:%G' -- "$1"; else stat -c '%f:%u:%g:%s:%Y:%U:%G' -- "$1"; fi
  [ ! -r "$1" ] || c3x_section readable
  [ ! -w "$1" ] || c3x_section writable
  [ ! -x "$1" ] || c3x_section executable
  if [ "$2" = n ] && [ -h "$1" ]; then
    c3x_section target; readlink -- "$1"
  elif [ "$3" = y ] && [ -f "$1" ] && [ -r "$1" ]; then
    c3x_section sha256; sha256sum <"$1"
  fi
}
