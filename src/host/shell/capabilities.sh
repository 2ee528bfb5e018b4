# Saves and restores file capabilities (capabilities(7)), which the kernel clears on a write or chown.
# It uses getcap and setcap if they are installed. Otherwise GNU cp saves the extended attributes on an empty temporary
# file.
# If neither is available, capabilities are not preserved.

c3x_caps="" c3x_attributes=

# c3x_save_caps FILE
# Saves the Linux capabilities of FILE in $c3x_caps, or on the temporary file $c3x_attributes. Ignore the exit status.
# Paths in /proc/self/fd are skipped, because callers use them for files that other users could have tampered with.
c3x_save_caps() {
  case $1 in /proc/self/fd/*) return ;; esac
  if command -v getcap >/dev/null 2>&1 && command -v setcap >/dev/null 2>&1; then
    c3x_caps=$(getcap "$1" 2>/dev/null)
    c3x_caps=${c3x_caps#"$1"}
    c3x_caps=${c3x_caps# =}
    c3x_caps=${c3x_caps# }
  elif c3x_attributes=$(mktemp 2>/dev/null) && ! cp --attributes-only --preserve=xattr -- "$1" "$c3x_attributes" 2>/dev/null; then
    rm -f -- "$c3x_attributes"
    c3x_attributes=
  fi
}

# c3x_restore_caps FILE
# Restores the saved capabilities on FILE and removes the temporary file. It fails if one of the tools fails.
# The uutils version of cp also copies the ACL, which includes the old mode, so the mode is set again afterwards.
c3x_restore_caps() {
  [ -z "$c3x_caps" ] || setcap "$c3x_caps" "$1" || return
  [ -n "$c3x_attributes" ] || return 0
  c3x_mode=$(stat -Lc %a -- "$1") && cp --attributes-only --preserve=xattr -- "$c3x_attributes" "$1" || return
  [ "$(stat -Lc %a -- "$1")" = "$c3x_mode" ] || chmod -- "$c3x_mode" "$1" || return
  rm -f -- "$c3x_attributes"
}
