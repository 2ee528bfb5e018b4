/**
 * @module Runs a handler again if an object that notifies it is deleted after the handler has run (rule C28). Engines use
 * that order for a step with `create_before_destroy`, and for all steps that precede it.
 */

import { setImmediate } from "node:timers/promises";
import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { getSshBlock } from "../../host/login/index.ts";
import { getMaintenancePhase } from "../../revision/handlers/maintenance-action.ts";
import { markAsNotified, skippedRevision } from "../../revision/handlers/markers.ts";
import { listTriggers } from "../../revision/handlers/triggers.ts";
import { isRevision } from "../../revision/revision.ts";
import { isStringArray } from "../../values/json/json-tree.ts";
import { memoize } from "../../values/memoize.ts";
import { isNull } from "../../values/value.ts";
import { failureResponse, prependDiagnostics } from "../apply/apply-response.ts";
import type { EngineWalk } from "../host-lifecycle/engine-walk.ts";
import { isDelegated } from "../host-lifecycle/removal-evidence.ts";
import { identifyAction } from "../objects/work-identity.ts";
import { getOwnerRevision } from "../ownership/host-owners.ts";
import type { ApplyRequest, ApplyResponse, ReadRequest, ReadResponse } from "../provider.ts";
import { findRoute, type ProviderContext, withoutConnecting } from "../provider-context.ts";
import { decodePrivateField, encodePrivateField } from "../stored/private-data.ts";

type Apply = (request: ApplyRequest) => Promise<ApplyResponse>;

/** A handler that has been applied, and that a later deletion may notify. */
interface AppliedHandler {
  readonly request: ApplyRequest;
  /** The number of such deletions that are in progress. They share one run. */
  deletions: number;
  isNotified: boolean;
}

const getRecords = memoize((_: EngineWalk) => ({
  /** The revisions that a refresh has found in the state, and that no configured instance has. */
  ending: new Set<unknown>(),
  /** The revisions that the apply has updated or deleted. */
  superseded: new Set<unknown>(),
  /** The triggers of the handlers that the apply has deleted in order to replace them, by action. */
  replaced: new Map<unknown, readonly string[]>(),
  /** The handlers by each revision that they await. A handler whose old triggers are unknown is listed by its host. */
  applied: new Map<unknown, AppliedHandler[]>(),
}));

/** Records that a stored instance is still in the configuration. */
export function recordConfigured({ walk }: ProviderContext, prior: ApplyRequest["prior"]): void {
  getRecords(walk).ending.delete(getOwnerRevision(prior));
}

/** Returns the revisions that the apply has updated or deleted, which the provider of the next stage takes over. */
export const getSuperseded = ({ walk }: ProviderContext): Set<unknown> => getRecords(walk).superseded;

/** Records that an instance is updated or deleted, so that later handlers do not await its revision. */
export function recordSuperseded({ walk }: ProviderContext, { prior }: ApplyRequest): void {
  getRecords(walk).superseded.add(getOwnerRevision(prior));
}

/**
 * Completes the refresh of an instance. A handler becomes pending if an object that it awaits is still in the state, because the last
 * apply then ended before the deletion or before the handler's second run.
 */
export function refreshWithLateRemovals(
  context: ProviderContext,
  request: ReadRequest,
  reading: Promise<ReadResponse>,
): Promise<ReadResponse> {
  // Only the embedded engine reports whether the instance is about to be deleted.
  if (request.isEnding || context.engine !== "embedded")
    getRecords(context.walk).ending.add(getOwnerRevision(request.current));
  const awaited = decodePrivateField(request.private)?.awaited ?? null;
  return isStringArray(awaited) ? markIfOutstanding(context, request, awaited, reading) : reading;
}

async function markIfOutstanding(
  { walk }: ProviderContext,
  { current }: ReadRequest,
  awaited: readonly string[],
  reading: Promise<ReadResponse>,
): Promise<ReadResponse> {
  const { ending } = getRecords(walk);
  const listOutstanding = () => awaited.filter((revision) => ending.has(revision));
  // The embedded engine starts all reads in one tick. Other engines may not have planned a configured instance yet.
  await setImmediate();
  if (listOutstanding().length > 0) await walk.otherPlans?.wait(current);
  const response = await reading;
  const outstanding = listOutstanding();
  return outstanding.length > 0
    ? { ...response, state: markAsNotified(response.state, outstanding) }
    : response;
}

