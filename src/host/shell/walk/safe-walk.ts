/**
 * @module Enters directories on a host in a way that resists symlink attacks by other local users. `safe-walk.sh` describes
 * the rules.
 */
import { removeExtraSlashes } from "../../../values/host-path.ts";
import { lines, raw, type Script, script } from "../script.ts";
import { registerLibrary } from "../shared-script-fragments.ts";
import accountsLibrary from "./accounts.sh";
import ancestorsLibrary from "./ancestors.sh";
import hasSelinuxLibrary from "./has-selinux.sh";
import newDirectoryLibrary from "./new-directory.sh";
import printErrorLibrary from "./print-error.sh";
import safeWalkLibrary from "./safe-walk.sh";
import selinuxLabelsLibrary from "./selinux-labels.sh";
import squattersLibrary from "./squatters.sh";
import userLinksLibrary from "./user-links.sh";
import writersLibrary from "./writers.sh";

/** Defines the shell function `c3x_has_selinux`. {@link walkFunctions} includes it. */
export const hasSelinuxFunction: Script = raw(hasSelinuxLibrary);

/**
 * Defines the shell functions that change the working directory without following untrusted symlinks. The main ones are
 * `c3x_cd DIR`, `c3x_cd_create DIR` and `c3x_cd_parent PATH FOLLOW`.
 */
export const walkFunctions: Script = registerLibrary(
  lines([
    raw(safeWalkLibrary),
    raw(accountsLibrary),
    raw(writersLibrary),
    raw(squattersLibrary),
    raw(ancestorsLibrary),
    raw(userLinksLibrary),
    raw(newDirectoryLibrary),
    hasSelinuxFunction,
    raw(selinuxLabelsLibrary),
    raw(printErrorLibrary),
  ]),
);

/**
 * Returns a script that changes to the parent directory of `path`. Later commands can refer to the file as
 * `./$c3x_name`.
 *
 * If the path is unsafe or inaccessible, the script calls `c3x_refuse` with the reason. The caller must define that
 * function, and the function must exit.
 *
 * @param follow whether to follow a trusted symbolic link in the last component
 * @param parents whether to create missing parent directories
 */
export const enterParent = (path: string, follow: boolean, parents = false): Script =>
  script`c3x_cd_parent ${removeExtraSlashes(path)} ${follow ? "y" : "n"} ${parents ? "c3x_cd_create" : "c3x_cd"} || c3x_refuse "$c3x_reason"`;

/**
 * Defines the shell function `c3x_refuse`, which {@link enterParent} calls for an unsafe or inaccessible path. It
 * prints `subject` and the reason, and exits with status 1.
 */
export const exitOnRefusal = (subject: string): Script =>
  script`c3x_refuse() { c3x_print_error ${subject} "$1"; exit 1; }`;
