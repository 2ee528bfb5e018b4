# Prepares the deletion of unit files.

# c3x_stop_units PATTERN...
# Stops the units. It fails only if one of them stays active.
c3x_stop_units() {
  [ $# = 0 ] || systemctl stop -- "$@" || ! systemctl is-active --quiet -- "$@"
}

# c3x_retire_units UNIT...
# Stops and disables the units that have a regular file in the managed directory, with all instances of a template.
# It skips a unit that a package also provides. Units that can start others are stopped first.
# shellcheck disable=SC2086 # Unit names contain no spaces, and globbing is off.
c3x_retire_units() (
  set -f
  names='' triggers='' others=''
  for unit; do
    file=${c3x_units-/etc/systemd/system}/$unit
    if [ -L "$file" ] || ! [ -f "$file" ]; then continue; fi
    for prefix in /usr/lib /lib; do [ ! -e "$prefix/systemd/${c3x_manager-system}/$unit" ] || continue 2; done
    names="$names $unit"
    case $unit in *@.*) unit="${unit%@*}@*${unit##*@}" ;; esac
    case $unit in
      *.timer | *.socket | *.path | *.automount) triggers="$triggers $unit" ;;
      *) others="$others $unit" ;;
    esac
  done
  [ -n "$names" ] || exit 0
  c3x_stop_units $triggers && c3x_stop_units $others && systemctl disable --no-reload -- $names || exit
  systemctl reset-failed -- $triggers $others 2>/dev/null || :
)