/** Wraps the function that applies an instance, so that a deletion repeats the handlers that it follows. */
export const withLateRemovals =
  (context: ProviderContext, apply: Apply): Apply =>
  (request) => {
    if (context.kinds.get(request.type)?.role === "action") return applyAndRecord(context, apply, request);
    recordSuperseded(context, request);
    const mayBeLate = isNull(request.planned) && request.isDeposed !== false;
    return mayBeLate ? deleteAndNotify(context, apply, request) : apply(request);
  };

/** A handler awaits the revisions that have left its triggers without being updated or deleted, and stores them. */
async function applyAndRecord(
  context: ProviderContext,
  apply: Apply,
  request: ApplyRequest,
): Promise<ApplyResponse> {
  const { walk, kinds } = context;
  const { type, prior, planned } = request;
  const { replaced } = getRecords(walk);
  const object = isNull(planned) ? prior : planned;
  // The embedded engine schedules the second run of a shared handler itself.
  if (getMaintenancePhase(object) !== undefined || request.instance?.isShared) return apply(request);
  const action = identifyAction({ name: type, schema: kinds.get(type)!.schema }, object);
  const stored = listTriggers(prior);
  if (isNull(planned)) replaced.set(action, [...(replaced.get(action) ?? []), ...stored]);
  const awaited = selectAwaited(walk, request, isNull(prior) ? replaced.get(action) : stored);
  const response = await apply(request);
  if (isNull(planned) || hasErrors(response.diagnostics)) return response;
  recordApplied(context, request, awaited);
  // The steps of a handler with `run_on` may be applied in other shards, whose changes this provider does not see.
  if (!awaited?.length || isDelegated(planned)) return response;
  const json = { ...decodePrivateField(response.private), awaited: [...new Set(awaited)] };
  return { ...response, private: encodePrivateField(json) };
}

/** Implements `Provider.recallHandler`. */
export function recallHandler(context: ProviderContext, request: ApplyRequest): void {
  if (getMaintenancePhase(request.planned) !== undefined) return;
  const previous = request.lastRun ?? request.prior;
  const triggers = isNull(previous) ? undefined : listTriggers(previous);
  const awaited = selectAwaited(context.walk, request, triggers);
  withoutConnecting(context, () => recordApplied(context, request, awaited));
}

/** @param triggers the handler's old triggers, if they are known */
function selectAwaited(walk: EngineWalk, { planned }: ApplyRequest, triggers?: readonly string[]) {
  const current = new Set([skippedRevision, ...listTriggers(planned)]);
  const { superseded } = getRecords(walk);
  return triggers?.filter(
    (revision) => isRevision(revision) && !current.has(revision) && !superseded.has(revision),
  );
}

function recordApplied(context: ProviderContext, request: ApplyRequest, awaited?: readonly string[]): void {
  const handler = { request, deletions: 0, isNotified: false };
  const { applied } = getRecords(context.walk);
  for (const key of new Set(awaited ?? [findRoute(context, getSshBlock(request.planned))]))
    applied.getOrInsert(key, []).push(handler);
}

/** If a handler fails, the instance stays in the state, so that the next refresh makes the handler pending. */
async function deleteAndNotify(
  context: ProviderContext,
  apply: Apply,
  request: ApplyRequest,
): Promise<ApplyResponse> {
  const { walk, writes, locks } = context;
  const host = findRoute(context, request.login ?? getSshBlock(request.prior));
  if (host === undefined) return apply(request);
  const { applied } = getRecords(walk);
  const handlers = [getOwnerRevision(request.prior), host].flatMap((key) => applied.get(key) ?? []);
  const changes = writes.changeCount(host);
  for (const handler of handlers) handler.deletions++;
  let response = await apply(request);
  const isHostUntouched = writes.changeCount(host) === changes;
  for (const handler of handlers) handler.isNotified ||= !isHostUntouched;
  const pending: AppliedHandler[] = [];
  for (const handler of handlers) {
    handler.deletions--;
    if (handler.deletions === 0 && handler.isNotified) pending.push(handler);
  }
  for (const handler of pending) {
    handler.isNotified = false;
    const again = { ...handler.request, onProgress: request.onProgress ?? (() => undefined) };
    const { diagnostics } = await locks.withLock(`late removal ${host}`, () => apply(again));
    if (hasErrors(diagnostics)) return { ...failureResponse(request, diagnostics[0]!), diagnostics };
    response = prependDiagnostics(diagnostics, response);
  }
  return { ...response, isHostUntouched };
}
