/** @module Applies the rules for configured hosts to the instances that the embedded engine has planned (rule C18). */

import { runsOnce } from "../../../core/index.ts";
import type { DiagnosticCollector } from "../../evaluate/diagnostic-collector.ts";
import { type PlannedInstance, toActionChange } from "../planned-instance.ts";
import type { PlannerWorkingState } from "../planning-state.ts";
import { listSharedHandlerOrigins } from "../shared-handler-origins.ts";
import { checkEarlierRuns } from "./check-earlier-runs.ts";
import { decideOnboarding } from "./decide-onboarding.ts";
import type { OnboardingInput } from "./onboarding-input.ts";

/**
 * Returns the configured instances with their onboarding decisions. Without `-adopt`, it returns them unchanged. It
 * also reports the commands that have probably run and would run again.
 */
export function withOnboarding(
  { adopts, loaded, shard, replace }: Pick<PlannerWorkingState, "adopts" | "loaded" | "shard" | "replace">,
  deletions: readonly PlannedInstance[],
  configured: readonly PlannedInstance[],
  problems: DiagnosticCollector,
): readonly PlannedInstance[] {
  if (!adopts && !configured.some(isNewCommand)) return configured;
  const inputs = [...deletions, ...configured].map((instance) => ({
    ...toInput(instance),
    isRequested: replace.has(instance.subject.address),
  }));
  problems.reportAll(checkEarlierRuns(inputs, loaded, { adopts, isShard: shard !== undefined }));
  if (!adopts) return configured;
  const decisions = decideOnboarding(inputs, loaded, (resource) =>
    (shard?.importResource(resource) ?? []).map((instance) => ({ ...toInput(instance), isForeign: true })),
  );
  return configured.map((instance) => {
    const onboarding = decisions.get(instance.subject.address);
    return onboarding === undefined
      ? instance
      : { ...instance, decision: { ...instance.decision, onboarding } };
  });
}

/** Checks whether an instance is a command or reboot that is planned to run for the first time. */
export const isNewCommand = ({ decision, type }: PlannedInstance): boolean =>
  decision.action === "create" && runsOnce(type.name);

const toInput = (instance: PlannedInstance): OnboardingInput => ({
  ...instance.subject,
  ...toActionChange(instance),
  resource: instance.resource,
  origins: instance.subject.isShared && listSharedHandlerOrigins(instance.self.each?.value),
  isInterrupted: instance.hasInterruptedCreate === true,
});
