/** @module Converts the planned change of an instance to the transitions of the host model. */

import { getDeclaredRoute, getSshBlock } from "../../host/login/index.ts";
import { hasFileType } from "../../model/claim.ts";
import { startsWithPath } from "../../model/key.ts";
import type { Reach, Transition } from "../../model/transition.ts";
import { listObjects, unlimitedReach } from "../../model/transition.ts";
import { toObjectRequest, withDefaults } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { reachPaths } from "../../resources/framework/reach.ts";
import { kinds } from "../../resources/index.ts";
import { isUpToDate } from "../../revision/forecast.ts";
import { decideHandlerRun } from "../../revision/handlers/decide-handler-run.ts";
import { getScheduledAction } from "../../revision/plan-decision.ts";
import { hasUnknownCondition, wasSkipped } from "../../revision/skipped-instances.ts";
import type { DeclaredRoute } from "../../values/host-identifiers.ts";
import { getFields } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { isManagedPath } from "../../values/schema/attribute-flags.ts";
import type { Value } from "../../values/value.ts";
import { isNull, isUnknown } from "../../values/value.ts";
import type { ClaimsOptions } from "../claims/list-claims.ts";
import { listClaims } from "../claims/list-claims.ts";
import { createsObject } from "../claims/model-step.ts";
import type { PlannedObjectChange } from "../objects/object-removal.ts";
import { removesObject } from "../objects/object-removal.ts";
import type { Change } from "../review/change.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/** A change, with its position in the apply if that is known. */
export type PlacedChange = PlannedObjectChange &
  Partial<Pick<Change, "resource" | "subject" | "predecessors" | "circuitRank" | "realNames" | "addSecrets">>;

export interface InstanceTransition<C = Change> extends Transition {
  readonly change: C;
  /** It is undefined if the host is unknown, or if the resource belongs to another provider. */
  readonly host: DeclaredRoute | undefined;
}

/** Returns the route that an object states. See {@link InstanceTransition.host}. */
export const findDeclaredRoute = (type: string, object: Value): DeclaredRoute | undefined =>
  kinds.has(type) ? getDeclaredRoute(getSshBlock(object)) : undefined;

/** Returns the transition that creates or updates the planned object of a change. */
export function toApply<C extends PlacedChange>(change: C): InstanceTransition<C> {
  const { type, before, after, realNames, addSecrets, decision } = change;
  const { claims, reach } = getExtent(
    type,
    after,
    { realNames, addSecrets, isNew: createsObject(change) },
    before,
  );
  return {
    change,
    claims,
    host: findDeclaredRoute(type, after),
    order: getOrder(change),
    stored: decision.action === "none" ? claims : getExtent(type, before, { realNames }).claims,
    reach: decision.reach ?? reach,
    isCertain: !hasUnknownCondition(after),
    isChanging: appliesObject(change),
    isRemoval: false,
    runsFirst: false,
  };
}

/** Returns the transition that removes the stored object of a change. */
export function toRemoval<C extends PlacedChange>(change: C): InstanceTransition<C> {
  const { type, before, realNames, decision } = change;
  const { claims: stored, reach } = getExtent(type, before, { realNames });
  // A directory is deleted with its contents, unless the plan lists them as obstacles.
  const emptied = decision.removalObstacles ? [] : stored.filter((claim) => hasFileType(claim, "directory"));
  return {
    change,
    stored,
    claims: [],
    host: findDeclaredRoute(type, before),
    // A step that is disabled in place removes its object at its own position. Any other deletion comes first or last.
    order: getScheduledAction(decision) === "update" ? getOrder(change) : undefined,
    runsFirst: isDeletedFirst(change),
    reach: { ...reach, changes: [...(reach.changes ?? []), ...listObjects(emptied)] },
    isCertain: removesObject(change) === "yes",
    isChanging: true,
    isRemoval: true,
  };
}

