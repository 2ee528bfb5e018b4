import { isOnboardedRevision } from "../../revision/handlers/markers.ts";
import { confirmOutcome } from "../../revision/onboarding-decision.ts";
import { memoize } from "../../values/memoize.ts";
import { getRevision } from "../plan/idle-revisions.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import type { ApplyContext } from "./apply-context.ts";

/** Checks whether `-adopt` has added an instance to the state without a change. */
export function wasOnboarded(
  { values }: ApplyContext,
  { decision, resource, key }: PlannedInstance,
): boolean {
  const object = decision.onboarding && values.instance(resource, key);
  return object !== undefined && isOnboardedRevision(getRevision(object)?.data);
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
