# Lets an operation change the host only if no later lease holder has been here, and no earlier one is still working.
#
# A fence directory has a subdirectory SCOPE.TOKEN for each holder, with an empty file PID.START for each operation. An
# operation first creates its file, and then inspects the other holders. Of two concurrent operations, at least one therefore
# finds the other. Unlike flock(1), this lock needs no program that a host may lack, and a daemon cannot inherit it.

# c3x_fence_refuse REASON
# Reports the reason to the controller, and ends the shell.
c3x_fence_refuse() {
  printf '\n%s %s\n' "$c3x_fence_marker" "$1" >&2
  exit 75
}

# c3x_fence_identify PID
# Sets $c3x_fence_process to PID.START, where START is the start time of the process (proc_pid_stat(5)). Fails if the
# process has ended.
c3x_fence_identify() {
  read -r c3x_fence_process 2>/dev/null <"/proc/$1/stat" || return
  # shellcheck disable=SC2086 # Word splitting is intended: the fields after the program's name contain no spaces.
  set -- "${c3x_fence_process%% *}" ${c3x_fence_process##*) }
  c3x_fence_process=$1.${21}
  [ "$2" != Z ]
}

# c3x_fence_is_running PID.START
# Succeeds if the process of an operation is still running. START is empty on a host without /proc.
c3x_fence_is_running() {
  case $1 in
    *.) kill -0 "${1%.}" 2>/dev/null ;;
    *.*) c3x_fence_identify "${1%.*}" && [ "$c3x_fence_process" = "$1" ] ;;
    *) false ;;
  esac
}

# c3x_fence_find
# Sets $c3x_fence_dirs to the fence directories of the effective user.
# Other users can create any name in a shared directory, so the name is random and only the owner and the mode count.
c3x_fence_find() {
  c3x_fence_dirs=/run/conn3x-fence
  [ -O /run ] && [ -w /run ] && return
  c3x_fence_base=/tmp
  [ -k /run/lock ] && [ -w /run/lock ] && c3x_fence_base=/run/lock
  c3x_fence_dirs=$(find "$c3x_fence_base/" -maxdepth 1 -name 'conn3x-fence.??????' -type d -user "$(id -u)" -perm 700 2>/dev/null)
}

# c3x_fence SCOPE TOKEN SECONDS MARKER
# Registers the current shell as an operation until it ends, and waits up to SECONDS for the operations of lower tokens.
# Otherwise, it prints MARKER and "stale", "busy PID" or "failed" on standard error, and ends the shell.
c3x_fence() {
  c3x_fence_seconds=$3 c3x_fence_marker=$4
  c3x_fence_identify self || c3x_fence_process=$(exec /bin/sh -c 'echo $PPID').
  c3x_fence_find
  [ -n "$c3x_fence_dirs" ] || c3x_fence_dirs=$(mktemp -d "$c3x_fence_base/conn3x-fence.XXXXXX") || c3x_fence_refuse failed
  for c3x_fence_dir in $c3x_fence_dirs; do break; done
  c3x_fence_own=$c3x_fence_dir/$1.$2
  [ -d "$c3x_fence_own" ] || (umask 077 && exec mkdir -p "$c3x_fence_own")
  true >"$c3x_fence_own/$c3x_fence_process" || c3x_fence_own=
  while :; do
    c3x_fence_find
    c3x_fence_busy='' c3x_fence_seen=''
    for c3x_fence_dir in $c3x_fence_dirs; do
      for c3x_fence_holder in "$c3x_fence_dir/$1".*; do
        case ${c3x_fence_holder##*.} in "$2") c3x_fence_seen=1 && continue ;; '*') continue ;; esac
        [ "${c3x_fence_holder##*.}" -lt "$2" ] || c3x_fence_refuse stale
        # An operation that is not registered must leave the evidence for the next one.
        [ -n "$c3x_fence_own" ] || continue
        for c3x_fence_file in "$c3x_fence_holder"/*; do
          ! c3x_fence_is_running "${c3x_fence_file##*/}" || c3x_fence_busy=${c3x_fence_file##*/}
        done
        [ -n "$c3x_fence_busy" ] || rm -rf "$c3x_fence_holder" 2>/dev/null
      done
    done
    if [ -z "$c3x_fence_own" ] || [ -z "$c3x_fence_seen" ]; then c3x_fence_refuse failed; fi
    [ -n "$c3x_fence_busy" ] || return 0
    [ $((c3x_fence_seconds -= 1)) -ge 0 ] || c3x_fence_refuse "busy ${c3x_fence_busy%.*}"
    sleep 1
  done
}
