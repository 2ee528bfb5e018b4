# Defines the callback that one-by-one.sh uses to delete files from a managed directory tree.

# c3x_act NAME...
# Deletes the named files, links and empty directories. A non-empty directory is kept without an error.
c3x_act() {
  for f do
    shift
    if [ -d "$f" ] && ! [ -L "$f" ]; then rmdir -- "$f" 2>/dev/null; else set -- "$@" "$f"; fi
  done
  [ $# -eq 0 ] || rm -f -- "$@"
}
