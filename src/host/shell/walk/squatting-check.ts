/**
 * @module Detects squatting, in which an attacker pre-creates a file or directory in a world-writable location such as
 * `/tmp`.
 */

import { raw, type Script, script } from "../script.ts";
import squattingCheckLibrary from "./squatting-check.sh";

/** Defines `c3x_is_squatted PARENT OBJECT`. It must follow `walkFunctions`. */
export const squattingCheckFunctions: Script = raw(squattingCheckLibrary);

/**
 * Returns the explanation for a squatted object, which is one that another user may have created in advance. In a
 * message, it follows the object's name.
 *
 * @param ownerSetting the step's setting for specifying the expected owner
 */
export const squattedReason = (ownerSetting: string): string =>
  `is in a directory that every user can write to, and its owner may have created it in advance. Remove it or choose another path. If you trust the owner, set ${ownerSetting} to that user (if the step supports it), or set become_user to that user in the step's ssh block`;

/**
 * Defines the shell function behind {@link requireNoSquattedParent}. It is included in `walkFunctions`, so it is sent
 * to the host only once per connection.
 */
export const squattedParentCheck: Script = script`c3x_check_parents() {
  [ -z "$c3x_squatted_dir" ] || { [ $# -eq 1 ] && [ -n "$(find "$c3x_squatted_dir" -prune -user "$1")" ]; } ||
    c3x_refuse "uses the directory $(cd -P "$c3x_squatted_dir" && pwd) (owner $(c3x_stat %U "$c3x_squatted_dir")), which "${squattedReason("owner")}
}`;

/**
 * Calls `c3x_refuse` if another user may have created the working directory or one of its ancestors in advance. It must
 * run after `c3x_check_ancestors` or a function that calls it.
 *
 * @param owner the user name or UID that the step sets. A directory of this user is accepted.
 */
export const requireNoSquattedParent = (owner: string | undefined): Script =>
  owner === undefined ? raw("c3x_check_parents") : script`c3x_check_parents ${owner}`;
