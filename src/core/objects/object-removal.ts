/**
 * @module Determines whether a planned change removes a managed object, and whether that object is deleted or left on
 * the host.
 */

import { ownObject, selectParts } from "../../model/created-keys.ts";
import { includesKey } from "../../model/key.ts";
import { toObjectRequest, withDefaults } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { isDeclaredAbsent } from "../../resources/framework/settings.ts";
import { kinds } from "../../resources/index.ts";
import type { Decision, KeepOnHostReason } from "../../revision/plan-decision.ts";
import { isKeptByLiveCondition, isSkippedByCondition, wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { isNull, type Value } from "../../values/value.ts";
import type { Change } from "../review/change.ts";
import { createdObject, decodePrivate, type PrivateData } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/** The part of a change that also exists in a displayed plan, where its values may have sensitivity marks. */
export type PlannedObjectChange = Pick<Change, "type" | "decision" | "before" | "after">;

/**
 * Returns whether the change removes the stored object: by a delete, by a replacement, or because `when` turns false.
 * `on_remove` may still keep the object on the host.
 *
 * @returns `possibly` if `when` is only known after apply
 */
export function removesObject(change: PlannedObjectChange): "yes" | "possibly" | "no" {
  const { action } = change.decision;
  if (action === "none") return "no";
  const { before, after } = change;
  if (isNull(before) || wasSkipped(getFields(before))) return "no";
  if (action === "delete" || action === "replace") return "yes";
  const planned = getFields(after);
  if (planned?.has("skipped") !== true) return "no";
  const skipped = isSkippedByCondition(planned);
  if (skipped === undefined) return "possibly";
  return skipped ? "yes" : "no";
}

/**
 * Adjusts a planned removal so that the object is left on the host. The side effects of deleting it are dropped from
 * the plan.
 */
export function keepObject(
  { decision, after }: Pick<PlannedObjectChange, "decision" | "after">,
  keeps: KeepOnHostReason,
): Decision {
  const { besides: _, ...withoutSideEffects } = decision;
  // The side effects of a replacement, or of an update with an unknown `when`, may come from the new object, so they
  // must be kept.
  const onlyRemoves = decision.action === "delete" || wasSkipped(getFields(after));
  return { ...(onlyRemoves ? withoutSideEffects : decision), keeps };
}

/**
 * Returns the reason for leaving an object on the host when its resource is destroyed, or undefined if it should be
 * deleted. By default, objects that Conn3x did not create are left in place, unless they grant access.
 *
 * @param next the configuration or the planned object, if the removal may be caused by a false `when`
 */
export function getKeepReason(
  kind: StepKind,
  prior: PlainObject,
  data: PrivateData,
  next?: Value,
): KeepOnHostReason | undefined {
  const { created, abandoned, isMissing, kept = [] } = data;
  // Resource types without `on_remove`, such as `command`, have nothing to delete on the host.
  if (prior.on_remove === undefined || isMissing) return "no_object";
  if (prior.on_remove === "keep") return "on_remove";
  if (abandoned !== undefined) return abandoned;
  if (includesKey(kept, ownObject)) return "shared";
  if (next !== undefined && isKeptByLiveCondition(getFields(next))) return "default";
  if (prior.on_remove === "delete" || revokesAccess(kind, prior, data)) return undefined;
  if (isKeptByDefault(kind, prior)) return "default";
  if (includesKey(created, ownObject)) return undefined;
  const claims =
    created.length === 0
      ? []
      : kind.occupies.claims?.({ ...toObjectRequest(kind, prior), realNames: undefined });
  return selectParts(claims ?? [], created).length > 0 ? undefined : "there_before";
}

/** Checks whether an object stays on its host because of its kind's default, as an account does even if its access is revoked. */
export const isKeptByDefault = ({ schema }: StepKind, prior: PlainObject): boolean =>
  prior.on_remove === null && schema.attributes.on_remove?.default === "keep";

/** Checks whether a removal that `on_remove` does not prevent ends the access that the step has declared. */
export const revokesAccess = (
  kind: StepKind,
  prior: PlainObject,
  { created, keepsAccess }: PrivateData,
): boolean =>
  !keepsAccess &&
  !isDeclaredAbsent(prior) &&
  kind.removal?.revokes?.({ prior: withDefaults(kind, prior), ownership: { created, kept: [] } }) === true;

/** Returns the `Decision.revokes` of a removal that is not kept. */
export function classifyRevocation(
  kind: StepKind,
  prior: PlainObject,
  data: PrivateData,
): Decision["revokes"] {
  if (!revokesAccess(kind, prior, data)) return undefined;
  if (isKeptByDefault(kind, prior)) return "account";
  if (createdObject(data) || prior.on_remove === "delete") return "created";
  return "adopted";
}

/** Checks whether removing a stored step leaves its object on the host. See {@link getKeepReason}. */
export function isKeptOnRemoval(type: string, stored: Value, privateData: Uint8Array): boolean {
  const kind = kinds.get(type);
  if (kind?.role !== "step") return false;
  const prior = plainObject(stored);
  return (
    isKeptByDefault(kind, prior) ||
    getKeepReason(kind, prior, decodePrivate(kind.schema, privateData)) !== undefined
  );
}
