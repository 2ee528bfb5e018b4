# Starts several systemd units, and watches them during the same second.

# c3x_are_units_healthy UNIT...
# Succeeds if all units are active and have not been restarted.
c3x_are_units_healthy() {
  c3x_states=$(systemctl show -p ActiveState -p NRestarts -- "$@") || return
  for c3x_state in $c3x_states; do
    case $c3x_state in
      ActiveState=active | NRestarts=0) ;;
      *) return 1 ;;
    esac
  done
}

# c3x_watch_units UNIT...
# Waits for a second, unless systemd has confirmed each start. See Type= in systemd.service(5).
c3x_watch_units() {
  case $(systemctl show -p Type -p MainPID -- "$@") in
    *Type=simple* | *Type=exec* | *Type=idle* | *Type=forking?MainPID=0* | *MainPID=0?Type=forking*) sleep 1 ;;
  esac
}

# c3x_start_units UNIT...
# Starts the units concurrently, and fails unless all survive the watch. A unit in a crash loop can appear to be running,
# so each unhealthy unit is stopped. The job mode keeps that stop from spreading to other units (systemctl(1)).
c3x_start_units() {
  systemctl start -- "$@"
  c3x_watch_units "$@"
  c3x_are_units_healthy "$@" && return
  for c3x_unit; do
    c3x_are_units_healthy "$c3x_unit" || systemctl stop --job-mode=ignore-dependencies -- "$c3x_unit"
  done
  return 1
}