/** Returns the position of a change in the apply, if it is known. */
export const getOrder = ({
  resource,
  predecessors = [],
  subject,
  circuitRank,
}: PlacedChange): Transition["order"] =>
  resource === undefined ? undefined : { resource, predecessors, host: subject?.host, circuitRank };

/** Returns the claims of an object that other steps can depend on, and its reach as far as the settings determine it. */
export function getExtent(
  type: string,
  object: Value,
  options: ClaimsOptions,
  prior?: Value,
): Pick<Transition, "claims" | "reach"> {
  const kind = kinds.get(type);
  if (kind?.role !== "step" || !isEnabledObject(object)) return { claims: [], reach: unlimitedReach };
  const claims = listClaims(kind, object, options);
  const hasUnknownPath = [...getFields(object)!].some(
    ([name, value]) => isUnknown(value) && (name === "id" || isManagedPath(kind.schema.attributes[name])),
  );
  if (hasUnknownPath || findDeclaredRoute(type, object) === undefined)
    return { claims, reach: unlimitedReach };
  if (kind.occupies.reach !== "paths")
    return { claims, reach: getDeclaredReach(kind, plainObject(object), prior, undefined) ?? unlimitedReach };
  // The other claims of such a kind only compare its steps with each other.
  const relevant = claims.filter(({ key, role }) => startsWithPath(key) || role === "needs");
  return { claims: relevant, reach: reachPaths(plainObject(object), relevant) };
}

/** Calls the `reach` hook of a kind, if it is a function. */
export function getDeclaredReach(
  kind: StepKind,
  object: PlainObject,
  prior: Value | undefined,
  facts: unknown,
): Reach | undefined {
  const { reach } = kind.occupies;
  if (typeof reach !== "function") return undefined;
  const stored = prior && isEnabledObject(prior) ? withDefaults(kind, plainObject(prior)) : undefined;
  return reach({ ...toObjectRequest(kind, object), prior: stored, facts });
}

/** Checks whether an object exists and its step is not skipped. */
export const isEnabledObject = (object: Value): boolean => !isNull(object) && !wasSkipped(getFields(object));

/** Checks whether an old object is deleted before the creates and updates of the run. */
function isDeletedFirst({ decision }: PlannedObjectChange): boolean {
  const { action, createFirst, removesFirst, reasons } = decision;
  if (action === "replace" || removesFirst) return createFirst !== true;
  return action === "delete" && !reasons.some(({ kind }) => kind === "deposed");
}

/** Checks whether a change removes an object, runs an action or has operations on the host as it is now. */
export function mayModifyHost(change: PlannedObjectChange): boolean {
  return deletesObject(change) || (appliesObject(change) && !isUpToDate(change.decision));
}

const isAction = ({ type }: PlannedObjectChange): boolean => kinds.get(type)?.role === "action";

/** Checks whether a change may delete its stored object from the host. */
export const deletesObject = (change: PlannedObjectChange): boolean =>
  removesObject(change) !== "no" &&
  !isAction(change) &&
  change.decision.keeps === undefined &&
  change.decision.revokes !== "grants" &&
  change.decision.removesNothing !== true;

const isCertainlyRecorded = ({ onboarding }: Change["decision"]): boolean =>
  onboarding?.outcome === "recorded" && onboarding.unless === undefined;

/** Checks whether a change creates or updates an object, or runs an action. */
export function appliesObject(change: PlannedObjectChange): boolean {
  const { decision, after } = change;
  if (decision.action === "none" || isNull(after) || isCertainlyRecorded(decision)) return false;
  if (!wasSkipped(getFields(after))) return renewsRevision(change);
  const { moment } = decideHandlerRun(change);
  return moment === "create" || moment === "update";
}

/** Checks whether the plan gives an instance a new revision. A resource of another provider always counts. */
export function renewsRevision({ after }: PlannedObjectChange): boolean {
  const revision = getFields(after)?.get("revision");
  return revision === undefined || isUnknown(revision);
}
