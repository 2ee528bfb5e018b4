#!/bin/sh
# Conn3x in one file: the archive after this script is unpacked into the user's cache on the first start.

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
  mkdir -m 700 "$temporary/@ID@" && tail -n +@ARCHIVE_LINE@ "$0" | tar -xzof - -C "$temporary/@ID@" || exit 1
  mv "$temporary/@ID@" "$conn3x_cache/" 2>/dev/null || [ -d "$conn3x_home" ]
)

# Checks that a path, or its closest existing parent, belongs to the current user or to root.
is_trusted() {
  while [ ! -e "$1/" ] && [ "$1" != "${1%/*}" ]; do set -- "${1%/*}"; done
  [ -O "$1/" ] || [ -n "$(find "$1/" -prune -user 0 2>/dev/null)" ]
}

# The XDG Base Directory Specification requires that a relative path is ignored.
case ${XDG_CACHE_HOME-}:${HOME-} in
/*) conn3x_base=$XDG_CACHE_HOME ;;
*:/*) conn3x_base=$HOME/.cache ;;
*) fail "No cache directory. Set HOME or XDG_CACHE_HOME to an absolute path." ;;
esac
# Under `sudo -E`, root's files would lock the user out of their own cache.
is_trusted "$conn3x_base" || [ "$(id -u)" != 0 ] || conn3x_base=~root/.cache
conn3x_cache=$conn3x_base/conn3x
conn3x_home=$conn3x_cache/@ID@

[ -d "$conn3x_home" ] || unpack ||
  fail "$0 cannot be unpacked into $conn3x_cache. Verify its checksum, or set XDG_CACHE_HOME to a directory of your own."
# shellcheck disable=SC2015 # A failure of any test is an error.
is_trusted "$conn3x_base" && [ -O "$conn3x_cache" ] && [ -O "$conn3x_home" ] ||
  fail "$conn3x_home or a parent directory belongs to another user. Set XDG_CACHE_HOME to a directory of your own."
# A directory that Git has checked out belongs to the user too, but is not private.
[ -n "$(find "$conn3x_home" -prune ! -perm -010 ! -perm -001)" ] ||
  fail "$conn3x_home is not private, so it may have been modified. Delete it, and run the command again."
[ -x "$conn3x_home/@NAME@/bin/conn3x" ] ||
  fail "$conn3x_home is incomplete or on a noexec mount. Delete it, or set XDG_CACHE_HOME to another directory."
exec "$conn3x_home/@NAME@/bin/conn3x" "$@"
