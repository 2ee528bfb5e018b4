# Provides a rename that replaces the destination itself, even if the destination is a symlink to a directory.

# c3x_rename FROM TO [copy]
# Renames FROM to TO. Both names must begin with "." or "/". $c3x_shared must be non-empty if other users can modify
# the directory. On failure, it prints the error from mv or Perl.
#
# GNU and BusyBox have "mv -T", and BSD has "mv -h". In uutils, -h prints the help and succeeds, so it is never used on
# Linux. uutils supports -T, but fails if either name is a link to a directory. In that case TO is removed first, so it
# is briefly missing.
#
# If rename(2) fails, mv can copy by name and follow a link at TO: uutils 0.0.17 after any error, and the others after EXDEV (18).
# The owner of the directory can cause EXDEV, for example by changing its XFS project. Perl is therefore used in a shared
# directory, as in new-directory.sh. Pass "copy" if FROM may be on another file system, to leave that case to mv.
c3x_rename() {
  if [ -n "$c3x_shared" ] && command -v perl >/dev/null; then
    perl -e 'rename shift, shift or die "rename: $!\n"' -- "$1" "$2" && return
    [ "$? ${3-}" = '18 copy' ] || return 1
  fi
  mv -fT -- "$1" "$2" 2>/dev/null || { ! [ -L /proc/self ] && mv -fh "$1" "$2"; } || {
    if [ -L "$1" ] && [ -d "$1" ] || { [ -L "$2" ] && [ -d "$2" ]; }; then rm -f -- "$2"; fi
    mv -fT -- "$1" "$2"
  }
}
