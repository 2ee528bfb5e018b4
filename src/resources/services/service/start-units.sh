# Starts several systemd units, and watches them during the same second.

# c3x_count_healthy_units UNIT...
# Prints the number of leading units that are active and have not been restarted.
c3x_count_healthy_units() {
  { systemctl show -p ActiveState -p NRestarts -- "$@" && echo; } | (
    count=0
    while read -r line; do
      case $line in
        '') count=$((count + 1)) ;;
        ActiveState=active | NRestarts=0) ;;
        *) break ;;
      esac
    done
    echo "$count"
  )
}

# c3x_watch_units UNIT...
# Waits for a second, unless systemd has confirmed each start. See Type= in systemd.service(5).
c3x_watch_units() {
  case $(systemctl show -p Type -p MainPID -- "$@") in
    *Type=simple* | *Type=exec* | *Type=idle* | *Type=forking?MainPID=0* | *MainPID=0?Type=forking*) sleep 1 ;;
  esac
}

# c3x_start_units MAY_HAVE_FAILED UNIT...
# Starts the units in order, each only while the previous one is active, and sets $c3x_healthy to the number of leading
# units that survive the watch. If that is not all, it stops the rest in reverse order and fails.
# MAY_HAVE_FAILED lists the units whose failed state and start rate limit are reset first, separated by spaces.
# shellcheck disable=SC2086 # Unit names contain no spaces or wildcards.
c3x_start_units() {
  c3x_resets=" $1 "
  shift
  c3x_started='' c3x_attempted='' c3x_previous='' c3x_healthy=0
  for c3x_unit; do
    [ -z "$c3x_previous" ] || systemctl is-active --quiet -- "$c3x_previous" || break
    case $c3x_resets in *" $c3x_unit "*) systemctl reset-failed -- "$c3x_unit" 2>/dev/null ;; esac
    c3x_attempted="$c3x_attempted $c3x_unit"
    systemctl start -- "$c3x_unit" || break
    c3x_started=$c3x_attempted
    c3x_previous=$c3x_unit
  done
  if [ -n "$c3x_started" ]; then
    c3x_watch_units $c3x_started
    c3x_healthy=$(c3x_count_healthy_units $c3x_started)
  fi
  [ "$c3x_healthy" != $# ] || return 0
  set -- $c3x_attempted
  shift "$c3x_healthy"
  c3x_reversed=
  for c3x_unit; do c3x_reversed="$c3x_unit $c3x_reversed"; done
  for c3x_unit in $c3x_reversed; do systemctl stop -- "$c3x_unit"; done
  return 1
}
