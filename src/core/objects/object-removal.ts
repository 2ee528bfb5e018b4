/**
 * @module Determines whether a planned change removes a managed object, and collects the evidence for
 * `decideRemoval`.
 */

import { ownObject, selectParts } from "../../model/created-keys.ts";
import { includesKey } from "../../model/key.ts";
import { toObjectRequest, withDefaults } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { isDeclaredAbsent } from "../../resources/framework/settings.ts";
import { kinds } from "../../resources/index.ts";
import {
  decideRemoval,
  leavesObject,
  type RemovalCause,
  type RemovalDecision,
  type RemovalEvidence,
} from "../../revision/decide-removal.ts";
import type { Decision, KeepOnHostReason } from "../../revision/plan-decision.ts";
import { isKeptByLiveCondition, isSkippedByCondition, wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { isNull, objectValue, type Value } from "../../values/value.ts";
import type { Change } from "../review/change.ts";
import { listGrantFiles, mayHaveGrant } from "../revocation/grant-files.ts";
import { decodePrivate, isAbandoned, type PrivateData } from "../stored/private-data.ts";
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

/** Checks whether a change deletes an object from its host. Handlers and commands have no `on_remove`, and no object. */
export const deletesFromHost = (change: PlannedObjectChange): boolean =>
  change.decision.keeps === undefined &&
  removesObject(change) === "yes" &&
  getFields(change.before)?.has("on_remove") === true;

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
 * Returns the evidence about a removal that the stored instance provides. The other claimants of a whole plan and the facts
 * are added by the callers that have them.
 *
 * @param next the configuration or the planned object, if the removal may be caused by a false `when`
 */
export function getRemovalEvidence(
  kind: StepKind,
  prior: PlainObject,
  data: PrivateData,
  next?: Value,
): RemovalEvidence {
  const { on_remove: onRemove } = prior;
  // Resource types without `on_remove`, such as `command`, have nothing to delete on the host.
  const hasObject = onRemove !== undefined && data.hiddenDrift !== "missing";
  return {
    cause: getCause(data, next),
    hasObject,
    onRemove: onRemove === "delete" || onRemove === "keep" ? onRemove : undefined,
    keepsByDefault: kind.schema.attributes.on_remove?.default === "keep",
    created: hasObject ? classifyCreatedKeys(kind, prior, data) : "nothing",
    declaresAccess: hasObject && declaresAccess(kind, prior, data),
    declaresGrants: hasObject && declaresGrants(kind, prior, data),
    claimant: includesKey(data.kept ?? [], ownObject) ? "shared" : undefined,
  };
}

function getCause(data: PrivateData, next: Value | undefined): RemovalCause {
  const isLive = next !== undefined && isKeptByLiveCondition(getFields(next));
  if (isLive && !isAbandoned(data)) return "live_condition";
  return data.removalCause ?? "undeclared";
}

function classifyCreatedKeys(
  kind: StepKind,
  prior: PlainObject,
  { created }: PrivateData,
): RemovalEvidence["created"] {
  if (created.length === 0) return "nothing";
  if (includesKey(created, ownObject)) return "object";
  const claims = kind.occupies.claims?.({ ...toObjectRequest(kind, prior), realNames: undefined });
  return selectParts(claims ?? [], created).length > 0 ? "parts" : "nothing";
}

const declaresAccess = (kind: StepKind, prior: PlainObject, { created }: PrivateData): boolean =>
  !isDeclaredAbsent(prior) &&
  kind.removal?.revokes?.({ prior: withDefaults(kind, prior), ownership: { created, kept: [] } }) === true;

/** Checks whether a step has declared grants in a file, unless its kind revokes access itself. */
export function declaresGrants(kind: StepKind, prior: PlainObject, { applied }: PrivateData): boolean {
  if (kind.removal?.revokes !== undefined) return false;
  const declared = applied.size === 0 ? prior : { ...prior, ...plainObject(objectValue(applied)) };
  return listGrantFiles(kind, declared).some(mayHaveGrant);
}

/** Decides on a removal without reading the host. See {@link getRemovalEvidence}. */
export const decideStoredRemoval = (
  kind: StepKind,
  prior: PlainObject,
  data: PrivateData,
  next?: Value,
): RemovalDecision => decideRemoval(getRemovalEvidence(kind, prior, data, next));

/** Checks whether removing a stored step leaves its object on the host. */
export function isKeptOnRemoval(type: string, stored: Value, privateData: Uint8Array): boolean {
  const kind = kinds.get(type);
  if (kind?.role !== "step") return false;
  return leavesObject(
    decideStoredRemoval(kind, plainObject(stored), decodePrivate(kind.schema, privateData)),
  );
}
