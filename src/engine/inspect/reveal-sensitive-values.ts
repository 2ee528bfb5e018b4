/** @module Implements `-show-sensitive` for values. The results are copies, which must only be displayed. */
import type { PropertyChange } from "../../revision/plan-decision.ts";
import { markPaths, unmarkDeep } from "../../values/marks.ts";
import type { Value } from "../../values/value.ts";
import type { Plan, PlannedChange } from "../plan.ts";

/** Removes the sensitive marks of a value. As in OpenTofu, ephemeral values stay hidden. */
export function revealValue(marked: Value): Value {
  const { value, paths } = unmarkDeep(marked);
  return markPaths(
    value,
    paths.filter(({ marks }) => marks.has("ephemeral")),
  );
}

export const revealOutputs = (outputs: ReadonlyMap<string, Value>): ReadonlyMap<string, Value> =>
  new Map(outputs.entries().map(([name, value]) => [name, revealValue(value)]));

/** Returns a plan in which no setting or output is marked as sensitive. */
export const revealSensitiveValues = (plan: Plan): Plan => ({
  ...plan,
  changes: plan.changes.map(revealChange),
  outputs: plan.outputs.map((output) => ({ ...revealSides(output), sensitive: false })),
});

function revealChange(change: PlannedChange): PlannedChange {
  const { before, after, decision } = change;
  const { edits, drift, existing } = decision;
  return {
    ...change,
    isRevealed: true,
    before: revealValue(before),
    after: revealValue(after),
    decision: {
      ...decision,
      edits: edits.map(revealSides),
      drift: drift.map(revealSides),
      ...(existing && { existing: revealValue(existing) }),
    },
  };
}

const revealSides = <T extends Pick<PropertyChange, "before" | "after">>(change: T): T => ({
  ...change,
  before: change.before && revealValue(change.before),
  after: change.after && revealValue(change.after),
});
