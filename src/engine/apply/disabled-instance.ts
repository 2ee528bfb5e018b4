/**
 * @module Applies a step that is disabled among the deletions (rule L5). Its update runs before the steps that its
 * settings refer to, so those settings are stored at the step's usual position.
 */

import { isSkipped } from "../../revision/skipped-instances.ts";
import { splitResourceAddress } from "../../values/address.ts";
import { unmarkDeep } from "../../values/marks.ts";
import { getFields, isWhollyKnown, rebuild } from "../../values/nested-values.ts";
import type { Value } from "../../values/value.ts";
import type { InstanceBindings } from "../evaluate/names/instance-bindings.ts";
import { markedObject, type PlannedInstance } from "../plan/planned-instance.ts";
import { decodeStoredInstance } from "../state/stored-instances.ts";
import { type ApplyContext, failInstance, storeInstance } from "./apply-context.ts";
import { type ApplyTimePlanResult, computeFinalPlan, reuseOriginalPlan } from "./apply-time-plan.ts";

/** Returns the plan for the early update, in which each unknown setting keeps its stored value. */
export function planEarlyUpdate(instance: PlannedInstance): ApplyTimePlanResult {
  const stored = getFields(instance.existing!.object)!;
  const resolve = (object: Value) =>
    rebuild(object, (value, step) =>
      isWhollyKnown(value) || !("attribute" in step) || step.attribute === "revision"
        ? value
        : stored.get(step.attribute)!,
    );
  const plan = {
    ...reuseOriginalPlan(instance),
    config: resolve(instance.config),
    planned: resolve(instance.planned),
    marks: [...instance.marks, ...(isWhollyKnown(instance.config) ? [] : instance.existing!.marks)],
  };
  return { kind: "plan", plan, diagnostics: [] };
}

/** Stores the settings that were unknown during the early update, which has already been reported and counted. */
export async function completeEarlyUpdate(
  context: ApplyContext,
  instance: PlannedInstance,
  self: InstanceBindings,
): Promise<void> {
  const { resource, key, type, subject, loaded } = instance;
  const stored = context.store.state.get(resource, key)!;
  const decoded = decodeStoredInstance({
    address: subject.address,
    resource,
    ...splitResourceAddress(resource),
    stored,
  }) as Value;
  const { value: object } = unmarkDeep(decoded);
  if (!isSkipped(object)) return;
  context.values.set(resource, key, decoded);
  if (
    !isWhollyKnown(instance.config) &&
    !context.failureTracker.getSkipReason(instance, loaded!.allPredecessors)
  ) {
    const existing = { ...instance.existing!, object };
    const final = await computeFinalPlan({ ...instance, existing }, self, context.scopes, context.provider);
    if (final.kind === "failed") return failInstance(context, instance, final.diagnostics);
    const { planned: state, marks } = final.plan;
    storeInstance(context, instance, { state, private: stored.private, diagnostics: [] }, marks, false);
    context.values.set(resource, key, markedObject(type, state, marks));
  }
  context.shard?.track(instance, "apply", "ended");
}
