/**
 * @module Determines whether a planned change ends an instance's management of its stored object.
 */
import type { Decision, KeepReason } from "../../revision/decision.ts";
import { getFields } from "../../revision/proposed-object.ts";
import { isSkippedByCondition, wasSkipped } from "../../revision/skip.ts";
import type { PlainObject } from "../../values/plain.ts";
import { isNull, type Value } from "../../values/value.ts";
import type { AnyStepKind } from "../read/step-facts.ts";
import type { PrivateData } from "../stored/private-data.ts";

/** The planned change of one instance, as all engines and the provider know it. */
export interface ObjectChange {
  /** The resource type, such as `conn3x_file`. */
  readonly type: string;
  readonly decision: Decision;
  /** The stored object; null for a create. */
  readonly before: Value;
  /** The planned object; null for a delete. */
  readonly after: Value;
}

/**
 * Returns whether the change removes the stored object: by a delete, by a replacement, or because `when` turns false.
 * `on_remove` may still keep the object on the host.
 *
 * @returns `possibly` if `when` is only known after apply
 */
export function removesObject({ decision, before, after }: ObjectChange): "yes" | "possibly" | "no" {
  const { action } = decision;
  if (action === "none" || isNull(before) || wasSkipped(getFields(before))) return "no";
  if (action === "delete" || action === "replace") return "yes";
  const planned = getFields(after);
  if (planned?.has("skipped") !== true) return "no";
  const skipped = isSkippedByCondition(planned);
  return skipped === undefined ? "possibly" : skipped ? "yes" : "no";
}

/** Returns the decision for a removal that leaves its object on the host, without the side effects of deleting it. */
export function keepObject(
  { decision, after }: Pick<ObjectChange, "decision" | "after">,
  keeps: KeepReason,
): Decision {
  const { besides: _, ...withoutSideEffects } = decision;
  // A replacement, or an update whose `when` is unknown, also lists the side effects of the planned object.
  const onlyRemoves = decision.action === "delete" || wasSkipped(getFields(after));
  return { ...(onlyRemoves ? withoutSideEffects : decision), keeps };
}

/**
 * Returns why an object stays on its host when its instance is removed, or undefined if it is deleted. By default, an object that
 * existed before Conn3x is kept.
 */
export function getKeepReason(
  kind: AnyStepKind,
  prior: PlainObject,
  { existedBefore, added = [] }: PrivateData,
): KeepReason | undefined {
  // Kinds without `on_remove`, such as commands and facts, have no object to delete.
  if (prior.on_remove === undefined) return "no_object";
  if (prior.on_remove === "keep") return "on_remove";
  if (prior.on_remove === "delete") return undefined;
  if (kind.keepsByDefault === true) return "default";
  return existedBefore === false || added.length > 0 ? undefined : "there_before";
}
