/**
 * @module Finds instances that are configured but not in the state, so that the `drift` command can report them. A
 * refresh drops deleted objects from the state, so without this a deleted file would no longer show up as drift after
 * one refresh. The pending `after` actions of a host that is in maintenance are reported in the same way.
 */

import { getFields } from "../../../revision/proposed-new-state.ts";
import { isSkippedByCondition } from "../../../revision/skipped-instances.ts";
import { isObservable } from "../../../values/schema/schema.ts";
import { findSensitivePaths } from "../../../values/schema/sensitive-paths.ts";
import { nullValue } from "../../../values/value.ts";
import type { LoadedConfiguration, LoadedResource } from "../../evaluate/load-configuration.ts";
import type { InstanceIdentity } from "../../evaluate/resources/instance-identity.ts";
import { createHasRunPredicate } from "../../maintenance/hosts-in-maintenance.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import { markedObject } from "../planned-instance.ts";
import { type ConfiguredInstance, configuredInstances } from "./configured-instances.ts";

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
  loaded: LoadedConfiguration,
  isMissing: MissingInstancePredicate,
): Plan {
  const instances = configuredInstances(plan, loaded);
  const hasRun = createHasRunPredicate(plan.changes);
  const isExpected = ({ resource, subject }: ConfiguredInstance) =>
    hasObjects(resource) || (resource.resource.origin?.maintenance === "after" && hasRun(subject));
  const missing = [...instances.values()]
    .filter((one) => isExpected(one) && isMissing(one.resource.resource.address, one.subject))
    .flatMap((instance) => missingChange(instance) ?? []);
  if (missing.length === 0) return plan;
  const positions = new Map([...instances.keys()].map((address, i) => [address, i]));
  const position = ({ address }: PlannedChange): number => positions.get(address) ?? positions.size;
  return { ...plan, changes: [...plan.changes, ...missing].sort((a, b) => position(a) - position(b)) };
}

const hasObjects = ({ resource: { mode, origin }, type }: LoadedResource): boolean =>
  mode !== "data" && origin?.kind !== "facts" && isObservable(type.schema);

/**
 * Returns the plan entry for an instance that is configured but not in the state. Returns undefined if its `when`
 * condition is false or its configuration cannot be evaluated.
 */
function missingChange({
  resource: { resource, type },
  key,
  subject,
  evaluate,
}: ConfiguredInstance): PlannedChange | undefined {
  const isPending = resource.origin?.maintenance === "after";
  // The triggers of a pending action refer to other instances that are missing too, so it has no evaluated settings.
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
      reasons: [{ kind: isPending ? "maintenance" : "create" }],
      edits: [],
      drift: [],
      requiresReplace: [],
    },
    before: nullValue(type.objectType),
    after: markedObject(type, config, findSensitivePaths(type, config)),
  };
}
