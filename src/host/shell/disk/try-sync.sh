# c3x_try_sync COMMAND...
# Runs a command that flushes data to disk. If the storage reports that the data was not written, it prints the error and ends
# the script. Any other failure, such as an unsupported option, only returns 1, so that the caller can try another command.
# Only the message distinguishes the two cases. A retry cannot, because Linux reports a failed write only once (fsync(2)).
c3x_try_sync() {
  c3x_sync_output=$(LC_ALL=C exec "$@" 2>&1) && return
  case $c3x_sync_output in
    *'Input/output error'* | *'I/O error'* | *'No space left'* | *'uota exceeded'* | *'Read-only file system'* | *'Stale file handle'*)
      # Omit the statistics of dd.
      printf '%s\n' "$c3x_sync_output" | sed '/^[0-9]/d' >&2
      exit 1 ;;
  esac
  return 1
}
