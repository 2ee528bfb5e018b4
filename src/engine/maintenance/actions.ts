/** @module Classifies the planned changes of the resources that a `maintenance` block compiles to (rule C16). */

import { type ActionChange, runsBeforeAction } from "../../revision/handlers/maintenance-change.ts";

/** Checks whether a change runs a `before` action for a host that leaves its circuit or is destroyed. */
export const drainsRemovedHost = (change: Omit<ActionChange, "after">): boolean =>
  change.decision.action === "delete" && runsBeforeAction(change);
