/** @module Reads the action of a resource change in an external engine's JSON plan. */

import type { Json } from "../../../values/json/json-tree.ts";
import { objectAt } from "../../../values/json/json-tree.ts";
import type { PlannedAction } from "./change-reasons.ts";
import { joinActions } from "./plan-metadata.ts";

export const readActions = (change: Json): string => joinActions(objectAt(change, "change"));

/**
 * Converts the engine's comma-separated actions to a Conn3x action. Returns undefined for actions without an
 * equivalent, such as `read`.
 */
export function toPlannedAction(actions: string): PlannedAction | undefined {
  switch (actions) {
    case "no-op":
      return "none";
    case "create":
    case "update":
    case "delete":
      return actions;
    case "forget":
      return "delete";
    case "delete,create":
    case "create,delete":
    case "forget,create":
    case "create,forget":
      return "replace";
    default:
      return undefined;
  }
}

/**
 * Checks whether a change removes an instance from the state without deleting its object, because of `destroy = false`.
 */
export const isForgotten = (change: Json): boolean => readActions(change).split(",").includes("forget");
