/**
 * @module Finds the handlers that an external engine replaces although none of their steps has changed a host (rule C15).
 *
 * The engine deletes such a handler before the steps and creates it after them, so one provider sees both its stored and
 * its final triggers. The records last only for that apply. A handler runs if they are missing, as after a failure.
 */

import { getRoute, getSshBlock } from "../../host/login/index.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { haveSameRevisions } from "../../revision/handlers/compare-triggers.ts";
import type { Decision } from "../../revision/plan-decision.ts";
import { memoize } from "../../values/memoize.ts";
import { isNull, type Value } from "../../values/value.ts";
import type { DecodedStep } from "../apply/decoded-step.ts";
import type { EngineWalk } from "../host-lifecycle/engine-walk.ts";
import { identifyAction } from "../objects/work-identity.ts";
import { getOwnerRevision } from "../ownership/host-owners.ts";
import type { ApplyRequest, ApplyResponse, PlanRequest } from "../provider.ts";
import { findRoute, type ProviderContext } from "../provider-context.ts";
import { isKnownRecord } from "../read/unsaved-changes.ts";
import { decodePlanned } from "../stored/planned-private-data.ts";
import { decodePrivate, type PrivateData } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/** A new step that has not changed its host. */
interface UnchangedStep {
  readonly object: string;
  /** The revision of the instance while it was skipped. */
  readonly previous: unknown;
  /** The change records of earlier runs that have applied the same settings (rule C19). */
  readonly changeRecords: readonly string[];
}

/** A step that the apply has deleted. A new step for the same object is its new name. */
interface DeletedStep {
  readonly revision: unknown;
  readonly data: PrivateData;
  /** Whether the object is still as it was when the step got its revision. */
  readonly isIntact: boolean;
}

const getRecords = memoize((_: EngineWalk) => ({
  /** The stored handlers that the apply has deleted only because of their triggers, by action. */
  handlers: new Map<string | undefined, Value[]>(),
  /** The new steps that have not changed their hosts, by revision. */
  unchanged: new Map<unknown, UnchangedStep>(),
  /** The deleted steps, by object. */
  deleted: new Map<string, DeletedStep>(),
}));

const formatObject = (route: unknown, type: string, object: Value): string =>
  JSON.stringify([route, type, plainObject(object).id]);

/**
 * Checks whether the plan replaces a handler only because of its triggers. The result reaches the deletion in the planned
 * private data. A tainted handler has no prior object, and the embedded engine compares the triggers itself.
 */
export function isReplacedForTriggers(
  { engine }: ProviderContext,
  { mayBeForced, priorPrivate }: PlanRequest,
  decision: Decision,
): boolean {
  if (engine === "embedded" || mayBeForced) return false;
  // A replacement is planned a second time as a create, with the private data of the first plan.
  if (decision.action === "create") return decodePlanned(priorPrivate).isTriggered === true;
  return hasOnlyTriggerReasons(decision);
}

const hasOnlyTriggerReasons = ({ action, reasons }: Decision): boolean =>
  action === "replace" && reasons.every(({ kind }) => kind === "triggers");

/** Records the deletion of a handler. With `-engine`, the decision shows whether the engine has forced the replacement. */
export function recordDeletedHandler({ walk }: ProviderContext, kind: Kind, request: ApplyRequest): void {
  const { prior, plannedPrivate, decision } = request;
  if (!decodePlanned(plannedPrivate).isTriggered) return;
  if (decision !== undefined && !hasOnlyTriggerReasons(decision)) return;
  const action = identifyAction(kind, prior);
  if (action !== undefined) getRecords(walk).handlers.getOrInsert(action, []).push(prior);
}

/** Records that the first revision of a step stands for no change, unless one of the change records does. */
export function recordUnchangedStep(step: DecodedStep, state: Value, changeRecords: readonly string[]): void {
  const { context, session, request } = step;
  if (context.engine === "embedded") return;
  getRecords(context.walk).unchanged.set(getOwnerRevision(state), {
    object: formatObject(getRoute(session), request.type, state),
    previous: isNull(request.prior) ? undefined : getOwnerRevision(request.prior),
    changeRecords,
  });
}

/** Deletes the instance of a step with `remove`, and records whether that has left its object intact. */
export async function recordDeletedStep(
  context: ProviderContext,
  kind: Kind,
  { type, prior, login, plannedPrivate }: ApplyRequest,
  remove: () => Promise<ApplyResponse>,
): Promise<ApplyResponse> {
  if (context.engine === "embedded") return remove();
  const host = findRoute(context, login ?? getSshBlock(prior));
  if (host === undefined) return remove();
  const changeCount = context.writes.changeCount(host);
  const response = await remove();
  const isKept = response.kept === true || context.writes.changeCount(host) === changeCount;
  const data = decodePrivate(kind.schema, plannedPrivate);
  const hasUnrevisedChange = data.unsettled === true || data.applied.size > 0;
  const { creating, replaced } = decodePlanned(plannedPrivate);
  const isReplaced = creating !== undefined || replaced !== undefined;
  getRecords(context.walk).deleted.set(formatObject(host, type, prior), {
    revision: getOwnerRevision(prior),
    data,
    isIntact: isKept && !hasUnrevisedChange && !isReplaced,
  });
  return response;
}

/**
 * Returns the deleted instance of a handler that is being created, if it has already run for the final triggers. Each deleted
 * instance is returned only once, because another handler can have the same action.
 */
export function takeUnchangedHandler(
  { walk }: ProviderContext,
  kind: Kind,
  { prior, planned }: ApplyRequest,
): Value | undefined {
  const { handlers } = getRecords(walk);
  if (!isNull(prior) || handlers.size === 0) return undefined;
  const candidates = handlers.get(identifyAction(kind, planned)) ?? [];
  const triggers = plainObject(planned).triggers ?? null;
  const index = candidates.findIndex((stored) =>
    haveSameRevisions(plainObject(stored).triggers ?? null, triggers, (one) =>
      findEarlierRevision(walk, one),
    ),
  );
  return index < 0 ? undefined : candidates.splice(index, 1)[0];
}

/** Returns the revision that stood for the same state of the host before this apply, or undefined if the step had none. */
function findEarlierRevision(walk: EngineWalk, revision: string): unknown {
  const { unchanged, deleted } = getRecords(walk);
  const step = unchanged.get(revision);
  if (step === undefined) return revision;
  const predecessor = deleted.get(step.object);
  const isUnsaved = step.changeRecords.some((name) => !isKnownRecord(name, predecessor?.data.changeRecords));
  if (isUnsaved) return revision;
  if (predecessor === undefined) return step.previous;
  return predecessor.isIntact ? predecessor.revision : revision;
}
