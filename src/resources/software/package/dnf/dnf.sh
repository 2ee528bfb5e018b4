# Runs dnf 4, dnf 5 or yum, whose command is in $c3x_tool. Needs $c3x_dnf5 (dnf.ts) and c3x_try (retry-while-locked.ts).
# shellcheck disable=SC2154 # The script that includes this file sets the variables.

export LC_ALL=C
unset LANGUAGE

# The option with which a plan ignores holds. dnf 5 has no plugin for them, and counts them as exclusions.
# shellcheck disable=SC2034 # The simulations use it.
if [ -n "$c3x_dnf5" ]; then c3x_ignore_holds='--setopt=disable_excludes=*'; else c3x_ignore_holds=--disableplugin=versionlock; fi

# c3x_is_dnf5_locked
# Succeeds if a process has locked the package database of dnf 5.4 or later, which ignores exit_on_lock and would wait
# indefinitely. The directory of the lock file differs between versions.
c3x_is_dnf5_locked() {
  [ -n "$c3x_dnf5" ] && awk '$2 == "POSIX" && !seen[$5]++ { print "/proc/" $5 "/fd" }' /proc/locks |
    xargs -r ls -l 2>/dev/null | grep -q '/system-repo\.lock$'
}

# c3x_query_dnf ARGUMENT...
# Runs a command that changes no packages, even during another transaction.
c3x_query_dnf() {
  ! c3x_is_dnf5_locked || set -- --skip-file-locks "$@"
  "$c3x_tool" "$@"
}

# c3x_run_dnf ARGUMENT...
# Runs a command, or returns 200 instead of waiting for a lock, as dnf 4 does.
c3x_run_dnf() {
  if [ -z "$c3x_plans" ] && c3x_is_dnf5_locked; then return 200; fi
  c3x_query_dnf --setopt=exit_on_lock=1 "$@"
}

# c3x_dnf ARGUMENT...
# Runs a command and stores the output in $c3x_out. With -q, dnf 4 would hide the output of scriptlets and rpm.
c3x_dnf() { c3x_try c3x_run_dnf -y "$@"; }

# c3x_dry_run ARGUMENT...
# Resolves a transaction without running it, and stores the output in $c3x_out.
c3x_dry_run() { c3x_try c3x_run_dnf --assumeno "$@"; }
