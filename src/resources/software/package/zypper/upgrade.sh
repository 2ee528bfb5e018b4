# Lists the upgrades of zypper, and writes only to the directory $c3x_tmp. Needs zypper.sh and c3x_is_excluded.
# shellcheck disable=SC2154 # The script that includes this file sets c3x_tmp.

# c3x_fetch_temporary_lists
# Refreshes a copy of the repository metadata, and makes later commands use it.
c3x_fetch_temporary_lists() {
  cp -pR /var/cache/zypp/raw /var/cache/zypp/solv "$c3x_tmp" 2>/dev/null
  # shellcheck disable=SC2317 # c3x_try calls it.
  zypper() { ZYPP_LOGFILE=/dev/null ZYPP_LOCKFILE_ROOT=$c3x_tmp command zypper --cache-dir "$c3x_tmp" "$@"; }
  c3x_zypper refresh && [ "$c3x_status" != 106 ]
}

# c3x_ignore_locks
# Makes later commands ignore the package locks, for which zypper has no option. See zypp.conf(5).
c3x_ignore_locks() {
  { cat /etc/zypp/zypp.conf 2>/dev/null; printf '\n[main]\nlocksfile.apply = false\n'; } >"$c3x_tmp/zypp.conf"
  export ZYPP_CONF="$c3x_tmp/zypp.conf"
}

# c3x_simulate_upgrade COMMAND...
# Prints the changes of "zypper update" or "zypper patch". Neither command can exclude packages, so the result comes
# from a second simulation, which installs the remaining versions.
c3x_simulate_upgrade() {
  c3x_dry_run "$@" --dry-run --auto-agree-with-licenses >"$c3x_tmp/list" || return
  set --
  while IFS='	' read -r c3x_does c3x_name c3x_a c3x_b; do
    case $c3x_does in change | install) ;; *) continue ;; esac
    c3x_is_excluded "$c3x_name" || set -- "$@" "$(printf %s "$c3x_name" | tr : .)=${c3x_b:-$c3x_a}"
  done <"$c3x_tmp/list"
  [ $# = 0 ] || c3x_dry_run install --dry-run --force-resolution --auto-agree-with-licenses -- "$@"
}
