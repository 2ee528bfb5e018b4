/** @module Creates the errors for a host that no longer matches the plan (rule P5). */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";

const outcomes = {
  untouched: "No changes were made to this host.",
  stopped: "No further changes will be made to this host.",
  isolated: "This step was not applied.",
};

/** The effect of a failed preflight check on the apply. */
export type PreflightOutcome = keyof typeof outcomes;

/**
 * Creates the error for an object that has changed on its host since the plan was created.
 * @param object the ID of the object
 * @param names the settings that have changed, or an empty list if the object no longer exists
 */
export function hostChangedError(
  object: string,
  names: readonly string[],
  outcome: PreflightOutcome,
): Diagnostic {
  const change = names.length === 0 ? "no longer exists" : `has changed (${names.join(", ")})`;
  return errorDiagnostic(
    "host-changed-since-plan",
    "Host has changed since the plan",
    `${object} ${change}, so the plan is out of date. ${outcomes[outcome]} Create a new plan with refresh enabled, then apply it.`,
  );
}

/** Creates the error for a new step that would overwrite or delete something that its plan has not found. */
export const unplannedObjectError = (step: string, outcome: PreflightOutcome): Diagnostic =>
  errorDiagnostic(
    "host-changed-since-plan",
    "Host has changed since the plan",
    `${step} would overwrite an object that appeared or changed on the host after the plan was created. ${outcomes[outcome]} Create a new plan to review the difference.`,
  );
