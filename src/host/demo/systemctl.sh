# The demo host's stand-in for systemctl. It starts no process: a service is running as long as its state file exists, and it is
# ready at once (Type=notify).
#
# A unit is a file in etc/systemd/system below the host's directory. Its state is kept in these files in run/units/UNIT:
#   active           The invocation ID of a running unit.
#   loaded           The checksum of the unit file when it was last loaded.
#   enabled, masked  Empty markers.
units=$CONN3X_DEMO_ROOT/etc/systemd/system
state=$CONN3X_DEMO_ROOT/run/units
properties="" value_only="" quiet="" now="" command="" names=""

# fail MESSAGE STATUS
# Prints MESSAGE to standard error and exits with STATUS.
fail() { echo "$1" >&2; exit "$2"; }

# unit_name NAME
# Prints the unit name, and appends .service if NAME does not have a suffix.
unit_name() { case $1 in *.*) printf '%s\n' "$1" ;; *) printf '%s.service\n' "$1" ;; esac; }

# checksum UNIT
# Prints the checksum of the unit file.
checksum() { cksum <"$units/$1" 2>/dev/null; }

# note_loaded UNIT
# Saves the checksum of the unit file, so that a later edit is reported as NeedDaemonReload=yes.
note_loaded() { [ -d "$state/$1" ] || mkdir -p "$state/$1"; checksum "$1" >"$state/$1/loaded"; }

# new_invocation
# Prints a random invocation ID.
new_invocation() { od -An -N16 -tx1 /dev/urandom | tr -d ' \n'; }

# must_exist UNIT
# Exits with 5 unless the unit file exists.
must_exist() { [ -f "$units/$1" ] || fail "Unit $1 could not be found." 5; }

# not_masked UNIT VERB
# Exits with 1 if the unit is masked. VERB appears in the message.
not_masked() { [ ! -e "$state/$1/masked" ] || fail "Failed to $2 $1: Unit $1 is masked." 1; }

# is_active UNIT
# Succeeds if the unit is running.
is_active() { [ -e "$state/$1/active" ]; }

# start UNIT
# Starts the unit unless it is running. Exits if it is masked or missing.
start() { not_masked "$1" start; must_exist "$1"; is_active "$1" && return; [ -e "$state/$1/loaded" ] || note_loaded "$1"; new_invocation >"$state/$1/active"; }

# stop UNIT
# Stops the unit. Exits if it is missing.
stop() { must_exist "$1"; rm -f "$state/$1/active"; }

# restart UNIT
# Stops and starts the unit, which gives it a new invocation ID.
restart() { not_masked "$1" restart; stop "$1"; start "$1"; }

# reload UNIT
# Simulates a reload by appending a line to the unit's "reloads" file. Exits with an error if the unit is not running.
reload() {
  must_exist "$1"
  is_active "$1" || fail "Job for $1 invalid: $1 is not active, cannot reload." 1
  echo reload >>"$state/$1/reloads"
}

# enable UNIT
# Enables the unit. Exits if it is masked or missing.
enable() { not_masked "$1" enable; must_exist "$1"; mkdir -p "$state/$1"; : >"$state/$1/enabled"; }

# disable UNIT
# Disables the unit. Exits if it is missing.
disable() { must_exist "$1"; rm -f "$state/$1/enabled"; }

# mask UNIT
# Masks the unit.
# shellcheck disable=SC2317 # This function is called indirectly, through $command.
mask() { mkdir -p "$state/$1"; : >"$state/$1/masked"; }

# unmask UNIT
# Unmasks the unit.
# shellcheck disable=SC2317 # This function is called indirectly, through $command.
unmask() { rm -f "$state/$1/masked"; }

