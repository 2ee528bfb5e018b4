# Prints the kernel's mount table, and defines functions that inspect mount points and source devices. Needs
# c3x_section.

# Collect the mount points and the mounted devices in space-separated lists.
points=' ' devices=' '
c3x_section mountinfo
while IFS= read -r row; do
  printf '%s\n' "$row"
  point=${row#* * * * } device=${row#* - * }
  points="$points${point%% *} " device=${device%% *}
  case $devices in *" $device "*) continue ;; esac
  case $device in /dev/*[!A-Za-z0-9/_.+:-]*) ;; /dev/*) devices="$devices$device " ;; esac
done </proc/self/mountinfo

# Collect the mount points in fstab.
listed=' ' resolved=
[ ! -r /etc/fstab ] || while read -r name point rest || [ -n "$name" ]; do
  case $name in '#'*) continue ;; esac
  case $point in /*) listed="$listed$point " ;; esac
done </etc/fstab

# c3x_resolve_listed
# Resolves symlinks in each fstab mount point that is not currently mounted, and prints the real path. Sets $resolved
# so that this is done only once.
c3x_resolve_listed() {
  resolved=yes rest=${listed# }
  while [ -n "$rest" ]; do
    point=${rest%% *} rest=${rest#* }
    case $points in *" ${point%/} "*) continue ;; esac
    if cd -P -- "$point" 2>/dev/null; then c3x_section "real ${point%/}" "$PWD"; cd /; fi
  done
}

# c3x_read_mount_point PATH ESCAPED_PATH
# Reports whether the mount point PATH exists, its real path, and whether it contains files. These checks are skipped
# if it is already mounted, because an unreachable network share would hang them. If PATH is not listed in fstab, the
# fstab mount points are resolved too, in case one of them is a symlink to PATH.
c3x_read_mount_point() {
  case $listed in *" $2 "* | *" $2/ "*) ;; *) [ -n "$resolved" ] || c3x_resolve_listed ;; esac
  case $points in *" $2 "*) return ;; esac
  [ -e "$1" ] || c3x_section "absent $1"
  cd -P -- "$1" 2>/dev/null || return 0
  c3x_section "real $1" "$PWD"
  for name in * .[!.]*; do
    if [ -e "$name" ]; then c3x_section "content $1"; break; fi
  done
  cd /
}

# c3x_resolve_source SOURCE NODE
# Resolves a mount source, such as UUID=..., to a device or file and stores it in $node. NODE is the expected path, and
# findfs is the fallback if udev has not created that link.
#
# Prints the section "missing SOURCE" if nothing is found. Otherwise it prints "resolved SOURCE", and "names SOURCE"
# with the mounted devices that refer to the same device or file, including loop devices.
c3x_resolve_source() {
  node=$2
  if [ "$1" != "$2" ] && ! [ -e "$2" ]; then node=$(findfs "$1" 2>/dev/null); fi
  [ -e "$node" ] || { c3x_section "missing $1"; return; }
  c3x_section "resolved $1" "$node"
  c3x_section "names $1"
  for device in $devices; do
    image=/sys/block/${device#/dev/}/loop/backing_file
    if [ -f "$image" ]; then IFS= read -r image <"$image"; fi
    # shellcheck disable=SC3013 # The -ef test works in dash, bash and BusyBox, and is part of POSIX.1-2024.
    if [ "$device" -ef "$node" ] || [ "$image" -ef "$node" ]; then printf '%s\n' "$device"; fi
  done
}
