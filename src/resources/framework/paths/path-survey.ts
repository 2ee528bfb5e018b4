/**
 * @module Which of many paths have to be looked at one by one: those that others can change, and links that are followed.
 *
 * One `stat` over all directories above all paths. Where each belongs to root or the acting user and nobody else can
 * write to it, nobody can change what is found there, and names are enough. `go.sh` has the rules for all others.
 */

import { sentOnce } from "../../../host/shell/repeated-passages.ts";
import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import { squattedTest } from "../../../host/shell/walk/squatted-test.ts";
import { plainPath } from "../../../values/host-path.ts";
import inspectPathLibrary from "./inspect-path.sh";
import surveyLibrary from "./path-survey.sh";
import type { PathSubject } from "./subject.ts";

/** `y` or `n` for whether a link is followed, then the path: so both sorts share their processes. */
export const subjectWord = ([path, follow]: PathSubject): string => `${follow ? "y" : "n"}${plainPath(path)}`;

/**
 * Defines `c3x_needs_walk WORD`, for paths in the directories above these. It splits a {@link subjectWord} into `c3x_follow`
 * and `p`.
 */
export const survey = (paths: readonly string[]): Script =>
  lines([raw(surveyLibrary), ...slices(directoriesAbove(paths)).map((some) => script`c3x_survey ${some}`)]);

/** All directories above the paths, each after those above it. */
function directoriesAbove(paths: readonly string[]): readonly string[] {
  const all = new Set(["/"]);
  for (const path of paths) {
    const parts = plainPath(path).split("/").slice(1, -1);
    for (const i of parts.keys()) all.add(`/${parts.slice(0, i + 1).join("/")}`);
  }
  return [...all];
}

/** Defines `c3x_inspect_path PATH`, whose output `inspect-path.sh` describes. It must follow `walk` and `held`. */
export const lookAtOne: Script = sentOnce(lines([squattedTest, raw(inspectPathLibrary)]));

/** The number of paths that one process gets. It keeps the arguments far below the kernel's limit. */
export const pathsAtOnce = 100;

/** Splits paths into lists of at most {@link pathsAtOnce}, and keeps their order. */
export const slices = <T>(paths: readonly T[]): readonly (readonly T[])[] =>
  Array.from({ length: Math.ceil(paths.length / pathsAtOnce) }, (_, i) =>
    paths.slice(i * pathsAtOnce, (i + 1) * pathsAtOnce),
  );
