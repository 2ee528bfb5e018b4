# Manages the directory that holds prefetched content until its step runs. Needs temporary-files.sh.

# c3x_remove_prefetched DIRECTORY
# Removes the directory. Another user may own a subdirectory, and can move directories into it that they could not delete.
c3x_remove_prefetched() (
  cd -P -- "$1" && [ "$PWD" = "$1" ] && [ -O . ] || exit
  # The name of the directory must not become free while a job still uses it.
  : >stopped
  t=0
  while [ -e running ] && [ $t -lt 50 ]; do sleep 0.1 || sleep 1; t=$((t + 1)); done
  for t in ./*; do [ ! -d "$t" ] || [ -O "$t" ] || c3x_sweep_tree "$t" "$(stat -c %u "$t")" || exit; done
  cd .. && c3x_sweep_tree "./${1##*/}"
)

# c3x_has_live_shell DIRECTORY PID
# Succeeds while the run that created the directory continues. PID is its first persistent shell, and the file "shells" lists
# those of its later logins.
c3x_has_live_shell() {
  if kill -0 "$2" || [ -d "/proc/$2" ]; then return 0; fi
  [ -O "$1" ] && [ -f "$1/shells" ] || return
  while read -r c3x_shell; do
    if kill -0 "$c3x_shell"; then return 0; fi
  done <"$1/shells"
  return 1
}

# c3x_sweep_prefetched PARENT
# Removes the effective user's directories whose run has ended, as after a power failure.
c3x_sweep_prefetched() {
  for c3x_old in "$1"/conn3x-fetch.*.??????????; do
    c3x_pid=${c3x_old##*/conn3x-fetch.}
    c3x_pid=${c3x_pid%.*}
    case $c3x_pid in '' | *[!0-9]*) continue ;; esac
    if c3x_has_live_shell "$c3x_old" "$c3x_pid"; then continue; fi
    # Another user can move a directory here if they may write to it.
    case $(stat -c %a "$c3x_old") in *700 | *711) c3x_remove_prefetched "$c3x_old" ;; esac
  done
}

# c3x_create_prefetched
# Creates a private directory and prints its physical path. A background process removes it when the persistent shells of the run
# have ended, so that a step that never runs or a killed run leaves nothing behind. /tmp is often too small for the content.
c3x_create_prefetched() {
  c3x_directory=$(mktemp -d /var/tmp/conn3x-fetch.$$.XXXXXXXXXX 2>/dev/null || mktemp -d) && cd -P -- "$c3x_directory" || return
  c3x_directory=$PWD
  cd / || return
  (
    trap '' HUP PIPE
    c3x_sweep_prefetched "${c3x_directory%/*}"
  ) </dev/null >/dev/null 2>&1 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&- &
  (
    trap '' HUP PIPE TERM
    while [ -O "$c3x_directory" ] && c3x_has_live_shell "$c3x_directory" $$; do sleep 1; done
    c3x_remove_prefetched "$c3x_directory"
  ) </dev/null >/dev/null 2>&1 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&- &
  printf %s "$c3x_directory"
}

# c3x_start_prefetch_job
# Runs the function c3x_prefetch_job in the background, in the directory that was just created.
c3x_start_prefetch_job() {
  : >"$c3x_directory/running" || return 0
  (
    cd -- "$c3x_directory" || exit
    trap '' HUP PIPE
    (c3x_prefetch_job)
    rm -f running
  ) </dev/null >/dev/null 2>&1 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&- &
}
