/**
 * @module Chooses whether to create, update or replace an instance, based on the provider's plan and on overrides such
 * as `-replace` or a tainted object.
 */
import type { PlanResponse } from "../../core/index.ts";
import type { Decision, Reason } from "../../revision/plan-decision.ts";
import { at } from "../../values/path.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import type { RefreshedInstance } from "./stored/refresh.ts";

/**
 * Returns the reason for a forced replacement, if any. As in OpenTofu, `replace_triggered_by` takes precedence, then a
 * tainted object, then `-replace`.
 */
export function forcedReplacement(
  { stored }: RefreshedInstance,
  replacing: Reason | undefined,
): Reason | undefined {
  const isTriggered = replacing !== undefined && replacing.kind !== "requested";
  return stored.tainted && !isTriggered ? { kind: "last_apply_failed" } : replacing;
}

/**
 * Chooses the action from the provider's plan, and adds reasons that the provider cannot see, such as `-replace` or an
 * object that was deleted outside Conn3x.
 */
export function chooseAction(
  { planned, requiresReplace, decision: { reasons } }: PlanResponse,
  existing: RefreshedInstance | undefined,
  refreshed: RefreshedInstance | undefined,
  forced: Reason | undefined,
): Pick<Decision, "action" | "reasons"> {
  if (existing === undefined) {
    return { action: "create", reasons: refreshed === undefined ? reasons : [absenceReason(refreshed)] };
  }
  if (forced !== undefined) return { action: "replace", reasons: [forced] };
  if (requiresReplace.length > 0) return { action: "replace", reasons };
  if (valuesEqual(planned, existing.object)) return { action: "none", reasons: [] };
  return { action: "update", reasons };
}

/** Returns the reason why a stored object was not found: either it was deleted or the host's address changed. */
const absenceReason = ({ movedFrom, rebuilt }: RefreshedInstance): Reason =>
  movedFrom === undefined ? goneReason(rebuilt) : { kind: "config", paths: [at("ssh", "address")] };

/**
 * Returns the reason for an object that has disappeared from its host. `rebuilt` is true if the host is now a different
 * machine.
 */
export const goneReason = (rebuilt: true | undefined): Reason =>
  rebuilt ? { kind: "gone", rebuilt } : { kind: "gone" };
