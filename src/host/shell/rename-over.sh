# Provides a rename that replaces the destination itself, even if the destination is a symlink to a directory.

# c3x_rename FROM TO
# Renames FROM to TO. Both names must begin with "." or "/". $c3x_shared must be non-empty if other users can modify
# the directory. On failure, it prints the error from mv or Perl.
#
# GNU and BusyBox have "mv -T", and BSD has "mv -h". In uutils, -h prints the help and succeeds, so it is never used on
# Linux. uutils supports -T, but fails if either name is a link to a directory. In that case TO is removed first, so it
# is briefly missing.
#
# After any failure of rename(2), uutils 0.0.17 copies by name and follows a link at TO. Another user can cause that
# failure, so Perl is used in a shared directory, as in new-directory.sh. Only a move to another file system (EXDEV,
# 18) is left to mv.
c3x_rename() {
  [ -z "$c3x_shared" ] || case $(exec mv --version 2>/dev/null) in
    '' | *GNU*) ;;
    *)
      if command -v perl >/dev/null; then
        perl -e 'rename shift, shift or die "rename: $!\n"' -- "$1" "$2" && return
        [ $? = 18 ] || return 1
      fi
  esac
  mv -fT -- "$1" "$2" 2>/dev/null || { ! [ -L /proc/self ] && mv -fh "$1" "$2"; } || {
    if [ -L "$1" ] && [ -d "$1" ] || { [ -L "$2" ] && [ -d "$2" ]; }; then rm -f -- "$2"; fi
    mv -fT -- "$1" "$2"
  }
}
