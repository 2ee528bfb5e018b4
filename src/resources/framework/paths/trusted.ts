/**
 * @module Refuses paths that others than root and the acting user can change, before a tool takes them by name.
 * Each check is a subshell that fails with the path and a reason. It covers one path and its parents. If the tool also uses the
 * files below a directory, use `trusted-tree.ts`.
 */
import { type Script, script } from "../../../host/shell/script.ts";
import { exitOnRefusal, goTo } from "../../../host/shell/walk/go.ts";
import { simplePath } from "./settings.ts";

const checking = (path: string, check: Script): Script => script`(
  ${exitOnRefusal(path)}
  ${check}
) || exit`;

/** After `walk`: ends the script unless the path exists, and nobody else can replace it or write to it (0x12: group and others). */
export const requireTrustedContent = (path: string, reason: string): Script =>
  checking(
    path,
    script`${goTo(simplePath(path), true)}
  [ -e "./$c3x_name" ] || c3x_refuse 'does not exist'
  # shellcheck disable=SC2046 # Each field of the output is an argument.
  set -- $(c3x_stat "$c3x_f_uid_mode" "./$c3x_name")
  # shellcheck disable=SC2015 # A failure of any of the conditions is an error.
  [ -z "$c3x_shared" ] && c3x_is_trusted "$1" && [ $((0x$2 & 0x12)) -eq 0 ] || c3x_refuse ${reason}`,
  );

/** After `walk`: ends the script if somebody else can replace the path. Of missing directories, the nearest that exists decides. */
export const requireTrustedLocation = (path: string, reason: string): Script =>
  checking(
    path,
    script`c3x_cd_parent ${simplePath(path)} y || { [ $? -eq 2 ] && c3x_cd_physical "$c3x_reached"; } || c3x_refuse "$c3x_reason"
  [ -z "$c3x_shared" ] || c3x_refuse ${reason}`,
  );
