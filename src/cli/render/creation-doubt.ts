/** @module Describes the planned creations that may turn out to be unnecessary. */

import type { PlannedChange } from "../../engine/index.ts";
import { isUpToDate } from "../../revision/forecast.ts";
import { hasUnknownCondition } from "../../revision/skipped-instances.ts";

/** Returns the clause that follows a planned action if the step's `when` is not known yet, or an empty string. */
export const describeUnknownCondition = ({ after }: PlannedChange): string =>
  hasUnknownCondition(after) ? ' if its "when" condition turns out to be true' : "";

/**
 * Returns the clause that follows `will be created` or `will be removed` if only the apply can determine whether a step
 * changes its host. It is empty if the change is certain.
 */
export function describeCreationDoubt(change: PlannedChange): string {
  return (
    describeUnknownCondition(change) ||
    (change.decision.cover ? " if the changed mount requires that" : "") ||
    (isUpToDate(change.decision) ? " only if an earlier step makes that necessary" : "")
  );
}
