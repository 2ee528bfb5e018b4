# The last part of put-file-script.ts. It renames the temporary file $temp to $name and cancels the cleanup trap, or exits
# with 1.
# Needs rename-over.sh and the function "refuse".
#
# If $name is a symlink to a directory, a plain mv would move the file into that directory. c3x_rename may have to
# delete the symlink first, which is safe only if no other user can recreate it before the rename.
if [ -n "$c3x_shared" ]; then
  c3x_rename "$temp" "$name" || exit 1
  # Verify that the renamed file is the one we wrote, because another user may have swapped the temporary file.
  # shellcheck disable=SC3013 # The -ef test works in dash, bash and BusyBox, and is part of POSIX.1-2024.
  [ "$name" -ef "$held" ] || refuse 'it was replaced during the write'
elif [ -L "$name" ]; then
  c3x_rename "$temp" "$name" 2>/dev/null || { rm -f -- "$name" && mv -f -- "$temp" "$name"; }
else
  mv -f -- "$temp" "$name"
fi || exit 1
trap - EXIT
