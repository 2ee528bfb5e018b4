/** @module Lets hosts fetch the content of later steps, such as packages, while earlier steps run (rule X14). */

import { canPrefetchInBackground } from "../../core/index.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import { createHostLimiter } from "../plan/host-limiter.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import { type ApplyContext, getStopReason } from "./apply-context.ts";
import { buildApplyRequest } from "./apply-instance.ts";
import { reuseOriginalPlan } from "./apply-time-plan.ts";

/** Starts the background downloads of a host batch. It does not wait for their results. */
export async function prefetchLaterSteps(
  context: ApplyContext,
  instances: readonly PlannedInstance[],
): Promise<void> {
  const types = [...new Set(instances.map(({ type }) => type.name))].filter(canPrefetchInBackground);
  if (types.length === 0) return;
  const changing = instances.filter(
    ({ decision, subject }) =>
      ["create", "update", "replace"].includes(decision.action) &&
      decision.found !== "as_wanted" &&
      subject.host !== undefined,
  );
  const limiter = createHostLimiter();
  const starts = [...Map.groupBy(changing, ({ subject }) => subject.host)].flatMap(([host, onHost]) =>
    types.map((type) => limiter.run(host, () => start(context, groupNeighbours(onHost, type)))),
  );
  await Promise.all(starts);
}

/** Groups the consecutive instances of a type. The first group has those that follow no other change, and may be empty. */
function groupNeighbours(changing: readonly PlannedInstance[], type: string): readonly PlannedInstance[][] {
  const groups: PlannedInstance[][] = [[]];
  for (const instance of changing) {
    if (instance.type.name === type) groups.at(-1)!.push(instance);
    else if (groups.length === 1 || groups.at(-1)!.length > 0) groups.push([]);
  }
  return groups;
}

async function start(context: ApplyContext, groups: readonly (readonly PlannedInstance[])[]): Promise<void> {
  const { provider, failureTracker } = context;
  if (getStopReason(context) !== undefined) return;
  // An unknown `when` may turn out to be false.
  const willRun = (instance: PlannedInstance) =>
    isWhollyKnown(instance.config) &&
    !failureTracker.isFailedOrSkipped(instance) &&
    !failureTracker.isFrozen(instance) &&
    failureTracker.getSkipReason(instance, []) === undefined;
  const [leading = [], ...later] = groups.map((group) =>
    group.filter(willRun).map((one) => buildApplyRequest(context, one, reuseOriginalPlan(one))),
  );
  const pending = later.filter((requests) => requests.length > 0);
  if (pending.length > 0) await provider.prefetchInBackground?.([leading, ...pending]);
}
