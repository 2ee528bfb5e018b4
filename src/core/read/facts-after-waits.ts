/** @module Leaves the changeable facts of a host unknown until a pending wait or reboot has finished (rule L2). */

import { awaitsHost, type Kind } from "../../resources/framework/kind.ts";
import { kinds } from "../../resources/index.ts";
import type { PlannedValuesAndAction } from "../../revision/decide-instance-action.ts";
import { isSkippedByCondition, wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import { attributeEntries, type BlockSchema } from "../../values/schema/schema.ts";
import { isUnknown, objectValue, unknownValue, type Value } from "../../values/value.ts";
import { listCompletedChanges } from "../plan/completed-changes.ts";
import type { CompletedChange } from "../plan/earlier-changes.ts";
import type { PlanRequest } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";

/** Checks whether a resource type, such as `conn3x_reboot`, waits while its host changes. */
export const isWaitType = (type: string): boolean => awaitsHost(kinds.get(type));

/** Checks whether the planned change of a wait may run it, instead of only updating the state. */
export function isPendingWait({ decision, after }: Pick<CompletedChange, "decision" | "after">): boolean {
  const fields = getFields(after);
  if (decision.action === "none" || fields === undefined) return false;
  return !wasSkipped(fields) && isUnknown(fields.get("revision")!);
}

/** Checks whether an instance has `after_waits` and follows a pending wait on its host. */
export function mustDeferFacts(context: ProviderContext, { config, followsWait }: PlanRequest): boolean {
  const fields = getFields(config);
  if (fields?.get("after_waits")?.data !== true) return false;
  if (fields.get("known_in_plan")?.data === true || isSkippedByCondition(fields) === true) return false;
  return (
    followsWait ??
    listCompletedChanges(context, config).some((change) => isWaitType(change.type) && isPendingWait(change))
  );
}

/** Plans to gather the changeable facts during the apply, which is an update if the instance is otherwise unchanged. */
export function deferFacts({ schema }: Kind, outcome: PlannedValuesAndAction): PlannedValuesAndAction {
  const { decision, planned } = outcome;
  return {
    ...outcome,
    planned: withUnknownFacts(schema, planned),
    decision: {
      ...decision,
      action: decision.action === "none" ? "update" : decision.action,
      reasons: [...decision.reasons, { kind: "invalidated", aspect: "facts" }],
    },
  };
}

/** Replaces the changeable attributes with unknown values. They have the schema's types, because a dynamic type can change too. */
export function withUnknownFacts(schema: BlockSchema, object: Value): Value {
  const fields = new Map(getFields(object));
  for (const [name, { changeable, type }] of attributeEntries(schema))
    if (changeable) fields.set(name, unknownValue(type));
  return objectValue(fields);
}
