# c3x_list_installed_debs
# Prints the names of the installed Debian packages, without those of which only configuration files remain.
c3x_list_installed_debs() {
  dpkg-query -W -f '${db:Status-Status} ${binary:Package}\n' | sed -n 's/^installed //p'
}

# c3x_list_host_objects
# Prints a line "TYPE NAME" for each package, user and group, and for each unit that is enabled or running.
c3x_list_host_objects() {
  {
    c3x_list_installed_debs
    # On other systems, rpm would create an empty database.
    [ -s /var/lib/dpkg/status ] || rpm -qa --qf '%{NAME}\n'
    apk info
  } | sed 's/^/package /'
  {
    # Reading the links is much faster than "systemctl list-unit-files".
    for c3x_unit_link in /etc/systemd/system/*.wants/* /etc/systemd/system/*.requires/* /etc/runlevels/*/*; do
      [ ! -L "$c3x_unit_link" ] || printf '%s\n' "${c3x_unit_link##*/}"
    done
    systemctl list-units --state=active --type=service,socket,timer,path --plain --no-legend --full
  } | sed 's/ .*//; s/^/unit /'
  sed 's/:.*//; s/^/user /' /etc/passwd
  sed 's/:.*//; s/^/group /' /etc/group
}

# c3x_list_packaged_paths
# Prints a line "packaged PATH" for each path that an installed package owns.
c3x_list_packaged_paths() {
  {
    c3x_list_installed_debs | xargs dpkg-query -L
    [ -s /var/lib/dpkg/status ] || rpm -qal
    awk '/^F:/ { directory = "/" substr($0, 3); print directory } /^R:/ { print directory "/" substr($0, 3) }' /lib/apk/db/installed
  } | sed 's/^/packaged /'
}

# c3x_list_local_paths TEST…
# Prints the paths on the root file system and on local disks, each followed by NUL. It skips the trees that match the
# tests, which are arguments of find.
c3x_list_local_paths() {
  {
    echo /
    awk '$2 != "/" && $3 ~ /^(ext[234]|xfs|btrfs|zfs|f2fs)$/ { print $2 }' /proc/mounts
  } | while read -r c3x_mount_point; do
    find "$c3x_mount_point" -xdev \( "$@" \) -prune -o -print0
  done
}
