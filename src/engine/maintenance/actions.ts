/** @module Classifies the planned changes of the resources that a `maintenance` block compiles to (rule C16). */

import { maintenanceRecordType } from "../../compiler/index.ts";
import {
  type ActionChange,
  getActionPhase,
  runsBeforeAction,
} from "../../revision/handlers/maintenance-change.ts";

/** Checks whether a change runs a `before` action for a host that leaves its circuit or is destroyed. */
export const drainsRemovedHost = (change: Omit<ActionChange, "after">): boolean =>
  change.decision.action === "delete" && runsBeforeAction(change);

/** Checks whether creating an instance only writes the state, although its type is that of a handler. */
export const isCreatedWithoutRunning = (change: Omit<ActionChange, "decision">): boolean =>
  change.type === maintenanceRecordType || getActionPhase(change) === "before";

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
