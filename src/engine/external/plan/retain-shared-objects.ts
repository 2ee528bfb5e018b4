/**
 * @module Prevents a file, package or other object from being deleted while another resource still manages it. OpenTofu
 * and Terraform cannot detect that two resources manage the same object, so they could delete it right after creating
 * it.
 */
import {
  findRetentions,
  keepObject,
  type ManagedObject,
  providerSchema,
  removesObject,
} from "../../../core/index.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { isNull } from "../../../values/value.ts";
import { type RetainedObject, retainedObjectWarnings } from "../../plan/objects/retained-object-warnings.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import type { ProviderSideChannel } from "../provider/provider-side-channel.ts";

/**
 * Finds planned deletions of host objects that another resource instance still manages. Marks them as kept in the plan,
 * and instructs the provider to leave those objects on the host.
 */
export function keepSharedObjects(plan: Plan, log: ProviderSideChannel): Plan {
  const conn3xChanges = plan.changes.filter(({ type }) => providerSchema.resources.has(type));
  const removals = conn3xChanges.filter((change) => removesObject(change) !== "no");
  if (removals.length === 0) return plan;
  const found = findRetentions(
    removals.map((change) => toManagedObject(change, "before", log)),
    conn3xChanges
      .filter(({ after }) => !isNull(after))
      .map((change) => toManagedObject(change, "after", log)),
  );
  const retentions = new Map(removals.map((change, i) => [change, found[i]]));
  const staying: RetainedObject[] = [];
  const changes = plan.changes.map((change): PlannedChange => {
    const retention = retentions.get(change);
    if (retention === undefined) return change;
    const { type, address, before, decision } = change;
    staying.push({ ...retention, address, action: decision.action });
    log.keep(type, unmarkDeep(before).value, retention.keeps);
    return { ...change, decision: keepObject(change, retention.keeps) };
  });
  return { ...plan, changes, diagnostics: [...plan.diagnostics, ...retainedObjectWarnings(staying)] };
}

function toManagedObject(
  change: PlannedChange,
  side: "before" | "after",
  log: ProviderSideChannel,
): ManagedObject {
  const { type, address, host } = change;
  const planned = unmarkDeep(change[side]).value;
  const realNames =
    side === "before" ? log.realNames(type, planned) : log.desiredObject(type, planned)?.realNames;
  const schema = providerSchema.resources.get(type)!;
  return {
    type: { name: type, schema },
    planned,
    address,
    host,
    isUnchanged: change.decision.action === "none",
    ...(realNames && { realNames }),
  };
}
