# Copies the output of package manager commands to the script's standard output, where Conn3x shows it as progress.

exec 8>&1

# c3x_relay COMMAND...
# Runs a command, prints its output, and copies each line to descriptor 8. Returns the command's exit status. The
# command does not inherit the descriptor, and a failed copy is ignored, so a lost connection cannot interrupt it.
c3x_relay() {
  { "$@" 2>&1 8>&-; echo "c3x-exit-status $?"; } | (
    trap '' PIPE
    c3x_status=1
    while IFS= read -r c3x_line || [ -n "$c3x_line" ]; do
      case $c3x_line in *'c3x-exit-status '[0-9]*)
        c3x_status=${c3x_line##* }
        c3x_line=${c3x_line%c3x-exit-status *} ;;
      esac
      printf '%s\n' "$c3x_line"
      printf '%s\n' "$c3x_line" >&8 2>/dev/null
    done
    exit "$c3x_status"
  )
}