# daemon_reload
# Simulates "systemctl daemon-reload" by saving the current checksum of every unit file.
daemon_reload() { for file in "$units"/*; do [ -f "$file" ] && note_loaded "$(basename "$file")"; done; }

# property UNIT NAME
# Prints the value of a property. Returns 1 if the property is not supported.
property() {
  case $2 in
    Id | Names) echo "$1" ;;
    LoadState)
      if [ -e "$state/$1/masked" ]; then echo masked
      elif [ -f "$units/$1" ]; then echo loaded
      else echo not-found; fi ;;
    ActiveState) if is_active "$1"; then echo active; else echo inactive; fi ;;
    SubState) if is_active "$1"; then echo running; else echo dead; fi ;;
    UnitFileState)
      if [ -e "$state/$1/masked" ]; then echo masked
      elif [ ! -f "$units/$1" ]; then echo
      elif [ -e "$state/$1/enabled" ]; then echo enabled
      else echo disabled; fi ;;
    NeedDaemonReload)
      if [ -e "$state/$1/loaded" ] && [ -f "$units/$1" ] && [ "$(checksum "$1")" != "$(cat "$state/$1/loaded")" ]; then echo yes
      else echo no; fi ;;
    InvocationID) if is_active "$1"; then cat "$state/$1/active"; fi; echo ;;
    FragmentPath) if [ -f "$units/$1" ]; then echo "$units/$1"; else echo; fi ;;
    Type) echo notify ;;
    Result) echo success ;;
    CanReload | CanStart | CanStop) echo yes ;;
    *) return 1 ;;
  esac
}

# show UNIT
# Prints the supported properties among $properties, in the format of "systemctl show".
show() {
  for name in $(printf %s "$properties" | tr , ' '); do
    text=$(property "$1" "$name") || continue
    if [ -n "$value_only" ]; then printf '%s\n' "$text"; else printf '%s=%s\n' "$name" "$text"; fi
  done
}

while [ $# -gt 0 ]; do
  case $1 in
    -p) properties=$properties,$2; shift ;;
    -p?*) properties=$properties,${1#-p} ;;
    --property=*) properties=$properties,${1#*=} ;;
    --property) properties=$properties,$2; shift ;;
    --value) value_only=1 ;;
    --now) now=1 ;;
    -q | --quiet) quiet=1 ;;
    --) ;;
    -*) ;;
    *) if [ -z "$command" ]; then command=$1; else names="$names $(unit_name "$1")"; fi ;;
  esac
  shift
done
: "${properties:=Id,LoadState,ActiveState,SubState,UnitFileState,NeedDaemonReload,InvocationID,FragmentPath,Type,Result}"

status=0 first=1
case $command in
  daemon-reload) daemon_reload; exit 0 ;;
  is-system-running) echo running; exit 0 ;;
  '') fail 'demo systemctl: missing command' 1 ;;
esac
[ -n "$names" ] || fail 'demo systemctl: missing unit name' 1
for unit in $names; do
  case $command in
    start | stop | restart | reload | mask | unmask) "$command" "$unit" ;;
    try-restart) if is_active "$unit"; then restart "$unit"; fi ;;
    reload-or-restart) if is_active "$unit"; then reload "$unit"; else start "$unit"; fi ;;
    enable)
      # shellcheck disable=SC3044 # This is the function above, not the bash builtin.
      enable "$unit"
      if [ -n "$now" ]; then start "$unit"; fi ;;
    disable) disable "$unit"; if [ -n "$now" ]; then stop "$unit"; fi ;;
    is-active)
      text=$(property "$unit" ActiveState)
      [ -n "$quiet" ] || echo "$text"
      [ "$text" = active ] || status=3 ;;
    is-enabled)
      text=$(property "$unit" UnitFileState)
      [ -n "$text" ] || text=not-found
      [ -n "$quiet" ] || echo "$text"
      [ "$text" = enabled ] || status=1 ;;
    is-failed) [ -n "$quiet" ] || property "$unit" ActiveState; status=1 ;;
    show | status)
      [ -n "$first" ] || echo
      first=
      show "$unit" ;;
    cat) must_exist "$unit"; cat "$units/$unit" ;;
    *) fail "demo systemctl: unsupported command '$command'" 1 ;;
  esac
done
exit "$status"
