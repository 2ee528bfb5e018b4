/**
 * @module Verifies that only root and the effective user can modify a path and its parent directories, before a tool
 * opens that path. Each check runs in a subshell and reports the path and the reason if it fails. To check the contents
 * of a directory as well, use `trusted-tree.ts`.
 */
import { lines, type Script, script } from "../../../host/shell/script.ts";
import { enterParent, exitOnRefusal } from "../../../host/shell/walk/safe-walk.ts";
import { normalizeSlashes } from "./settings.ts";

const runCheckInSubshell = (path: string, check: Script): Script => script`(
  ${exitOnRefusal(path)}
  ${check}
) || exit`;

/**
 * Returns a script that exits with an error if the path is missing, or if another user can replace it or write to it.
 * Include it after `walkFunctions`. The mask 0x12 (octal 022) selects the group and other write bits.
 */
export const requireTrustedContent = (path: string, reason: string): Script =>
  runCheckInSubshell(
    path,
    script`${enterParent(normalizeSlashes(path), true)}
  [ -e "./$c3x_name" ] || c3x_refuse 'does not exist'
  # shellcheck disable=SC2046 # Each field of the output is an argument.
  set -- $(c3x_stat "$c3x_f_uid_mode" "./$c3x_name")
  # shellcheck disable=SC2015 # A failure of any of the conditions is an error.
  [ -z "$c3x_shared" ] && c3x_is_trusted "$1" && [ $((0x$2 & 0x12)) -eq 0 ] || c3x_refuse ${reason}`,
  );

/**
 * Returns a script that exits with an error if another user can replace the path. If the parent directory is missing,
 * the nearest existing ancestor is checked. Include it after `walkFunctions`.
 */
export const requireTrustedLocation = (path: string, reason: string): Script =>
  runCheckInSubshell(path, checkLocation(script`${normalizeSlashes(path)}`, reason));

const checkLocation = (path: Script, reason: string): Script =>
  script`c3x_cd_parent ${path} y || { [ $? -eq 2 ] && c3x_cd_physical "$c3x_reached"; } || c3x_refuse "$c3x_reason"
  [ -z "$c3x_shared" ] || c3x_refuse ${reason}`;

/**
 * Like {@link requireTrustedLocation}, for a path that a program may expand with glob(7). The rest of the path is checked
 * below every match of a wildcard, because a user who can write there could add a match later.
 */
export function requireTrustedMatches(pattern: string, reason: string): Script {
  const parts = normalizeSlashes(pattern).split("/");
  const checks = parts.flatMap((part, i) => {
    if (!/[*?[]/.test(part)) return [];
    const rest = ["", ...parts.slice(i + 1)].join("/");
    return runCheckInSubshell(
      pattern,
      script`c3x_pattern=${parts.slice(0, i + 1).join("/")} c3x_suffix=${rest}
  c3x_ifs=$IFS IFS=
  set +f
  # shellcheck disable=SC2086 # The pattern is expanded, but not split.
  set -- $c3x_pattern
  IFS=$c3x_ifs
  for c3x_match do
    [ -z "$c3x_suffix" ] || [ -d "$c3x_match" ] || [ -L "$c3x_match" ] || continue
    ( ${checkLocation(script`"$c3x_match$c3x_suffix"`, reason)} ) || exit
  done`,
    );
  });
  return lines([requireTrustedLocation(pattern, reason), ...checks]);
}
