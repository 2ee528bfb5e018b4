/** @module Determines whether a planned change belongs to a maintenance action, and whether it runs one (rule C16). */

import { getFields } from "../../values/nested-values.ts";
import type { Value } from "../../values/value.ts";
import { isIdle } from "../forecast.ts";
import type { Decision } from "../plan-decision.ts";
import { wasSkipped } from "../skipped-instances.ts";
import { getMaintenancePhase, type MaintenancePhase } from "./maintenance-action.ts";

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
export const getActionPhase = ({
  type,
  before,
  after,
}: Omit<ActionChange, "decision">): MaintenancePhase | undefined =>
  type.endsWith("_action") ? (getMaintenancePhase(after) ?? getMaintenancePhase(before)) : undefined;

/** Checks whether a change runs a `before` action, which normally happens when it deletes or replaces the stored instance. */
export function runsBeforeAction(change: Omit<ActionChange, "after">): boolean {
  const { action, keeps, runsAhead } = change.decision;
  if (runsAhead) return true;
  if ((action !== "delete" && action !== "replace") || keeps !== undefined || isIdle(change.decision))
    return false;
  const { type, before } = change;
  return (
    type.endsWith("_action") && getMaintenancePhase(before) === "before" && !wasSkipped(getFields(before))
  );
}

/** Checks whether a change runs a `before` action for a host that leaves its circuit or is destroyed. */
export const drainsRemovedHost = (change: Omit<ActionChange, "after">): boolean =>
  change.decision.action === "delete" && runsBeforeAction(change);
