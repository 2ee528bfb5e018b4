# c3x_rename_new SOURCE TARGET...
# Renames each SOURCE to its TARGET in order, and prints a dot after each one. It fails at the first TARGET that exists.
# mv needs a process for each file, so one Perl process renames three or more files if the host has Perl.
c3x_rename_new() {
  if [ $# -gt 4 ] && command -v perl >/dev/null; then
    perl -e '$| = 1; while (($s, $t) = splice @ARGV, 0, 2) { !lstat $t and rename $s, $t or exit 1; print "." }' -- "$@"
    return
  fi
  while [ $# -gt 0 ]; do
    ! [ -e "$2" ] && ! [ -L "$2" ] && mv -f -- "$1" "$2" && printf . || return
    shift 2
  done
}
