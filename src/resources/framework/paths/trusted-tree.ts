/**
 * @module Verifies that only root and the effective user can modify a path or a directory tree, before a tool executes
 * or installs its content. The check runs as the same user as the tool.
 */

import { posix } from "node:path";
import { raw, type Script, script } from "../../../host/shell/script.ts";
import trustedTreeLibrary from "./trusted-tree.sh";

/**
 * Defines the shell functions `c3x_require_trusted`, `c3x_require_trusted_tree` and `c3x_require_trusted_list`. Each
 * fails with a message unless the given paths can be modified only by root and the effective user. See
 * `trusted-tree.sh` for details.
 */
export const trustChecks: Script = raw(trustedTreeLibrary);

/**
 * Returns a self-contained script that exits with an error if another user can modify anything in the given trees. The
 * script is empty if there are no paths.
 */
export const requireTrustedTrees = (paths: readonly string[]): Script =>
  paths.length === 0
    ? raw("")
    : script`(${trustChecks}
c3x_require_trusted_tree ${paths}) || exit`;

/**
 * Returns a self-contained script that exits with an error if another user can modify or replace the parent directory
 * of any of the paths. Use it for tools that create predictable temporary names next to a path. For example,
 * dpkg-divert(1) follows a symbolic link at `PATH.dpkg-divert.tmp` and truncates its target. The sticky bit does not
 * prevent that, so `/tmp` fails the check.
 */
export const requireTrustedParents = (paths: readonly string[]): Script => script`(${trustChecks}
c3x_require_trusted ${[...new Set(paths.map((path) => posix.dirname(path)))]}) || exit`;
