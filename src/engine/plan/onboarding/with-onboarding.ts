/** @module Adds the decisions of `-adopt` to the instances that the embedded engine has planned. */

import { type PlannedInstance, toActionChange } from "../planned-instance.ts";
import type { PlannerWorkingState } from "../planning-state.ts";
import { listSharedHandlerOrigins } from "../shared-handler-origins.ts";
import { decideOnboarding, type OnboardingInput } from "./decide-onboarding.ts";

/** Returns the configured instances with their onboarding decisions. Without `-adopt`, it returns them unchanged. */
export function withOnboarding(
  { adopts, loaded, shard }: Pick<PlannerWorkingState, "adopts" | "loaded" | "shard">,
  deletions: readonly PlannedInstance[],
  configured: readonly PlannedInstance[],
): readonly PlannedInstance[] {
  if (!adopts) return configured;
  const decisions = decideOnboarding([...deletions, ...configured].map(toInput), loaded, (resource) =>
    (shard?.importResource(resource) ?? []).map((instance) => ({ ...toInput(instance), isForeign: true })),
  );
  return configured.map((instance) => {
    const onboarding = decisions.get(instance.subject.address);
    return onboarding === undefined
      ? instance
      : { ...instance, decision: { ...instance.decision, onboarding } };
  });
}

const toInput = (instance: PlannedInstance): OnboardingInput => ({
  ...instance.subject,
  ...toActionChange(instance),
  resource: instance.resource,
  origins: instance.subject.isShared && listSharedHandlerOrigins(instance.self.each?.value),
  isInterrupted: instance.hasInterruptedCreate === true,
});
