#!/bin/sh
# Conn3x in one file: the archive after this script is unpacked into the user's cache on the first start.
conn3x_cache=${XDG_CACHE_HOME:-${HOME:?set HOME or XDG_CACHE_HOME}/.cache}/conn3x
conn3x_home=$conn3x_cache/@ID@

fail() {
  printf 'Error: %s\n' "$1" >&2
  exit 1
}

# Unpacks to a temporary directory and renames it, so that an interrupted or concurrent start never sees partial
# contents.
unpack() (
  umask 077
  mkdir -p "$conn3x_cache" && temporary=$(mktemp -d "$conn3x_cache/.unpack.XXXXXX") || exit 1
  trap 'rm -rf "$temporary"' EXIT
  trap 'exit 1' HUP INT TERM
  mkdir "$temporary/@ID@" && tail -n +@ARCHIVE_LINE@ "$0" | tar -xzof - -C "$temporary/@ID@" || exit 1
  mv "$temporary/@ID@" "$conn3x_cache/" 2>/dev/null || [ -d "$conn3x_home" ]
)

[ -d "$conn3x_home" ] || unpack ||
  fail "$0 cannot be unpacked into $conn3x_cache. Verify its checksum, or set XDG_CACHE_HOME to a writable directory."
# shellcheck disable=SC2015 # A failure of either test is an error.
[ -O "$conn3x_cache" ] && [ -O "$conn3x_home" ] ||
  fail "$conn3x_home belongs to another user. Set XDG_CACHE_HOME to a directory of your own."
exec "$conn3x_home/@NAME@/bin/conn3x" "$@"
