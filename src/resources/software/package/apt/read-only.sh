# Runs apt commands with little overhead, and optionally without writing to the host.

# c3x_run_apt PROGRAM ARGUMENT...
# Runs apt-get or apt-cache without the planner's debug log (/var/log/apt/eipp.log.xz), which is slow to compress.
# Unless APT::Architectures is set, apt also runs "dpkg --print-foreign-architectures" up to eight times. dpkg has no
# foreign architectures if its "arch" file is missing. An empty list item then avoids those calls, and apt ignores it.
c3x_run_apt() {
  c3x_verb=$1
  shift
  [ -e /var/lib/dpkg/arch ] || set -- -o APT::Architectures::= "$@"
  LC_ALL=C "$c3x_verb" -o Dir::Log::Planner= "$@"
}

# c3x_read_only PROGRAM ARGUMENT...
# Runs apt-get or apt-cache without writing to disk. As root, they would rebuild stale cache files, so any stale cache
# is disabled. srcpkgcache.bin is still used if it is current, because parsing the package lists takes seconds.
c3x_read_only() {
  c3x_verb=$1
  shift
  if ! c3x_is_current pkgcache /var/lib/dpkg/status /var/lib/apt/extended_states; then
    set -- -o Dir::Cache::pkgcache= "$@"
    c3x_is_current srcpkgcache || set -- -o Dir::Cache::srcpkgcache= "$@"
  fi
  c3x_run_apt "$c3x_verb" "$@"
}

# c3x_is_current CACHE FILE...
# Succeeds if /var/cache/apt/CACHE.bin exists and is up to date. It must not be older than any FILE, the package lists
# or apt's configuration.
c3x_is_current() {
  c3x_kept=/var/cache/apt/$1.bin
  shift
  for f in "$@" /var/lib/apt/lists /var/lib/dpkg/arch /etc/apt/*.conf /etc/apt/*.list /etc/apt/*.d /etc/apt/*.d/*; do
    # shellcheck disable=SC3013 # The -nt test works in dash, bash and BusyBox, and is part of POSIX.1-2024.
    [ -e "$c3x_kept" ] && ! [ "$f" -nt "$c3x_kept" ] || return 1
  done
}
