# Downloads packages while earlier steps run, and hands them to the installation (rule X14). Needs read-only.sh.
#
# The download uses a private directory as apt's archive, so it needs none of apt's locks. The directory also has:
# - "status", a copy of dpkg's database, which is inconsistent while packages are being installed;
# - "taken", the names of the packages whose steps have begun;
# - "uris", the files that the next download needs, with their sizes;
# - "paused", while a step is downloading.

# c3x_find_archives
# Sets $c3x_archives to the directory in which the host keeps downloaded packages.
c3x_find_archives() {
  c3x_archives=
  eval "$(apt-config shell c3x_archives Dir::Cache::Archives/d)"
  [ -d "${c3x_archives}partial" ]
}

# c3x_copy_status DIRECTORY
c3x_copy_status() {
  cp /var/lib/dpkg/status "$1/status.$$" && mv -f "$1/status.$$" "$1/status"
}

# c3x_begin_downloads
# Prepares the current directory. It fails if the host has nothing to download, because all its repositories are local.
c3x_begin_downloads() {
  [ "$(id -u)" = 0 ] && command -v apt-get || return
  grep -Eqs '^[^#]*(https?|mirror\+file):' /etc/apt/sources.list /etc/apt/sources.list.d/* || return
  c3x_find_archives && c3x_copy_status . || return
  # apt downloads as the user _apt if that user can reach the directory.
  : >>taken && chmod 711 .
}

# c3x_run_download OPTION... -- NAME...
# Runs apt-get on the current directory. It fails only if it was interrupted.
c3x_run_download() {
  c3x_cache=
  c3x_is_current srcpkgcache || c3x_cache=-oDir::Cache::srcpkgcache=
  nice apt-get -qq --download-only --no-upgrade --no-remove -o Debug::NoLocking=true -o Dir::Log::Planner= \
    -o Dir::Cache::pkgcache= $c3x_cache -o Dir::Cache::Archives="$PWD" -o Dir::State::status="$PWD/status" install "$@" &
  while kill -0 $!; do
    if [ -e paused ] || [ -e stopped ]; then
      kill $!
      wait $!
      return 1
    fi
    sleep 0.1 || sleep 1
  done
}

# c3x_has_ample_space
# Succeeds if the directory, with the files in "uris", would take at most half of the space that is free without it, and leave 1 GiB.
c3x_has_ample_space() {
  c3x_free=$(df -Pk . | awk 'NR == 2 { print $4 }')
  c3x_stored=$(du -sk . | cut -f 1)
  c3x_needed=$(awk '{ bytes += $3 } END { printf "%.0f", bytes / 1024 }' uris)
  c3x_left=$((c3x_free - c3x_needed))
  [ "$c3x_left" -ge 1048576 ] && [ "$c3x_left" -ge $((c3x_stored + c3x_needed)) ]
}

# c3x_download_once OPTION... -- NAME...
# Runs one download, unless it would take space that the earlier steps may need. It fails only if it was interrupted.
c3x_download_once() {
  for c3x_file in "$c3x_archives"*.deb; do [ ! -f "$c3x_file" ] || printf '%s\0' "$c3x_file"; done | xargs -0r ln -st .
  c3x_run_download --print-uris "$@" >uris || return
  [ -s uris ] && c3x_has_ample_space || return 0
  c3x_run_download "$@"
}

# c3x_download NAMES OPTION...
# Downloads the packages in NAMES, one per line, with their dependencies. It waits until a step has updated outdated package
# lists. The caller must define c3x_is_fresh.
c3x_download() {
  c3x_names=$1
  shift
  until [ -e stopped ] || ! [ -e running ]; do
    c3x_remaining=$(printf '%s\n' "$c3x_names" | grep -vxFf taken) || return 0
    if [ -e paused ] || ! c3x_is_fresh; then
      sleep 0.5 || sleep 1
      continue
    fi
    # shellcheck disable=SC2086 # Package names have no spaces or wildcards.
    c3x_download_once "$@" -- $c3x_remaining && return
  done
  exit
}

# c3x_take_downloads DIRECTORY NAME...
# Pauses the downloads until dpkg starts, and offers their files to apt as partial downloads. Unlike the files in the archive
# itself, apt verifies those against the current package lists, and completes or replaces them.
c3x_take_downloads() {
  c3x_downloads=$1
  shift
  # The directory disappears with the connection, and another user could then create one with the same name.
  [ -O "$c3x_downloads" ] && ! [ -L "$c3x_downloads" ] || return 0
  [ -e "$c3x_downloads/running" ] || [ -e "$c3x_downloads/status" ] || return 0
  : >"$c3x_downloads/paused"
  printf '%s\n' "$@" >>"$c3x_downloads/taken"
  export c3x_downloads
  c3x_offered=
  c3x_used=
  trap c3x_return_downloads EXIT
  c3x_find_archives || return 0
  for c3x_file in "$c3x_downloads"/*.deb "$c3x_downloads"/partial/*.deb; do
    c3x_target=${c3x_archives}partial/${c3x_file##*/}
    # The user _apt chooses the names in its directory.
    case ${c3x_file##*/} in *[!A-Za-z0-9%+.~_-]*) continue ;; esac
    if ! [ -f "$c3x_file" ] || [ -L "$c3x_file" ] || [ -e "$c3x_target" ]; then continue; fi
    c3x_offered="$c3x_offered ${c3x_file##*/}"
    # An unfinished file may still be growing, so it must not be shared.
    case $c3x_file in "$c3x_downloads"/partial/*) ;; *) ln -T "$c3x_file" "$c3x_target" && continue ;; esac
    cp -PTn "$c3x_file" "$c3x_target"
  done
}

# c3x_return_downloads
# Removes the offered files that apt has not used, and the private copies of the others. The downloads then continue.
c3x_return_downloads() {
  for c3x_file in $c3x_offered; do
    if [ -e "${c3x_archives}partial/$c3x_file" ]; then set -- "$@" "${c3x_archives}partial/$c3x_file"; else c3x_used="$c3x_used $c3x_file"; fi
  done
  rm -f -- "$@"
  # shellcheck disable=SC2086 # apt encodes the special characters in its file names.
  cd -P -- "$c3x_downloads" && [ "$PWD" = "$c3x_downloads" ] && [ -O . ] && c3x_copy_status . && rm -f -- paused $c3x_used
} 2>/dev/null
