/** @module Describes the planned creations that may turn out to be unnecessary. */

import type { PlannedChange } from "../../engine/index.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { isUnknown } from "../../values/value.ts";

/**
 * Returns the clause that follows `will be created` if only the apply can determine whether a new step changes its host.
 * It is empty if the creation is certain.
 */
export function describeCreationDoubt({ decision, after }: PlannedChange): string {
  const when = getFields(after)?.get("when");
  if (when !== undefined && isUnknown(when)) return ' if its "when" condition turns out to be true';
  return decision.needsNoOperation ? " only if an earlier step makes that necessary" : "";
}
