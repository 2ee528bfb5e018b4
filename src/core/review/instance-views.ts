/** @module Selects the stored or the planned object of a change, for the checks that compare objects. */
import { kinds } from "../../resources/index.ts";
import { memoize } from "../../values/memoize.ts";
import type { ManagedObject } from "../objects/object-claims.ts";
import type { Change } from "./change.ts";

const describeKind = memoize((kind: NonNullable<ReturnType<typeof kinds.get>>) => ({
  name: [...kinds].find(([, one]) => one === kind)![0],
  schema: kind.schema,
}));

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
