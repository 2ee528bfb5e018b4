/** @module Separates the changes that depend on the results of the apply from those that are certain. */

import type { PlannedChange } from "../../engine/index.ts";
import { changesHost } from "../../engine/json/index.ts";
import { hasOtherNotifiers } from "../../revision/handlers/compare-triggers.ts";
import { getActionPhase } from "../../revision/handlers/maintenance-change.ts";
import type { Reason } from "../../revision/plan-decision.ts";
import { getPath, isWhollyKnown } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { type Plain, toPlain } from "../../values/plain-data.ts";
import type { Value } from "../../values/value.ts";

/**
 * Returns the changes that only take place if an unknown value turns out to differ from the stored one, together with the
 * handlers and commands that only they trigger.
 *
 * @param changes the changes of a plan, in dependency order
 */
export function findUncertainChanges(changes: readonly PlannedChange[]): ReadonlySet<PlannedChange> {
  const uncertain = new Map<string, PlannedChange>();
  const certain = new Set<string>();
  const isUncertainReason = ({ kind, dependencies = [] }: Reason): boolean => {
    if (kind !== "triggers") return kind === "unknown_input";
    return dependencies.some((one) => uncertain.has(one)) && !dependencies.some((one) => certain.has(one));
  };
  for (const change of changes.filter(changesHost)) {
    const isUncertain = mayBeUnneeded(change) && change.decision.reasons.every(isUncertainReason);
    if (isUncertain) uncertain.set(change.address, change);
    else certain.add(change.address);
  }
  return new Set(uncertain.values());
}

/** A maintenance begins before the values are known, so its actions run in any case. */
function mayBeUnneeded(change: PlannedChange): boolean {
  const { action, reasons, edits, drift } = change.decision;
  if (action !== "update" && action !== "replace") return false;
  if (reasons.length === 0 || drift.length > 0 || getActionPhase(change) !== undefined) return false;
  // The reasons of a handler name neither a removed step nor an unchanged one that has gained a `notify`.
  if (change.role === "handler" && hasOtherNotifiers(getTriggers(change.before), getTriggers(change.after)))
    return false;
  return edits.every(({ after }) => after !== undefined && !isWhollyKnown(after));
}

function getTriggers(handler: Value): Plain {
  const triggers = getPath(handler, at("triggers"));
  return triggers === undefined ? null : toPlain(triggers);
}

/** Formats the count of the hosts that have only uncertain changes, as a clause that follows `2 of 5 hosts will change`. */
export const formatUncertainHosts = (count: number): string => (count === 0 ? "" : `, ${count} may change`);
