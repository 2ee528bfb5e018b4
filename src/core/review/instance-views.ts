/** @module Selects the stored or the planned object of a change, for the checks that compare objects. */
import { kinds } from "../../resources/index.ts";
import { memoize } from "../../values/memoize.ts";
import type { ManagedObject } from "../objects/object-claims.ts";
import type { PlannedInstance } from "../objects/planned-instance.ts";
import type { Change } from "./change.ts";

const describeKind = memoize((kind: NonNullable<ReturnType<typeof kinds.get>>) => ({
  name: [...kinds].find(([, one]) => one === kind)![0],
  schema: kind.schema,
}));

/** Converts changes that have a planned object. */
export function toPlannedInstances(changes: readonly Change[]): readonly PlannedInstance[] {
  const resources = new Map<string, PlannedInstance["loaded"]>();
  return changes.map((change) => {
    const { resource: address, range, predecessors = [], realNames, wanted } = change;
    if (range !== undefined && !resources.has(address))
      resources.set(address, { resource: { address, range }, allPredecessors: predecessors });
    return {
      type: describeKind(kinds.get(change.type)!),
      planned: change.after,
      marks: change.marks,
      subject: change.subject,
      loaded: resources.get(address),
      existing: { object: change.before },
      decision: change.decision,
      currentFiles: change.currentFiles,
      addSecrets: change.addSecrets,
      deliveredFiles: change.deliveredFiles,
      ...(realNames && { realNames }),
      ...(wanted && { wanted }),
    };
  });
}

export function toManagedObject(change: Change, side: "before" | "after"): ManagedObject {
  const realNames = side === "before" ? change.priorRealNames : change.realNames;
  return {
    type: describeKind(kinds.get(change.type)!),
    planned: change[side],
    address: change.subject.address,
    host: change.subject.host,
    isUnchanged: change.decision.action === "none",
    ...(realNames && { realNames }),
  };
}
