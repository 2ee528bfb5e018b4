/** @module Describes how a planned removal makes its host less secure, from the kind's `removal.weakens` hook. */
import { withDefaults } from "../../resources/framework/hook-requests.ts";
import { isDeclaredAbsent } from "../../resources/framework/settings.ts";
import { kinds } from "../../resources/index.ts";
import { unmarkDeep } from "../../values/marks.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { type PlannedObjectChange, removesObject } from "./object-removal.ts";

/**
 * Returns one sentence for each protection that a change removes from its host. The result is empty for a replacement,
 * because the new object takes the place of the old one.
 */
export function describeWeakening(change: PlannedObjectChange): readonly string[] {
  const { type, decision } = change;
  if (decision.keeps !== undefined || decision.removesNothing || decision.action === "replace") return [];
  const kind = kinds.get(type);
  if (kind?.role !== "step" || kind.removal?.weakens === undefined || removesObject(change) !== "yes")
    return [];
  const prior = plainObject(unmarkDeep(change.before).value);
  return isDeclaredAbsent(prior) ? [] : kind.removal.weakens({ prior: withDefaults(kind, prior) });
}
