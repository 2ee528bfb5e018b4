# c3x_find_private_dirs NAME
# Sets $c3x_private_dirs to the effective user's directories for one purpose, such as "changes". They survive a reboot.
# Other users can create any name in /var/tmp, so the name is random and only the owner and the mode count.
c3x_find_private_dirs() {
  set +f
  # A demo host shares its machine with the user and with other demo hosts.
  c3x_private_dirs=${CONN3X_DEMO_ROOT:-/var/lib}/conn3x-$1
  [ -O "${c3x_private_dirs%/*}" ] && return
  c3x_private_dirs=
  for c3x_private_dir in /var/tmp/conn3x-"$1".??????; do
    [ -O "$c3x_private_dir" ] || continue
    c3x_private_dirs=$(find /var/tmp/ -maxdepth 1 -name "conn3x-$1.??????" -type d -user "$(id -u)" -perm 700)
    break
  done
}
