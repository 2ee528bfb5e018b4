# The last part of put-script.ts: renames the temporary file $temp to $name and cancels the cleanup. Exits with 1 after a failure.
# Needs rename-over.sh and the function "refuse".
#
# A plain mv would move the file into a directory that a link at $name leads to. If c3x_rename cannot replace such a link, the path
# is missing for a moment. That is safe only where no other user can create the link again.
if [ -n "$c3x_shared" ]; then
  c3x_rename "$temp" "$name" || exit 1
  # Another user may have replaced the temporary file, so the result is compared with the open file.
  # shellcheck disable=SC3013 # dash, bash and BusyBox have -ef, and POSIX has had it since 2024.
  [ "$name" -ef "$held" ] || refuse 'it was replaced during the write'
elif [ -L "$name" ]; then
  c3x_rename "$temp" "$name" 2>/dev/null || { rm -f -- "$name" && mv -f -- "$temp" "$name"; }
else
  mv -f -- "$temp" "$name"
fi || exit 1
trap - EXIT
