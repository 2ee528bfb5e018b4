# Ends a tagged command and its descendants. It needs /proc. A process group would miss the children of "timeout", and
# may include unrelated processes in a container.

# c3x_list_family PID...
# Prints those processes and their descendants, except for zombies. Parents come first, so that a shell receives a signal
# before it can start its next command. Unlike "stat", the "status" file escapes a line break in a process's name.
c3x_list_family() {
  printf '%s\0' /proc/[0-9]*/status | xargs -0 cat 2>/dev/null | awk -v roots="$*" '
    function visit(pid,    list, count, i) {
      if (!(pid in alive) || seen[pid]++) return
      print pid
      count = split(children[pid], list, " ")
      for (i = 1; i <= count; i++) visit(list[i])
    }
    $1 == "State:" { state = $2 }
    $1 == "Pid:" { pid = $2 }
    $1 == "PPid:" && state != "Z" { alive[pid] = 1; children[$2] = children[$2] " " pid }
    END { total = split(roots, root, " "); for (r = 1; r <= total; r++) visit(root[r]) }'
}

# c3x_find_tagged NAME=VALUE
# Prints the processes that have the variable in their environment.
c3x_find_tagged() {
  printf '%s\0' /proc/[0-9]*/environ | xargs -0 grep -lsF "$1" | cut -d/ -f3
}

# c3x_stop_command NAME=VALUE SECONDS
# Sends SIGTERM to the descendants of the tagged shell, and SIGKILL to those that remain after SECONDS. The tagged shell
# itself reports the exit status.
# shellcheck disable=SC2086 # The variables hold lists of numbers.
c3x_stop_command() {
  # The shell may not have started the command yet.
  for c3x_pause in 0 1; do
    sleep $c3x_pause
    c3x_pids=$(c3x_find_tagged "$1")
    c3x_pids=$(c3x_list_family $c3x_pids | sed 1d)
    [ -z "$c3x_pids" ] || break
  done
  [ -n "$c3x_pids" ] || return 0
  kill -TERM $c3x_pids 2>/dev/null
  c3x_deadline=$(($(date +%s) + $2))
  while c3x_pids=$(c3x_list_family $c3x_pids) && [ -n "$c3x_pids" ]; do
    if [ "$(date +%s)" -gt $c3x_deadline ]; then
      kill -KILL $c3x_pids 2>/dev/null
      return 0
    fi
    sleep 0.2 2>/dev/null || sleep 1
  done
}
