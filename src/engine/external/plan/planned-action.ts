/**
 * @module The action of a change in an engine's JSON plan.
 */

import type { Json } from "../../../values/json/json-tree.ts";
import { objectAt } from "../../../values/json/json-tree.ts";
import type { PlannedAction } from "./decision.ts";
import { actionsIn } from "./plan-facts.ts";

export const actionsOf = (change: Json): string => actionsIn(objectAt(change, "change"));

export function actionFrom(actions: string): PlannedAction | undefined {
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
      return "replace";
    default:
      return undefined;
  }
}

/** A `removed` block that keeps the object: nothing is done, and the instance is not in the state any more. */
export const isForgotten = (change: Json): boolean => actionsOf(change) === "forget";
