/** @module Classifies the planned changes of the resources that a `maintenance` block compiles to (rule C16). */

import { maintenanceRecordType } from "../../compiler/index.ts";
import { getMaintenancePhase, type MaintenancePhase } from "../../revision/maintenance-action.ts";
import type { Decision } from "../../revision/plan-decision.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import type { Value } from "../../values/value.ts";

/** The parts of a planned change that determine its role in a `maintenance` block. */
export interface ActionChange {
  readonly type: string;
  readonly decision: Decision;
  /** The stored object, or null for a create. */
  readonly before: Value;
  /** The planned object, or null for a delete. */
  readonly after: Value;
}

/** Returns the phase of a maintenance action, or undefined for any other change. */
export const getPhase = ({
  type,
  before,
  after,
}: Omit<ActionChange, "decision">): MaintenancePhase | undefined =>
  type.endsWith("_action") ? (getMaintenancePhase(after) ?? getMaintenancePhase(before)) : undefined;

/** Checks whether a change runs a `before` action, which happens when it deletes or replaces the stored instance. */
export function runsBeforeAction({ type, decision, before }: Omit<ActionChange, "after">): boolean {
  const { action, keeps, isIdle } = decision;
  if ((action !== "delete" && action !== "replace") || keeps !== undefined || isIdle) return false;
  return (
    type.endsWith("_action") && getMaintenancePhase(before) === "before" && !wasSkipped(getFields(before))
  );
}

/** Checks whether a change runs a `before` action for a host that leaves its circuit or is destroyed. */
export const drainsRemovedHost = (change: Omit<ActionChange, "after">): boolean =>
  change.decision.action === "delete" && runsBeforeAction(change);

/** Checks whether creating an instance only writes the state, although its type is that of a handler. */
export const isCreatedWithoutRunning = (change: Omit<ActionChange, "decision">): boolean =>
  change.type === maintenanceRecordType || getPhase(change) === "before";

/**
 * Returns the `runs` field of a progress event for a `before` action or the record of a `maintenance` block. Returns
 * undefined if the default for handlers applies.
 */
export function getMaintenanceRunsField(
  change: ActionChange,
  event: "create" | "update" | "delete",
): boolean | undefined {
  if (event === "delete") return runsBeforeAction(change) || undefined;
  return event === "create" && isCreatedWithoutRunning(change) ? false : undefined;
}
