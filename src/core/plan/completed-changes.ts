/** @module Passes the changes whose plans are complete to the steps and reads that are planned after them. */

import { getRoute, getSshBlock } from "../../host/login/index.ts";
import type { Transition } from "../../model/transition.ts";
import { listFlaggedSettings } from "../../resources/framework/hook-requests.ts";
import { kinds } from "../../resources/index.ts";
import { memoize } from "../../values/memoize.ts";
import type { Value } from "../../values/value.ts";
import { isNull } from "../../values/value.ts";
import type { PlacedChange } from "../forecast/instance-transition.ts";
import { appliesObject, deletesObject, toApply, toRemoval } from "../forecast/instance-transition.ts";
import type { PlanRequest, PlanResponse } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import { findSession } from "../provider-context.ts";
import type { CompletedChange } from "./earlier-changes.ts";

/** Returns the changes that have been planned completely on the host of an object. */
export function listCompletedChanges(context: ProviderContext, object: Value): CompletedChange[] {
  const session = findSession(context, getSshBlock(object));
  return session ? context.plannedChanges.on(getRoute(session)).changes.completed(context.walk) : [];
}

/** Records a change for the instances that are planned later. */
export function recordCompletedChange(
  context: ProviderContext,
  { type, prior: before, recordableAs }: PlanRequest,
  { decision, planned: after, realNames, currentFiles, addSecrets }: PlanResponse,
): void {
  if (decision.action === "none") return;
  const edits = affectsOtherSteps(type) ? { currentFiles, addSecrets } : {};
  context.walk.changedTypes.add(type);
  listCompletedChanges(context, isNull(after) ? before : after).push({
    type,
    decision,
    before,
    after,
    realNames,
    recordableAs,
    ...edits,
  });
}

/** Returns the transitions of a change that precedes the instance which is being planned. */
export const toEarlierTransitions = memoize((change: PlacedChange): readonly Transition[] => {
  const transitions: Transition[] = [];
  if (deletesObject(change)) transitions.push(toRemoval(change));
  if (appliesObject(change)) transitions.push(toApply(change));
  // The plan must show every change that the apply may make, so an unknown condition counts as true.
  return transitions.map((transition) => ({ ...transition, runsFirst: true, isCertain: true }));
});

/** Checks whether a resource type has a setting with the option `affectsOtherSteps`. */
export const affectsOtherSteps = (type: string): boolean => {
  const kind = kinds.get(type);
  return kind !== undefined && listFlaggedSettings(kind, "affectsOtherSteps").length > 0;
};
