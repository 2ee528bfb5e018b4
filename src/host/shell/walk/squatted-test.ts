/**
 * @module Detects an object that another user may have created in advance in a directory such as `/tmp`.
 */

import { raw, type Script, script } from "../script.ts";
import squattedTestLibrary from "./squatted-test.sh";

/** Defines `c3x_is_squatted PARENT OBJECT`. It must follow `walk`. */
export const squattedTest: Script = raw(squattedTestLibrary);

/**
 * Returns the explanation that follows the name of a squatted object in a message.
 *
 * @param ownerSetting the setting with which the step can name that object's owner
 */
export const squattedReason = (ownerSetting: string): string =>
  `is in a directory that every user can write to, and its owner may have created it in advance. Remove it or choose another path. If you trust that user, name them in ${ownerSetting}, where the step has that setting, or in become_user of its ssh block`;

/** Defines the function behind {@link requireNoSquattedParent}. It is a part of `walk`, so that its text is sent only once. */
export const squattedParentCheck: Script = script`c3x_check_parents() {
  [ -z "$c3x_squatted_dir" ] || { [ $# -eq 1 ] && [ -n "$(find "$c3x_squatted_dir" -prune -user "$1")" ]; } ||
    c3x_refuse "uses the directory $(cd -P "$c3x_squatted_dir" && pwd) (owner $(c3x_stat %U "$c3x_squatted_dir")), which "${squattedReason("owner")}
}`;

/**
 * Calls `c3x_refuse` if the working directory or one of its parents is squatted, after `c3x_check_ancestors` or a function that calls it.
 *
 * @param owner the user name or uid that the step sets; that user's directory is accepted
 */
export const requireNoSquattedParent = (owner: string | undefined): Script =>
  owner === undefined ? raw("c3x_check_parents") : script`c3x_check_parents ${owner}`;
