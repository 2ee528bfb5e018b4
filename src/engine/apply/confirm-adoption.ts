/** @module Checks the decisions of `-adopt` against the results of the steps that have been applied (rule C18). */
import type { ApplyRequest } from "../../core/index.ts";
import { isAdoptedRevision } from "../../revision/adopted-revision.ts";
import { confirmOutcome } from "../../revision/adoption-decision.ts";
import { memoize } from "../../values/memoize.ts";
import { getRevision } from "../plan/idle-revisions.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import type { ApplyContext } from "./apply-context.ts";

/** Checks whether `-adopt` has added an instance to the state without a change. */
export function wasAdopted({ values }: ApplyContext, { decision, resource, key }: PlannedInstance): boolean {
  const object = decision.adoption && values.instance(resource, key);
  return object !== undefined && isAdoptedRevision(getRevision(object)?.data);
}

const indexByAddress = memoize(
  (instances: readonly PlannedInstance[]) => new Map(instances.map((one) => [one.subject.address, one])),
);

/** Returns the effect of `-adopt` on an instance that is about to be applied. */
export const confirmAdoption = (
  context: ApplyContext,
  { decision, subject }: PlannedInstance,
): ApplyRequest["adoption"] =>
  confirmOutcome(decision.adoption, subject.role === "handler", (address) => {
    const step = indexByAddress(context.decided.others).get(address);
    return step !== undefined && wasAdopted(context, step);
  });
