# Defines the action that one-by-one.sh calls to delete entries of a tree.

# c3x_act NAME...
# Deletes the named files, links and empty directories. A non-empty directory is kept without an error.
c3x_act() {
  for f do
    shift
    if [ -d "$f" ] && ! [ -L "$f" ]; then rmdir -- "$f" 2>/dev/null; else set -- "$@" "$f"; fi
  done
  [ $# -eq 0 ] || rm -f -- "$@"
}
