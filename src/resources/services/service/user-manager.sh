# Reaches and starts the systemd manager of a user. See user@.service(5). Needs c3x_as_user.

# c3x_select_user NAME
# Makes c3x_as_user run as NAME, and sets $c3x_manager_uid. It fails with a message if that is not possible.
c3x_select_user() {
  c3x_user=$1
  if [ -n "$c3x_image" ] || ! [ -d /run/systemd/system ]; then echo 'user_scope requires a host that runs systemd'
  elif ! c3x_manager_uid=$(id -u -- "$1" 2>/dev/null); then echo "the user $1 does not exist. Create it in an earlier step"
  elif [ "$c3x_manager_uid" = "$(id -u)" ]; then c3x_user=; return
  elif [ "$(id -u)" = 0 ]; then return
  else echo "only root can manage the units of $1. Set become = true in the ssh settings"
  fi >&2
  return 1
}

# c3x_query_as_user SCRIPT
# Like c3x_as_user, but limits the time and the output, which the user controls and could otherwise keep open.
# After a timeout, the rest of the script skips that user, so that the wait does not repeat for each unit.
c3x_query_as_user() {
  case ${c3x_silent_uids-} in *" $c3x_manager_uid "*) return 0 ;; esac
  (c3x_limit='timeout -s KILL 16'; c3x_as_user "$1" 2>&1 | timeout 15 head -c 262144) ||
    c3x_silent_uids="${c3x_silent_uids-} $c3x_manager_uid "
}

# Succeeds if the user's manager answers a query.
c3x_manager_responds() {
  c3x_query_as_user "XDG_RUNTIME_DIR=/run/user/$c3x_manager_uid systemctl --user show -p Version" | grep -q ^Version=
}

# c3x_enable_lingering NAME
# Makes the manager of the selected user NAME start at boot and outlive the user's sessions, and waits until it runs.
c3x_enable_lingering() {
  # The manager cannot start without XDG_RUNTIME_DIR, which it normally gets from pam_systemd(8).
  c3x_directory=/etc/systemd/system/user@$c3x_manager_uid.service.d
  for c3x_file in /lib*/security/pam_systemd.so /lib/*/security/pam_systemd.so /usr/lib*/security/pam_systemd.so; do
    [ ! -e "$c3x_file" ] || c3x_directory=
  done
  if [ -n "$c3x_directory" ] && [ "$(id -u)" = 0 ]; then
    (umask 022 && mkdir -p "$c3x_directory" && cd "$c3x_directory" &&
      printf '[Service]\nEnvironment=XDG_RUNTIME_DIR=/run/user/%%i\n' >conn3x.new && mv -f conn3x.new conn3x.conf) &&
      systemctl daemon-reload || return
  fi
  c3x_manager_unit=user@$c3x_manager_uid.service
  [ -e "/var/lib/systemd/linger/$1" ] || loginctl --no-ask-password enable-linger -- "$1" || c3x_manager_unit=
  if [ -n "$c3x_manager_unit" ] && { [ "$(id -u)" != 0 ] || systemctl start "$c3x_manager_unit" 2>/dev/null; }; then
    for c3x_x in 1 2 3 4 5 6 7 8 9 10; do ! c3x_manager_responds || return 0; sleep 1; done
  fi
  if [ "$(id -u)" != 0 ] && [ -n "$c3x_directory" ] && ! [ -d "$c3x_directory" ]; then
    echo 'The host lacks pam_systemd. Install it, or set become = true in the ssh settings.'
  elif [ -n "$c3x_manager_unit" ]; then
    journalctl --sync 2>/dev/null
    # PAM reports each refusal as EPERM, for which the error would get advice about immutable files.
    journalctl -q --no-pager -o cat -n 12 -u "$c3x_manager_unit" 2>/dev/null | sed 's/: Operation not permitted$//'
    echo "$c3x_manager_unit did not start or does not respond. Check its journal, and that the password of $1 has not expired."
  elif [ "$(id -u)" = 0 ]; then echo 'Check that systemd-logind and D-Bus are running.'
  else echo "Set become = true in the ssh settings, or run \"loginctl enable-linger $1\" once as root."
  fi >&2
  return 1
}
