# Separates the packages that cannot be upgraded from the others. Writes only to the directory $c3x_tmp.
# shellcheck disable=SC2154 # The script that includes this file sets c3x_tmp.

# c3x_check_upgrade NAME COMMAND...
# Runs a simulation and discards its result. If it fails, prints "blocked NAME MESSAGE" with tabs, and fails too.
c3x_check_upgrade() {
  (shift; "$@") >/dev/null 2>"$c3x_tmp/reason" && return
  printf 'blocked\t%s\t%s\n' "$1" "$(tr '\n' ' ' <"$c3x_tmp/reason")"
  return 1
}

# c3x_skip_blocked FUNCTION NAME[=VERSION]...
# Prints the result of FUNCTION, which simulates the upgrade of its arguments. If that fails, the packages are added one at a time
# to $c3x_upgradable, and those that cause a failure are reported and left out. Fails if no package remains.
# shellcheck disable=SC2086 # Names and versions contain no spaces or wildcards.
c3x_skip_blocked() {
  if ("$@") >"$c3x_tmp/result" 2>"$c3x_tmp/first-error"; then cat "$c3x_tmp/result"; return; fi
  c3x_simulator=$1 c3x_upgradable=
  shift
  for c3x_candidate in "$@"; do
    c3x_check_upgrade "${c3x_candidate%%=*}" "$c3x_simulator" $c3x_upgradable "$c3x_candidate" &&
      c3x_upgradable="$c3x_upgradable $c3x_candidate"
  done
  [ -n "$c3x_upgradable" ] || { cat "$c3x_tmp/first-error" >&2; return 1; }
  "$c3x_simulator" $c3x_upgradable
}
