/**
 * @module Finds instances that are configured but not in the state, so that the `drift` command can report them. A
 * refresh drops deleted objects from the state, so without this a deleted file would no longer show up as drift after
 * one refresh. A missing handler, command or `after` action has no object, and is reported as pending.
 */

import type { ChangeReasonKind } from "../../../revision/plan-decision.ts";
import { isSkippedByCondition } from "../../../revision/skipped-instances.ts";
import { getFields } from "../../../values/nested-values.ts";
import { isObservable } from "../../../values/schema/schema.ts";
import { findSensitivePaths } from "../../../values/schema/sensitive-paths.ts";
import { nullValue } from "../../../values/value.ts";
import type { LoadedResource } from "../../evaluate/load-configuration.ts";
import type { InstanceIdentity } from "../../evaluate/resources/instance-identity.ts";
import { createHasRunPredicate } from "../../maintenance/hosts-in-maintenance.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import { markedObject } from "../planned-instance.ts";
import type { ConfiguredInstance } from "./configured-instances.ts";

/**
 * Checks whether an instance is configured and included in this run, but is missing from the state after `moved` blocks
 * are applied.
 */
export type MissingInstancePredicate = (resource: string, subject: InstanceIdentity) => boolean;

/**
 * Adds an informational entry to the plan for each instance that is configured but not in the state. No host is
 * contacted.
 *
 * @param plan a refresh-only plan
 */
export function addMissingInstances(
  plan: Plan,
  instances: ReadonlyMap<string, ConfiguredInstance>,
  isMissing: MissingInstancePredicate,
): Plan {
  const hasRun = createHasRunPredicate(plan.changes);
  const missing = [...instances.values()].flatMap((instance) => {
    const { resource, subject } = instance;
    const reason = getMissingReason(resource);
    if (reason === undefined || !isMissing(resource.resource.address, subject)) return [];
    return reason === "maintenance" && !hasRun(subject) ? [] : (missingChange(instance, reason) ?? []);
  });
  if (missing.length === 0) return plan;
  const positions = new Map([...instances.keys()].map((address, i) => [address, i]));
  const position = ({ address }: PlannedChange): number => positions.get(address) ?? positions.size;
  return { ...plan, changes: [...plan.changes, ...missing].sort((a, b) => position(a) - position(b)) };
}

/** Returns the reason to report for a missing instance of a resource, or undefined if it is not reported. */
function getMissingReason({
  resource: { mode, origin },
  type,
}: LoadedResource): ChangeReasonKind | undefined {
  if (mode === "data" || origin?.kind === "facts") return undefined;
  if (origin?.maintenance !== undefined) return origin.maintenance === "after" ? "maintenance" : undefined;
  if (isObservable(type.schema)) return "create";
  return "triggers" in type.schema.attributes ? "pending" : undefined;
}

/**
 * Returns the plan entry for an instance that is configured but not in the state. Returns undefined if its `when`
 * condition is false or its configuration cannot be evaluated.
 */
function missingChange(
  { resource: { resource, type }, key, subject, evaluate, evaluateSetting }: ConfiguredInstance,
  reason: ChangeReasonKind,
): PlannedChange | undefined {
  if (reason === "pending" && evaluateSetting("when")?.data === false) return undefined;
  const isPending = reason !== "create";
  // The triggers of a pending action can refer to other instances that are missing too, so it has no evaluated settings.
  const config = isPending ? nullValue(type.objectType) : evaluate();
  if (config === undefined || (!isPending && isSkippedByCondition(getFields(config)!) === true))
    return undefined;
  return {
    ...subject,
    type: type.name,
    name: resource.name,
    key,
    decision: {
      action: "none",
      reasons: [{ kind: reason }],
      edits: [],
      drift: [],
      requiresReplace: [],
    },
    before: nullValue(type.objectType),
    after: markedObject(type, config, findSensitivePaths(type, config)),
  };
}
