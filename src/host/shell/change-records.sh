# c3x_find_change_records
# Sets $c3x_change_dirs to the effective user's directories of change records.
# Other users can create any name in /var/tmp, so the name is random and only the owner and the mode count.
c3x_find_change_records() {
  set +f
  c3x_change_dirs=/var/lib/conn3x-changes
  [ -O /var/lib ] && return
  c3x_change_dirs=
  for c3x_change_dir in /var/tmp/conn3x-changes.??????; do
    [ -O "$c3x_change_dir" ] || continue
    c3x_change_dirs=$(find /var/tmp/ -maxdepth 1 -name 'conn3x-changes.??????' -type d -user "$(id -u)" -perm 700)
    break
  done
}
