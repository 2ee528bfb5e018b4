# Copies the output of package manager commands to the script's standard output, where Conn3x shows it as progress.
# Warnings go to the script's standard error through descriptor 9, because callers discard the output after a success.

exec 8>&1 9>&2

# c3x_report_warning LINE
# Prints a warning if a line of output shows that an edited configuration file was kept instead of its new version,
# or that a scriptlet failed, which rpm 4 does not always count as an error. dpkg names the file on one line and gives
# the reason on the next.
c3x_report_warning() {
  case $1 in
    "Configuration file '"*) c3x_kept=${1#*\'}; c3x_kept=${c3x_kept%%\'*} ;;
    ' ==> Modified '*) printf '%s\n' "The edited file $c3x_kept was kept. Compare it with the package's version, $c3x_kept.dpkg-dist." ;;
    *' created as '*.rpmnew | *'warning: '*.pacnew | *'scriptlet failed'* | *'lua script failed'*) printf '%s\n' "$1" ;;
  esac
}

# c3x_relay COMMAND...
# Runs a command, prints its output, and copies each line to descriptor 8. Returns the command's exit status. The
# command does not inherit 8 or 9, and a failed copy is ignored, so a lost connection cannot interrupt it.
c3x_relay() {
  { "$@" 2>&1 8>&- 9>&-; echo "c3x-exit-status $?"; } | (
    trap '' PIPE
    c3x_status=1
    while IFS= read -r c3x_line || [ -n "$c3x_line" ]; do
      case $c3x_line in *'c3x-exit-status '[0-9]*)
        c3x_status=${c3x_line##* }
        c3x_line=${c3x_line%c3x-exit-status *} ;;
      esac
      printf '%s\n' "$c3x_line"
      printf '%s\n' "$c3x_line" >&8 2>/dev/null
      c3x_report_warning "$c3x_line" >&9 2>/dev/null
    done
    exit "$c3x_status"
  )
}
