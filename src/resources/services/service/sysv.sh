# Manages the links that start SysV init scripts at boot.

# c3x_start_at_boot NAME on|off
# Enables or disables the init script NAME with update-rc.d or chkconfig. Fails if the host has neither.
c3x_start_at_boot() {
  if command -v update-rc.d >/dev/null 2>&1; then
    case $2 in on) update-rc.d "$1" defaults && update-rc.d "$1" enable ;; *) update-rc.d "$1" disable ;; esac
  elif command -v chkconfig >/dev/null 2>&1; then chkconfig "$1" "$2"
  else echo 'the host has neither update-rc.d nor chkconfig' >&2; return 1
  fi
}
