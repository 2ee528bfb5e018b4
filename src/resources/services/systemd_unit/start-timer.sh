# Starts systemd timers without running their jobs for calendar events in the past.

# c3x_for_each_path PREFIX SUFFIX NAMES COMMAND...
# Runs COMMAND once, with one more argument for each of the NAMES, which are separated by spaces.
c3x_for_each_path() (
  prefix=$1 suffix=$2 names=$3
  shift 3
  for name in $names; do set -- "$@" "$prefix$name$suffix"; done
  "$@"
)

# c3x_start_timer_from_now TIMER...
# Reloads systemd and starts the stopped timers. systemd computes the next run from the stamp of a persistent timer, or from
# the previous start of a timer that stayed loaded. The stamp is therefore deleted, and the timer starts with a temporary
# drop-in that hides its schedule.
c3x_start_timer_from_now() (
  directory=${c3x_runtime_units-/run/systemd/system}/
  timers=$*
  trap 'status=$?
    c3x_for_each_path "$directory" .d/zz-conn3x.conf "$timers" rm -f --
    c3x_for_each_path "$directory" .d "$timers" rmdir -- 2>/dev/null
    systemctl daemon-reload && exit "$status"; exit 1' EXIT
  trap 'exit 1' HUP INT TERM PIPE
  umask 022
  c3x_for_each_path "$directory" .d "$timers" mkdir -p -- || exit
  for timer; do printf '[Timer]\nOnCalendar=\nOnActiveSec=10y\n' >"$directory$timer.d/zz-conn3x.conf" || exit; done
  c3x_for_each_path "${c3x_stamps-/var/lib/systemd/timers}/stamp-" '' "$timers" rm -f -- &&
    systemctl daemon-reload && systemctl start -- "$@"
)
