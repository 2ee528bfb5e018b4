# Provides a rename that replaces the destination itself, even if the destination is a symlink to a directory.
# Needs print-error.sh.

# c3x_rename FROM TO
# Renames FROM to TO. Both names must begin with "." or "/". $c3x_shared must be non-empty if other users can modify
# the directory. On failure, it prints an error.
c3x_rename() { if [ -n "$c3x_shared" ]; then c3x_rename_shared "$@"; else c3x_mv "$@"; fi; }

# c3x_mv FROM TO
# Like c3x_rename, but always uses mv.
# GNU and BusyBox have "mv -T", and BSD has "mv -h". In uutils, -h prints the help and succeeds, so it is never used on
# Linux. uutils supports -T, but fails if either name is a link to a directory. In that case TO is removed first, so it
# is briefly missing.
c3x_mv() {
  mv -fT -- "$1" "$2" 2>/dev/null || { ! [ -L /proc/self ] && mv -fh "$1" "$2"; } || {
    if [ -L "$1" ] && [ -d "$1" ] || { [ -L "$2" ] && [ -d "$2" ]; }; then rm -f -- "$2"; fi
    mv -fT -- "$1" "$2"
  }
}

# c3x_rename_shared FROM TO [FROM TO]...
# Renames entries on the file system of the working directory, which other users can modify. It stops at the first failure.
#
# If rename(2) fails, mv can copy by name and follow a link: uutils 0.0.17 after any error, and the others after EXDEV. The owner
# of a directory can cause EXDEV by changing its XFS project. A plain mv is therefore the last choice, and is refused in these two
# cases. Debian and SUSE always have Perl, RHEL has Python, and GNU mv has --no-copy since 9.2. BusyBox prints no version.
c3x_rename_shared() {
  if command -v perl >/dev/null; then
    perl -e 'rename shift, shift or die "rename: $!\n" while @ARGV' -- "$@" || return 1
  elif c3x_x=$(command -v python3 || command -v /usr/libexec/platform-python); then
    "$c3x_x" -ISc 'import os,sys;sys.tracebacklimit=0;a=iter(sys.argv[1:]);list(map(os.rename,a,a))' "$@"
  elif mv --no-copy --version >/dev/null 2>&1; then
    while [ $# -gt 0 ]; do mv -fT --no-copy -- "$1" "$2" || return; shift 2; done
  else
    case $(stat -fc %T . 2>/dev/null):$(mv --version 2>/dev/null) in
      xfs:* | *:mv\ [0-9]* | *uutils*) c3x_report_unsafe_tool mv; return 1 ;;
    esac
    while [ $# -gt 0 ]; do c3x_mv "$1" "$2" || return; shift 2; done
  fi
}
