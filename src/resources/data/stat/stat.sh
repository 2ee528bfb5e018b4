# Prints the metadata of a path for the stat step. Requires c3x_section, safe-walk.sh and safety-checks.sh.

# c3x_stat_path PATH FOLLOW CHECKSUM
# Prints the metadata of PATH as output sections. FOLLOW and CHECKSUM are "y" or "n". For a missing path, it prints only
# the resolved path, or the section "denied" if an inaccessible directory may hide the path.
c3x_stat_path() {
  c3x_section real; readlink -f -- "$1" 2>/dev/null
  if [ ! -e "$1" ] && { [ "$2" = y ] || [ ! -h "$1" ]; }; then
    c3x_above=$1
    while [ -n "$c3x_above" ] && [ ! -e "$c3x_above" ]; do c3x_above=${c3x_above%/*}; done
    [ ! -d "$c3x_above" ] || [ -x "$c3x_above" ] || c3x_section denied
    return 0
  fi
  c3x_section stat
  if [ "$2" = y ]; then stat -L -c '%f:%u:%g:%s:%Y:%U:%G' -- "$1"; else stat -c '%f:%u:%g:%s:%Y:%U:%G' -- "$1"; fi
  [ ! -r "$1" ] || c3x_section readable
  [ ! -w "$1" ] || c3x_section writable
  [ ! -x "$1" ] || c3x_section executable
  if [ "$2" = n ] && [ -h "$1" ]; then
    c3x_section target; readlink -- "$1"
  elif [ "$3" = y ] && [ -f "$1" ] && [ -r "$1" ]; then
    (c3x_print_checksum "$1" "$2")
  fi
}

# c3x_print_checksum PATH FOLLOW
# Prints the section "sha256", or the sections "refused" and "cause" if another user may have redirected PATH. It changes the
# working directory and may replace the shell, so call it in a subshell.
c3x_print_checksum() {
  if c3x_cd_parent "$1" "$2"; then
    [ -n "$c3x_shared" ] || { c3x_section sha256; exec sha256sum <"./$c3x_name"; }
    c3x_reason='changed while it was being read'
    c3x_with_open_file c3x_print_fd_checksum 2>/dev/null && return
  fi
  c3x_refuse_checksum
}

# c3x_print_fd_checksum
# Like c3x_print_checksum, for the file that is open on descriptor 5.
c3x_print_fd_checksum() {
  # shellcheck disable=SC2046 # Word splitting is intended: stat prints several fields.
  if c3x_is_fd_safe_to touch $(c3x_stat_fd); then c3x_section sha256; sha256sum <&5; else c3x_refuse_checksum; fi
}

# c3x_refuse_checksum
# Prints the reason and the cause of a refusal.
c3x_refuse_checksum() { c3x_section refused "$c3x_reason"; c3x_section cause "$c3x_cause"; }
