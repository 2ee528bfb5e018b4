# The action that deletes entries of a tree, for one-by-one.sh.

# c3x_act NAME...
# Deletes the files, links and empty directories among the names. A directory that is not empty stays, without an error.
c3x_act() {
  for f do
    shift
    if [ -d "$f" ] && ! [ -L "$f" ]; then rmdir -- "$f" 2>/dev/null; else set -- "$@" "$f"; fi
  done
  [ $# -eq 0 ] || rm -f -- "$@"
}
