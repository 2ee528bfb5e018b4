# Binds the rest of a script to the systemd manager of the user who runs it. Scripts for units read the variables below,
# and use the paths of the system manager if they are unset. See "Unit File Load Path" in systemd.unit(5).
cd / || exit
umask 022
unset DBUS_SESSION_BUS_ADDRESS XDG_CONFIG_HOME XDG_DATA_HOME
XDG_RUNTIME_DIR=/run/user/$(id -u)
# sudo can keep the HOME of the login.
HOME=$(getent passwd "${XDG_RUNTIME_DIR##*/}" | cut -d: -f6)
export HOME XDG_RUNTIME_DIR
# shellcheck disable=SC2034 # The script that follows reads the variables.
c3x_manager=user c3x_units=${HOME%/}/.config/systemd/user c3x_runtime_units=$XDG_RUNTIME_DIR/systemd/user \
  c3x_stamps=$HOME/.local/share/systemd/timers c3x_scratch=/tmp c3x_image=
# Controls the user's manager.
systemctl() { command systemctl --user "$@"; }
# Reads the user's journal.
journalctl() { command journalctl --user "$@"; }
# Without a running manager, the units are only files, as they are in an image.
# shellcheck disable=SC2034 # See above.
systemctl show -p Version >/dev/null 2>&1 || { c3x_image=1; export SYSTEMD_OFFLINE=1; }
