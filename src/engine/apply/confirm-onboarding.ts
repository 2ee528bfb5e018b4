import { isUnguardedCommand } from "../../core/index.ts";
import { isOnboardedRevision } from "../../revision/handlers/markers.ts";
import { confirmOutcome } from "../../revision/onboarding-decision.ts";
import { memoize } from "../../values/memoize.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import { getRevision } from "../plan/idle-revisions.ts";
import { type PlannedInstance, toActionChange } from "../plan/planned-instance.ts";
import type { ApplyContext } from "./apply-context.ts";

/** Checks whether `-adopt` has added an instance to the state without a change. */
export function wasOnboarded(
  { values }: ApplyContext,
  { decision, resource, key }: PlannedInstance,
): boolean {
  const object = decision.onboarding && values.instance(resource, key);
  return object !== undefined && isOnboardedRevision(getRevision(object)?.data);
}

/**
 * Checks whether `-adopt` records a command whatever the other steps do. The apply stores it before them, because after a
 * failure the host would be in the state without the command, and the next apply would run it.
 */
export function isRecordedFirst(instance: PlannedInstance): boolean {
  const { decision, loaded, config, conditions } = instance;
  const { onboarding } = decision;
  if (onboarding?.outcome !== "recorded" || onboarding.unless !== undefined) return false;
  // Reboots and the commands of ready-made modules are recorded only if no step changes the host.
  if (!isUnguardedCommand(toActionChange(instance)) || loaded!.resource.origin?.isReadyMade) return false;
  return isWhollyKnown(config) && conditions?.status !== "unknown";
}

const indexByAddress = memoize(
  (instances: readonly PlannedInstance[]) => new Map(instances.map((one) => [one.subject.address, one])),
);

/** Returns the decision of an instance that is about to be applied, with the final effect of `-adopt`. */
export const confirmOnboarding = (
  context: ApplyContext,
  { decision, subject }: PlannedInstance,
): PlannedInstance["decision"] =>
  confirmOutcome(decision, subject.role === "handler", (address) => {
    const step = indexByAddress(context.decided.others).get(address);
    return step !== undefined && wasOnboarded(context, step);
  });
