# Sets $connection to the value of SSH_CONNECTION, or to an empty string if it is not available.
# sudo and su remove the variable from the environment of the command that they run, so the script also searches the
# environments of up to three ancestor processes.
connection=$SSH_CONNECTION pid=$PPID
for level in 1 2 3; do
  # shellcheck disable=SC2015 # The search continues only if both conditions hold.
  [ -z "$connection" ] && [ -r "/proc/$pid/environ" ] || break
  connection=$(tr '\0' '\n' <"/proc/$pid/environ" | sed -n 's/^SSH_CONNECTION=//p')
  # The fourth field of /proc/PID/stat is the parent PID (proc_pid_stat(5)).
  read -r x x x pid x <"/proc/$pid/stat"
done
