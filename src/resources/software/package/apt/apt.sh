# Functions for apt. Needs c3x_try (retry-while-locked.ts) and read-only.sh.

export DEBIAN_FRONTEND=noninteractive LC_ALL=C
unset LANGUAGE
# needrestart would restart services that the plan has not shown.
export NEEDRESTART_SUSPEND=1

# c3x_try_without_starts COMMAND...
# Runs a command like c3x_try. In an image without a policy of its own, a temporary policy keeps package scripts from
# running init scripts (invoke-rc.d(8)). If a killed run leaves the policy behind, it has no effect on a booted machine.
c3x_try_without_starts() {
  c3x_policy=/usr/sbin/policy-rc.d
  if [ -z "$c3x_image" ] || { [ -e $c3x_policy ] && ! grep -q c3x_image $c3x_policy; }; then c3x_try "$@"; return; fi
  # shellcheck disable=SC2016 # The policy expands the variable when it runs.
  printf '%s\n' '#!/bin/sh' '[ -z "$c3x_image" ] || exit 101' >$c3x_policy && chmod 755 $c3x_policy || return
  c3x_try "$@"
  set -- $?
  rm -f $c3x_policy
  return "$1"
}

# c3x_apt ARGUMENT...
# Runs apt-get non-interactively, keeping locally modified configuration files, and stores the output in $c3x_out.
c3x_apt() {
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
