# Checks the health of systemd units that were started together.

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

# c3x_stop_unhealthy_units UNIT...
# Fails unless all units are healthy. A unit in a crash loop can appear to be running, so each unhealthy unit is stopped.
# The job mode keeps that stop from spreading to other units (systemctl(1)).
c3x_stop_unhealthy_units() {
  c3x_are_units_healthy "$@" && return
  for c3x_unit; do
    c3x_are_units_healthy "$c3x_unit" || systemctl stop --job-mode=ignore-dependencies -- "$c3x_unit"
  done
  return 1
}
