/** @module Decides whether a circuit has been applied to a host that the state does not list (rule C18). */

import { isUpToDate } from "../../revision/forecast.ts";
import type { Decision } from "../../revision/plan-decision.ts";
import { hasLiveCondition, hasUnknownCondition, wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import type { Value } from "../../values/value.ts";
import { runsUserScript } from "../guards/kind-safeguards.ts";
import { getOnboardingRole } from "./onboarding-role.ts";

/** The plan for an instance that is not in the state. */
interface NewInstance {
  readonly type: string;
  readonly decision: Decision;
  readonly after: Value;
}

/** Checks whether a step is a command that runs without any sign from the host that it is still needed. */
export function isUnguardedCommand({ type, after }: NewInstance): boolean {
  if (!runsUserScript(type) || getOnboardingRole(type, after) !== "once") return false;
  const fields = getFields(after)!;
  return !wasSkipped(fields) && !hasLiveCondition(fields);
}

/**
 * Returns the steps that show an earlier apply, or an empty list. Only objects with content of their own count, and at
 * least as many must be up to date as are missing. An object that differs proves nothing, because a stock file does too.
 *
 * @param steps the new steps of one circuit on one host
 * @param isConfigured whether the user has stated with `-adopt` that the host is configured. The files of its image then count.
 */
export function findEarlierApplyEvidence<Step extends NewInstance>(
  steps: readonly Step[],
  isConfigured: boolean,
): readonly Step[] {
  const specific = steps.filter(isSpecificObject);
  const present = specific.filter(
    ({ decision }) => isUpToDate(decision) && (isConfigured || !decision.isStock),
  );
  const missing = specific.filter(({ decision }) => decision.found === undefined && !isUpToDate(decision));
  return present.length >= missing.length ? present : [];
}

/** Checks whether a step would adopt an object with content of its own that did not come with the host. */
export const findsOwnContent = (step: NewInstance): boolean =>
  isSpecificObject(step) && step.decision.found !== undefined && !step.decision.isStock;

function isSpecificObject({ type, after }: NewInstance): boolean {
  const mayBeSkipped = wasSkipped(getFields(after)) || hasUnknownCondition(after);
  return !mayBeSkipped && getOnboardingRole(type, after) === "evidence";
}
