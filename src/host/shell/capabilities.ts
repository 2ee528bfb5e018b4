/**
 * @module Capabilities of a file (capabilities(7)), which the kernel takes away when it is given to another user or written to.
 */
import { lines, raw, type Script, script } from "./script.ts";

/**
 * `c3x_save_caps FILE` remembers them and `c3x_restore_caps FILE` sets them again, with libcap's tools, or with GNU cp, which
 * copies extended attributes from and to an empty file. Where there is neither, none are known.
 *
 * Capabilities of a file that is only reached through `/proc/self/fd`, because its directory is shared, are not restored. uutils'
 * cp also copies the ACL, and with it the old mode, so the mode is set again afterwards.
 */
export const capabilities: Script = raw(`c3x_caps= c3x_attributes=
c3x_save_caps() {
  case $1 in /proc/self/fd/*) return ;; esac
  if command -v getcap >/dev/null 2>&1 && command -v setcap >/dev/null 2>&1; then
    c3x_caps=$(getcap "$1" 2>/dev/null)
    c3x_caps=\${c3x_caps#"$1"}
    c3x_caps=\${c3x_caps# =}
    c3x_caps=\${c3x_caps# }
  elif c3x_attributes=$(mktemp 2>/dev/null) && ! cp --attributes-only --preserve=xattr -- "$1" "$c3x_attributes" 2>/dev/null; then
    rm -f -- "$c3x_attributes"
    c3x_attributes=
  fi
}
c3x_restore_caps() {
  [ -z "$c3x_caps" ] || setcap "$c3x_caps" "$1" || return
  [ -n "$c3x_attributes" ] || return 0
  c3x_mode=$(stat -Lc %a -- "$1") && cp --attributes-only --preserve=xattr -- "$c3x_attributes" "$1" || return
  [ "$(stat -Lc %a -- "$1")" = "$c3x_mode" ] || chmod -- "$c3x_mode" "$1" || return
  rm -f -- "$c3x_attributes"
}`);

/** @param change gives the file to another user: shell text of one command or list */
export const keepingCapabilities = (path: string | Script, change: Script): Script =>
  lines([
    capabilities,
    script`c3x_save_caps ${path}
${change}
c3x_r=$?
c3x_restore_caps ${path} && [ $c3x_r -eq 0 ]`,
  ]);
