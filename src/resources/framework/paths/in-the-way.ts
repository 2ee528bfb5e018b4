/**
 * @module Diagnostics about something else that is where an object is to be.
 */

import { type Diagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { FailureCause } from "../../../diagnostics/failure-cause.ts";
import { at } from "../../../values/path.ts";

/**
 * A warning only: what the run takes away (a step that made a directory where a file is wanted now) goes before anything
 * is made, and is not known yet while this is planned.
 *
 * @param problem what is there: `/srv/web is a directory`
 */
export const inTheWay = (problem: string): Diagnostic =>
  warningDiagnostic(
    "path-type-conflict",
    "Path is occupied by another object",
    `On the host, ${problem}. Conn3x does not replace it, so the apply will fail unless it is removed first. Remove it or choose another path.`,
    { attribute: at("path") },
  );

/**
 * Why an operation is refused, with what to do.
 * @param problem what is there, or why that is not known: `/srv/web is a directory`
 * @param cause the cause of the failed read, if `problem` describes one
 */
export function refusedFor(problem: string, cause?: FailureCause): string {
  // The advice to remove the object would be wrong if the path could not even be inspected.
  const todo =
    cause === "query-failed" || cause === "search-denied"
      ? "The path was not changed."
      : "Remove it or choose another path.";
  return `On the host, ${problem}. ${todo}`;
}
