/**
 * @module Builds the warning text for planned changes that delete data, such as dropping a database. The text comes
 * from the resource type's `dataLoss` declaration.
 */

import { withDefaults } from "../../resources/framework/hook-requests.ts";
import { isPresenceUnknown } from "../../resources/framework/settings.ts";
import { kinds } from "../../resources/index.ts";
import { unmarkDeep } from "../../values/marks.ts";
import { isNull, type Value } from "../../values/value.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { type PlannedObjectChange, removesObject } from "./object-removal.ts";

/** Returns the `dataLoss` declaration of a resource type, if it has one. */
export function getDataLossDeclaration(type: string) {
  const kind = kinds.get(type);
  return kind?.role === "step" ? kind.removal?.dataLoss : undefined;
}

/**
 * Checks whether destroying a resource deletes data, such as the contents of a database. Only the state is used,
 * because the provider is not called to plan the destroy of a tainted or `-replace` instance.
 */
export function removalDeletesData(type: string, stored: Value): boolean {
  const declaration = getDataLossDeclaration(type);
  if (declaration === undefined) return false;
  const prior = plainObject(unmarkDeep(stored).value);
  return (
    prior.on_remove === "delete" &&
    (declaration.onDelete?.({ prior: withDefaults(kinds.get(type)!, prior) }) ?? true)
  );
}

/** Returns a clause such as "all data in the database is deleted", or undefined if the change deletes no data. */
export function describeDataLoss(change: PlannedObjectChange): string | undefined {
  const { type, decision, before, after } = change;
  const declaration = getDataLossDeclaration(type);
  if (declaration === undefined || decision.keepsData) return undefined;
  const loss = `all data in ${declaration.location} is deleted`;
  const removes = decision.keeps === undefined ? removesObject(change) : "no";
  const isRemoved = removes !== "no" && removalDeletesData(type, before);
  if (isRemoved && removes === "yes") return loss;
  if (decision.deletesData) {
    return !isNull(after) && isPresenceUnknown(plainObject(unmarkDeep(after).value))
      ? `${loss} if state turns out to be "absent"`
      : loss;
  }
  return isRemoved ? `${loss} if when turns out to be false` : undefined;
}

/** Checks whether a change deletes data, either in an update or by removing an object that holds data. */
export const changeDeletesData = (change: PlannedObjectChange): boolean =>
  change.decision.deletesData === true ||
  (removesObject(change) !== "no" && removalDeletesData(change.type, change.before));
