# Finds and ends the processes of a user. Like usermod(8), it skips processes with a different root directory, because the same
# UID in a container is a different user.

# c3x_list_processes UID
# Prints the IDs of the processes whose real UID is UID, one on each line.
c3x_list_processes() {
  # shellcheck disable=SC2013 # Paths in /proc contain no white space.
  for c3x_file in $(grep -ls "^Uid:[[:space:]]$1[[:space:]]" /proc/[0-9]*/status); do
    c3x_file=${c3x_file%/status}
    # shellcheck disable=SC3013 # dash, bash and BusyBox have -ef, and POSIX has had it since 2024.
    if [ "$c3x_file/root" -ef / ]; then echo "${c3x_file#/proc/}"; fi
  done
}

# c3x_refuse_own_session UID
# Ends the script if it or one of its ancestors, such as the SSH session, runs as UID.
c3x_refuse_own_session() {
  c3x_pid=$$
  while [ "${c3x_pid:-0}" -gt 0 ]; do
    if grep -qs "^Uid:[[:space:]]$1[[:space:]]" "/proc/$c3x_pid/status"; then
      echo 'Conn3x itself runs as this user. Log in as another user to delete the account.' >&2
      exit 1
    fi
    c3x_pid=$(sed -n 's/^PPid:[[:space:]]*//p' "/proc/$c3x_pid/status")
  done
}

# c3x_end_processes UID
# Sends SIGTERM to the processes, and SIGKILL to those that are left after five seconds. It gives up after ten seconds.
c3x_end_processes() {
  for c3x_signal in TERM 0 0 0 0 KILL KILL KILL KILL KILL; do
    c3x_pids=$(c3x_list_processes "$1")
    [ -n "$c3x_pids" ] || return 0
    # shellcheck disable=SC2086 # Each ID is an argument.
    kill -s $c3x_signal $c3x_pids 2>/dev/null || :
    sleep 1
  done
}
