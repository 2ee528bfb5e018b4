/**
 * @module Determines which paths need individual checks against symlink attacks: paths that other users can modify, and
 * links that are followed.
 *
 * One `stat` call covers the parent directories of all paths. A path can be accessed directly if all its parents belong
 * to root or the effective user and are not writable by others. All other paths are resolved one component at a time by
 * `safe-walk.sh`.
 */

import directoriesLibrary from "../../../host/shell/private-directories.sh";
import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import { registerLibrary } from "../../../host/shell/shared-script-fragments.ts";
import { removeExtraSlashes, withAncestors } from "../../../values/host-path.ts";
import inspectPathLibrary from "./inspect-path.sh";
import type { PathQueryKey } from "./path-query-key.ts";
import surveyLibrary from "./path-survey.sh";

/**
 * Encodes a path and its follow-symlinks flag as one shell argument, such as `y/etc/motd` or `n/etc/motd`. One command
 * can then handle paths with either flag.
 */
export const encodeSubject = ([path, follow]: PathQueryKey): string =>
  `${follow ? "y" : "n"}${removeExtraSlashes(path)}`;

const surveyFunctions = registerLibrary(raw(surveyLibrary));

/**
 * Returns a script that checks who can modify the parent directories of the paths. It also defines the shell function
 * `c3x_needs_walk`, which tests whether a path must be resolved one component at a time to prevent symlink attacks.
 */
export const buildSurveyScript = (paths: readonly string[]): Script =>
  lines([surveyFunctions, ...chunkPaths(listAncestors(paths)).map((some) => script`c3x_survey ${some}`)]);

/** Returns the ancestor directories of all paths, with each parent before its children. */
function listAncestors(paths: readonly string[]): readonly string[] {
  const all = new Set(["/"]);
  for (const path of paths)
    for (const ancestor of withAncestors(removeExtraSlashes(path)).slice(0, -1)) all.add(ancestor);
  return [...all];
}

/**
 * Defines the shell function `c3x_inspect_path PATH`, which safely reads the metadata of a single path. Include it
 * after `walkFunctions` and `safetyCheckFunctions`.
 */
export const inspectPathFunction: Script = script`${registerLibrary(lines([raw(directoriesLibrary), raw(inspectPathLibrary)]))}
c3x_find_restored`;

/** The maximum number of paths per process, which keeps the argument list well below the kernel's limit. */
export const maxPathsPerProcess = 100;

/** Splits paths into lists of at most {@link maxPathsPerProcess}, and keeps their order. */
export const chunkPaths = <T>(paths: readonly T[]): readonly (readonly T[])[] =>
  Array.from({ length: Math.ceil(paths.length / maxPathsPerProcess) }, (_, i) =>
    paths.slice(i * maxPathsPerProcess, (i + 1) * maxPathsPerProcess),
  );
