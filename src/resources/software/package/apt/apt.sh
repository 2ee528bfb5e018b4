# Functions for apt. Needs c3x_try (retry-while-locked.ts) and read-only.sh.

export DEBIAN_FRONTEND=noninteractive LC_ALL=C
unset LANGUAGE
# needrestart would restart services that the plan has not shown.
export NEEDRESTART_SUSPEND=1

c3x_policy=/usr/sbin/policy-rc.d

# c3x_add_policy
# Puts a policy for package scripts (invoke-rc.d(8)) in front of the host's own. It only affects processes that have
# $c3x_may_start in their environment, so it is harmless if a killed run or a power failure leaves it behind.
c3x_add_policy() {
  ! grep -qs c3x_may_start $c3x_policy || return 0
  rm -f $c3x_policy.conn3x-saved
  if [ -e $c3x_policy ] || [ -L $c3x_policy ]; then ln $c3x_policy $c3x_policy.conn3x-saved || return; fi
  # Without a policy, invoke-rc.d skips the actions for disabled services, which it puts in parentheses.
  # shellcheck disable=SC2016 # The policy expands the variables when it runs.
  printf '%s\n' '#!/bin/sh' \
    'unit=$1; [ "$1" != --quiet ] || unit=$2' \
    'case $c3x_may_start in "" | *" $unit "* | *" $unit.service "*) ;; *) [ -z "${unit##*.timer}$c3x_image" ] || exit 101 ;; esac' \
    "[ ! -x $c3x_policy.conn3x-saved ] || exec $c3x_policy.conn3x-saved \"\$@\"" \
    'case $* in *\(*) exit 101 ;; esac' >$c3x_policy.conn3x-new &&
    chmod 755 $c3x_policy.conn3x-new && sync $c3x_policy.conn3x-new && mv -f $c3x_policy.conn3x-new $c3x_policy
}

# c3x_remove_policy
# Restores the host's own policy, unless a package has replaced ours in the meantime.
c3x_remove_policy() {
  if grep -qs c3x_may_start $c3x_policy; then
    mv -f $c3x_policy.conn3x-saved $c3x_policy 2>/dev/null || rm -f $c3x_policy
  fi
  rm -f $c3x_policy.conn3x-saved $c3x_policy.conn3x-new
}

# c3x_try_without_starts COMMAND...
# Runs a command like c3x_try. In an image, or if $c3x_prevents_starts is set, package scripts cannot start services.
# Running units are exempt, because an upgrade must restart them, and the removal of a conflicting package must stop them.
c3x_try_without_starts() {
  # shellcheck disable=SC2154 # The step sets the variable.
  if [ -z "$c3x_image$c3x_prevents_starts" ]; then c3x_try "$@"; return; fi
  c3x_units=$(systemctl list-units --plain --no-legend --state=active --type=service,socket,path 2>/dev/null)
  c3x_may_start=" $(printf '%s\n' "$c3x_units" | awk '{ printf "%s ", $1 }')"
  export c3x_may_start
  c3x_add_policy && c3x_try "$@"
  set -- $?
  c3x_remove_policy
  return "$1"
}

# c3x_apt ARGUMENT...
# Runs apt-get non-interactively, keeping locally modified configuration files, and stores the output in $c3x_out.
c3x_apt() {
  # Other downloads may continue once this one has finished. See prefetch.sh.
  # shellcheck disable=SC2016,SC2154 # The hook expands the variable, which the step exports.
  [ -z "$c3x_downloads" ] || set -- -o 'DPkg::Pre-Invoke::=rm -f -- "$c3x_downloads/paused" || :' "$@"
  c3x_try_without_starts c3x_run_apt apt-get -q -y -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold "$@"
}

# c3x_parse_simulation
# Converts the output of "apt-get -s" on standard input to tab-separated lines such as "install NAME VERSION" (see
# Transaction.simulate in package-manager.ts). $c3x_holds lists the held packages, one per line.
c3x_parse_simulation() {
  while read -r c3x_verb c3x_name c3x_a c3x_b c3x_rest; do
    case "$c3x_verb $c3x_a" in
      'Inst ['*) c3x_a=${c3x_a#?}; printf 'change\t%s\t%s\t%s\n' "$c3x_name" "${c3x_a%]}" "${c3x_b#?}" ;;
      'Inst '*) printf 'install\t%s\t%s\n' "$c3x_name" "${c3x_a#?}" ;;
      'Remv '* | 'Purg '*) c3x_a=${c3x_a#?}; printf 'remove\t%s\t%s\n' "$c3x_name" "${c3x_a%]}" ;;
      *) continue ;;
    esac
    # shellcheck disable=SC2154 # The script that calls this function sets the variable.
    case "$c3x_holds" in *"
$c3x_name
"*) printf 'held\t%s\n' "$c3x_name" ;; esac
  done
}
