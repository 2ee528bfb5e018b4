# Helper functions for applying a change to sshd's configuration and for rolling it back. Needs clone-file.sh and
# has-selinux.sh, and sshd must be in PATH.

# c3x_replace FILE COMMAND...
# Replaces FILE atomically with the output of COMMAND. On failure, FILE is unchanged. Conn3x's regular file upload
# cannot be used here, because the host must be able to roll back after losing its connection to the controller.
c3x_replace() {
  file=$(readlink -f "$1") || return
  shift
  # shellcheck disable=SC2015 # The cleanup is meant to run if any of the commands fails.
  { [ ! -e "$file" ] || c3x_clone_file "$file" "$file.conn3x~"; } && "$@" >"$file.conn3x~" && sync "$file.conn3x~" &&
    mv -f "$file.conn3x~" "$file" || { rm -f "$file.conn3x~"; return 1; }
}

# c3x_restart
# Restarts sshd if "sshd -t" accepts the configuration, and fails otherwise. On Debian that check needs /run/sshd,
# which is removed when the service stops. Unlike a reload, a restart returns only once the new settings are in effect,
# and it also starts an sshd that exited because of the previous settings. Open sessions are not affected. reset-failed
# clears systemd's limit of five starts in ten seconds.
c3x_restart() {
  [ ! -e /lib/systemd/system/ssh.service ] || mkdir -p /run/sshd
  sshd -t || return
  [ -z "$c3x_image" ] || return 0
  if [ -d /run/systemd/system ]; then
    unit=sshd
    [ ! -e /lib/systemd/system/ssh.service ] || unit=ssh
    systemctl reset-failed $unit.service $unit.socket 2>/dev/null
    if systemctl is-enabled --quiet $unit.socket 2>/dev/null || systemctl is-active --quiet $unit.socket; then
      systemctl daemon-reload && systemctl stop $unit.socket $unit.service && systemctl start $unit.socket
    else systemctl restart $unit.service; fi
  elif [ -x /etc/init.d/sshd ]; then /etc/init.d/sshd restart >/dev/null
  elif [ -x /etc/init.d/ssh ]; then /etc/init.d/ssh restart >/dev/null
  else read -r pid </run/sshd.pid && kill -HUP "$pid" && sleep 1; fi
}

# c3x_check_port_labels PORT...
# Fails with a message if SELinux is enforcing and nothing listens on a port. sshd still starts if it can bind another port.
# The label is not queried, because semanage is slow and would delay the rollback.
c3x_check_port_labels() {
  [ -z "$c3x_image" ] && c3x_has_selinux && grep -q 1 /sys/fs/selinux/enforce || return 0
  for port do
    ! grep -qsi ":$(printf %04x "$port") 0*:0000 0A " /proc/net/tcp /proc/net/tcp6 || continue
    echo "sshd does not listen on port $port, and SELinux allows that only if the port has the label ssh_port_t." \
      "To label it, add an earlier selinux step with port = \"$port/tcp\" and type = \"ssh_port_t\"." >&2
    return 1
  done
}
