/**
 * @module Prevents a file, package or other object from being deleted while another resource still manages it. OpenTofu
 * and Terraform cannot detect that two resources manage the same object, so they could delete it right after creating
 * it.
 */
import {
  findKeptParts,
  findRetentions,
  keepObject,
  type ManagedObject,
  providerSchema,
  removesObject,
  withKeptParts,
} from "../../../core/index.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { isNull } from "../../../values/value.ts";
import {
  previousObjectWarning,
  type RetainedObject,
  retainedObjectWarnings,
} from "../../plan/objects/retained-object-warnings.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import type { ProviderSideChannel } from "../provider/provider-side-channel.ts";

/**
 * Finds planned deletions of host objects that another resource instance still manages. Marks them as kept in the plan,
 * and instructs the provider to leave those objects on the host.
 *
 * @param excluded the changes of the whole configuration that options such as `-step` exclude from the run. Their
 *   configured objects count as declared, or their stored objects in a destroy run.
 */
export function keepSharedObjects(
  plan: Plan,
  log: ProviderSideChannel,
  excluded: Plan["changes"] = [],
): Plan {
  const side = plan.mode === "destroy" ? "before" : "after";
  const unselected = listConn3xChanges({ ...plan, changes: excluded })
    .filter((change) => !isNull(change[side]))
    .map((change) => toManagedObject(change, side, log));
  return keepSharedParts(keepRemovedObjects(plan, log, unselected), log, unselected);
}

const listConn3xChanges = (plan: Plan): readonly PlannedChange[] =>
  plan.changes.filter(({ type }) => providerSchema.resources.has(type));

const listDeclared = (plan: Plan, log: ProviderSideChannel): readonly ManagedObject[] =>
  listConn3xChanges(plan)
    .filter(({ after }) => !isNull(after))
    .map((change) => toManagedObject(change, "after", log));

/** Instructs the provider to keep the parts of changed objects that other instances still declare. */
function keepSharedParts(plan: Plan, log: ProviderSideChannel, unselected: readonly ManagedObject[]): Plan {
  const kept = findKeptParts(
    listConn3xChanges(plan).filter(({ decision }) => decision.action !== "none"),
    (change) => ({
      ...change,
      before: unmarkDeep(change.before).value,
      after: unmarkDeep(change.after).value,
      getStored: () => toManagedObject(change, "before", log),
    }),
    () => listDeclared(plan, log),
    unselected,
  );
  if (kept.size === 0) return plan;
  for (const [{ type, before }, { shared }] of kept) log.keepParts(type, unmarkDeep(before).value, shared);
  return {
    ...plan,
    changes: plan.changes.map((change) => ({
      ...change,
      decision: withKeptParts(change.decision, kept.get(change)),
    })),
    diagnostics: [
      ...plan.diagnostics,
      ...[...kept].flatMap(([{ address }, parts]) => previousObjectWarning(address, parts)),
    ],
  };
}

function keepRemovedObjects(
  plan: Plan,
  log: ProviderSideChannel,
  unselected: readonly ManagedObject[],
): Plan {
  const removals = listConn3xChanges(plan).filter((change) => removesObject(change) !== "no");
  if (removals.length === 0) return plan;
  const found = findRetentions(
    removals.map((change) => toManagedObject(change, "before", log)),
    listDeclared(plan, log),
    unselected,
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
