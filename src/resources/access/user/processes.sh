# Finds and ends the processes of a user.

# c3x_list_processes UID [all]
# Prints the IDs of the processes whose real UID is UID, one on each line. Like usermod(8), it skips processes with a different
# root directory, because the same UID in a container is a different user. With "all", it lists those that c3x_end_processes ends.
c3x_list_processes() {
  # shellcheck disable=SC2013 # Paths in /proc contain no white space.
  for c3x_file in $(grep -ls "^Uid:[[:space:]]$1[[:space:]]" /proc/[0-9]*/status); do
    c3x_file=${c3x_file%/status}
    # shellcheck disable=SC3013 # dash, bash and BusyBox have -ef, and POSIX has had it since 2024.
    if [ "$c3x_file/root" -ef / ] || { [ -n "${2-}" ] && ! c3x_is_in_chroot; }; then echo "${c3x_file#/proc/}"; fi
  done
}

# c3x_is_in_chroot
# Succeeds if the visible processes may belong to another system, such as the machine that builds an image.
# shellcheck disable=SC3013 # See above.
c3x_is_in_chroot() { ! [ /proc/1/root -ef / ]; }

# c3x_refuse_own_session UID
# Ends the script if UID is root or the login, or if an ancestor of the script runs as UID. Needs safe-walk.sh.
c3x_refuse_own_session() {
  c3x_pid=$$
  while [ "${c3x_pid:-0}" -gt 0 ]; do
    if c3x_is_protected "$1" || grep -qs "^Uid:[[:space:]]$1[[:space:]]" "/proc/$c3x_pid/status"; then
      echo 'Conn3x itself runs with the UID of this user. Log in as another user, or delete the account without end_processes.' >&2
      exit 1
    fi
    c3x_pid=$(sed -n 's/^PPid:[[:space:]]*//p' "/proc/$c3x_pid/status")
  done
}

# c3x_end_processes UID NAME
# Sends SIGTERM and then SIGKILL to the processes, and waits up to five seconds after each signal. The user sends the signals to
# PID -1, because no process can escape that by forking or hiding (kill(2)). Needs c3x_as_user.
c3x_end_processes() {
  ! c3x_is_in_chroot || return 0
  c3x_user=$2
  for c3x_signal in TERM KILL; do
    c3x_as_user "[ \"\$(id -u)\" = $1 ] || exit; kill -$c3x_signal -1 2>/dev/null || :" || [ $c3x_signal = TERM ] || {
      echo 'Conn3x could not run kill as this user. End the processes of the user, and apply again.' >&2
      exit 1
    }
    for c3x_x in 1 2 3 4 5; do [ -z "$(c3x_list_processes "$1" all)" ] || sleep 1; done
  done
}
