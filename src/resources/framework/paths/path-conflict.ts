/** @module Diagnostics for a path that is occupied by an object of the wrong type. */

import { type Diagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { FailureCause } from "../../../diagnostics/failure-cause.ts";
import { at } from "../../../values/path.ts";
import { dependingOn } from "../setting-diagnostics.ts";

function advise(cause: FailureCause | undefined): string {
  // The advice to remove the object would be wrong if the path could not even be inspected.
  if (cause === "query-failed" || cause === "search-denied") return "The path was not changed.";
  if (cause === "is-directory")
    return 'To write the file into that directory, add the name of the file to "path".';
  return "Remove it or choose another path.";
}

/**
 * Returns a warning that a path is occupied by another object. It is not an error because the run may remove that
 * object first, for example if a directory step is replaced by a file step. Deletions run before creations, but are not
 * yet known during this check.
 *
 * @param problem a clause that describes the existing object, such as `/srv/web is a directory`
 */
export const pathConflictWarning = (problem: string, cause?: FailureCause): Diagnostic =>
  dependingOn(
    ["inputs"],
    warningDiagnostic(
      "path-type-conflict",
      "Path is occupied by another object",
      `On the host, ${problem}. Conn3x does not replace the existing object, so the apply will fail unless that object is removed first. ${advise(cause)}`,
      { attribute: at("path") },
    ),
  );

/**
 * Returns the detail for an error about an occupied or unreadable path, including the next step for the user.
 *
 * @param problem a clause that describes the existing object or the read failure, such as `/srv/web is a directory`
 * @param cause the cause of the problem, if it needs its own advice
 */
export function describePathConflict(problem: string, cause?: FailureCause): string {
  return `On the host, ${problem}. ${advise(cause)}`;
}
