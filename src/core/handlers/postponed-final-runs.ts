/**
 * @module Runs a deleted handler as part of the last change that it awaits (rule C22). OpenTofu and Terraform delete a
 * handler before the steps that notify it. The last of those steps stays in the state until the run has succeeded, and
 * a record on the host lets its next apply run the handler.
 */

import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { getRoute, getSshBlock } from "../../host/login/index.ts";
import { deleteFinalRunRecords, printFinalRuns, writeFinalRun } from "../../host/shell/final-run-records.ts";
import { selectLines } from "../../host/shell/restore/restore-store.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { noChangeDecision } from "../../revision/decide-instance-action.ts";
import type { PlannedFinalRun } from "../../revision/handlers/run-evidence.ts";
import { listTriggers } from "../../revision/handlers/triggers.ts";
import { memoize } from "../../values/memoize.ts";
import { isNull, nullValue, type Value } from "../../values/value.ts";
import { deletedResponse, failureResponse } from "../apply/apply-response.ts";
import type { EngineWalk } from "../host-lifecycle/engine-walk.ts";
import { getEffectiveUser } from "../hosts/effective-user.ts";
import { assertNotFrozen } from "../hosts/frozen-host.ts";
import { describeStoredHost } from "../objects/describe-stored-host.ts";
import { getOwnerRevision } from "../ownership/host-owners.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import {
  findSession,
  getSession,
  type ProviderContext,
  toDiagnostic,
  withoutConnecting,
} from "../provider-context.ts";
import {
  getRestoreName,
  getStoreName,
  listStores,
  recordHandler,
  sendStoreRequest,
} from "../restore/index.ts";
import { describeObject } from "../review/describe-object.ts";
import {
  type DeletedHandler,
  decodeDeletedHandler,
  encodeDeletedHandler,
  listAwaitingRuns,
} from "./stored-final-runs.ts";

type Apply = (context: ProviderContext, request: ApplyRequest) => Promise<ApplyResponse>;

/** The postponed handlers of one user on one host. They run together, because one may load the files of another. */
interface HandlerGroup {
  /** The name of the lock that orders the changes of the group and of its records. */
  readonly lock: string;
  readonly handlers: Map<string, DeletedHandler>;
  /** The revisions of the steps whose changes are still to come. */
  readonly awaited: Set<string>;
  /** The earlier runs whose records have been read. */
  readonly loadedRuns: Set<string>;
}

const getRecords = memoize((_: EngineWalk) => ({
  /** The combined findings of the plan, by the revision of the handler. */
  plans: new Map<string, PlannedFinalRun>(),
  /** The finished deletions of the handlers that have a plan, by each revision in their triggers. */
  deleted: new Map<string, ApplyRequest[]>(),
  /** The revisions of the steps whose changes have succeeded. */
  finished: new Set<string>(),
  /** The groups by host and user. */
  groups: new Map<string, HandlerGroup>(),
}));

const getRevision = (object: Value): string => String(getOwnerRevision(object));

/** Applies an instance with `apply`, and moves the final run of a deleted handler to the last step that it awaits. */
export async function applyWithFinalRuns(
  context: ProviderContext,
  request: ApplyRequest,
  apply: Apply,
): Promise<ApplyResponse> {
  if (isNull(request.prior)) return apply(context, request);
  if (request.finalRuns !== undefined) await receivePlans(context, request.finalRuns);
  try {
    const isHandler = context.kinds.get(request.type)!.role === "action";
    return await (isHandler ? applyHandler(context, request, apply) : applyStep(context, request, apply));
  } catch (error) {
    return failureResponse(request, toDiagnostic(error));
  }
}

/**
 * Records the findings of the plan, and postpones the handlers that were deleted before their findings arrived. Those
 * have left the state, so a failure before their steps would lose their runs.
 */
async function receivePlans(context: ProviderContext, plans: readonly PlannedFinalRun[]): Promise<void> {
  const { deleted } = getRecords(context.walk);
  for (const plan of plans) recordPlan(context, plan);
  const steps = plans.flatMap(({ awaited }) => awaited);
  const deletions = new Set(steps.flatMap((revision) => deleted.get(revision) ?? []));
  // An error concerns another instance, whose steps try again and report it.
  await Promise.allSettled([...deletions].map((deletion) => postpone(context, deletion)));
}

function recordPlan({ walk }: ProviderContext, plan: PlannedFinalRun): void {
  const { plans } = getRecords(walk);
  const known = plans.get(plan.handler) ?? plan;
  const latest = known.position > plan.position ? known : plan;
  plans.set(plan.handler, { ...latest, awaited: [...new Set([...known.awaited, ...plan.awaited])] });
}

async function applyHandler(
  context: ProviderContext,
  request: ApplyRequest,
  apply: Apply,
): Promise<ApplyResponse> {
  const { plans, deleted } = getRecords(context.walk);
  const plan = isNull(request.planned) ? plans.get(getRevision(request.prior)) : undefined;
  if (plan === undefined) return apply(context, request);
  if (plan.runs && listAwaitedSteps(context, request).length === 0)
    return apply(context, { ...request, decision: finalRunDecision });
  const response = plan.runs ? deletedResponse(request) : await apply(context, request);
  if (hasErrors(response.diagnostics)) return response;
  for (const revision of listTriggers(request.prior)) deleted.getOrInsert(revision, []).push(request);
  // Later findings may have arrived during the deletion.
  await postpone(context, request);
  return response;
}

/** Returns the revisions of the unfinished steps that precede the run of a deleted handler. Without a run, there are none. */
function listAwaitedSteps({ walk }: ProviderContext, deletion: ApplyRequest): readonly string[] {
  const { plans, finished } = getRecords(walk);
  const { runs, awaited } = plans.get(getRevision(deletion.prior))!;
  return runs ? awaited.filter((revision) => !finished.has(revision)) : [];
}

const deletionDecision = { ...noChangeDecision, action: "delete" } as const;
const finalRunDecision = { ...deletionDecision, runEvidence: { isFinal: true } } as const;

function getGroup({ walk }: ProviderContext, session: ReadOnlySession): HandlerGroup {
  const lock = `final runs ${getEffectiveUser(session.login)} ${getRoute(session)}`;
  return getRecords(walk).groups.getOrInsertComputed(lock, () => ({
    lock,
    handlers: new Map(),
    awaited: new Set(),
    loadedRuns: new Set(),
  }));
}

/** Adds a deleted handler to its group and records it on the host, if it awaits a step that the group does not. */
async function postpone(context: ProviderContext, deletion: ApplyRequest): Promise<void> {
  if (listAwaitedSteps(context, deletion).length === 0) return;
  const handler = getRevision(deletion.prior);
  const session = getSession(context, deletion.login ?? getSshBlock(deletion.prior));
  const group = getGroup(context, session);
  await context.locks.withLock(group.lock, async () => {
    const steps = listAwaitedSteps(context, deletion);
    if (steps.length === 0) return;
    if (group.handlers.has(handler) && steps.every((revision) => group.awaited.has(revision))) return;
    await assertNotFrozen(context, session);
    const record = {
      run: context.walk.id,
      handler,
      settings: encodeDeletedHandler(context, deletion),
      steps,
    };
    await sendStoreRequest(session, "record the handler for its final run", writeFinalRun(record));
    group.handlers.set(handler, deletion);
    for (const revision of steps) group.awaited.add(revision);
    // The steps save their files unless the handler has finished, as it has if its own plan ruled out the run.
    const restoring = recordHandler(context, context.kinds.get(deletion.type)!, deletion);
    if (restoring?.progress.outcome === "finished") delete restoring.progress.outcome;
  });
}

async function applyStep(
  context: ProviderContext,
  request: ApplyRequest,
  apply: Apply,
): Promise<ApplyResponse> {
  const { deleted, finished, groups } = getRecords(context.walk);
  const revision = getRevision(request.prior);
  for (const deletion of deleted.get(revision) ?? [])
    if (listAwaitedSteps(context, deletion).includes(revision)) await postpone(context, deletion);
  const response = await apply(context, request);
  if (hasErrors(response.diagnostics)) return response;
  finished.add(revision);
  const ssh = request.login ?? getSshBlock(isNull(request.planned) ? request.prior : request.planned);
  const session = withoutConnecting(context, () => findSession(context, ssh));
  if (session === undefined) return response;
  const earlierRuns = listAwaitingRuns(context, session, request.prior);
  if (earlierRuns.length === 0 && groups.size === 0) return response;
  const group = getGroup(context, session);
  const diagnostics = await context.locks.withLock(group.lock, async () => {
    // Another instance may be postponing a handler that awaits this step, so the check needs the lock.
    if (earlierRuns.length === 0 && !group.awaited.has(revision)) return [];
    for (const run of earlierRuns) await loadRecords(context, group, run, ssh!);
    return finishStep(context, group, { ...request, login: ssh! }, apply);
  });
  const failure = diagnostics.find(({ severity }) => severity === "error");
  const result = failure === undefined ? response : failureResponse(request, failure);
  return { ...result, diagnostics: [...response.diagnostics, ...diagnostics] };
}

/** Adds the handlers that an earlier run has postponed to a group. */
async function loadRecords(
  context: ProviderContext,
  group: HandlerGroup,
  run: string,
  ssh: Value,
): Promise<void> {
  if (group.loadedRuns.has(run)) return;
  const output = await sendStoreRequest(getSession(context, ssh), "read the final runs", printFinalRuns(run));
  group.loadedRuns.add(run);
  for (const revision of selectLines(output, "step")) group.awaited.add(revision);
  for (const line of selectLines(output, "handler")) {
    const handler = decodeDeletedHandler(context, line, ssh);
    if (handler !== undefined) group.handlers.getOrInsert(getRevision(handler.prior), handler);
  }
}

/** Records that the change of a step has succeeded. If it was the last one, this first runs the handlers of its group. */
async function finishStep(
  context: ProviderContext,
  group: HandlerGroup,
  step: ApplyRequest,
  apply: Apply,
): Promise<readonly Diagnostic[]> {
  const revision = getRevision(step.prior);
  const isLast = group.awaited.values().every((one) => one === revision);
  const handlers = isLast ? [...group.handlers] : [];
  const diagnostics: Diagnostic[] = [];
  for (const [, handler] of handlers) {
    if (isConfiguredAgain(handler, step)) continue;
    const request = toFinalRequest(context, handler, step);
    const restoring = recordHandler(context, context.kinds.get(request.type)!, request);
    if (restoring !== undefined) restoring.isPostponed = true;
    const response = await apply(context, request);
    diagnostics.push(...response.diagnostics.map((one) => nameStep(one, step)));
    if (hasErrors(diagnostics)) return diagnostics;
  }
  const names = handlers.map(([name]) => name);
  const deletion = deleteFinalRunRecords(revision, names);
  await sendStoreRequest(getSession(context, step.login), "delete the record of the final run", deletion);
  for (const name of names) group.handlers.delete(name);
  group.awaited.delete(revision);
  return diagnostics;
}

/** Adds the step to the error of a final run. The engines show no address for a resource that has left the configuration. */
function nameStep(diagnostic: Diagnostic, { type, prior, instance }: ApplyRequest): Diagnostic {
  if (diagnostic.severity !== "error" || instance !== undefined) return diagnostic;
  const step = `${describeObject(type, prior)} on ${describeStoredHost(prior)}`;
  return { ...diagnostic, detail: `${diagnostic.detail} The resource is ${step}.` };
}

/** Checks whether a step notifies a deleted handler again. Its new instance then runs, after all of its steps. */
function isConfiguredAgain({ prior }: DeletedHandler, { planned }: ApplyRequest): boolean {
  const name = getRestoreName(prior);
  return name !== undefined && listStores(planned).includes(getStoreName(name));
}

/** Returns the deletion that runs a handler. It only cleans up if a later part of the plan has ruled out the run. */
function toFinalRequest(
  { walk }: ProviderContext,
  { type, prior, sensitivePaths = [] }: DeletedHandler,
  { login, instance, onProgress, openOutput }: ApplyRequest,
): ApplyRequest {
  const runs = getRecords(walk).plans.get(getRevision(prior))?.runs ?? true;
  return {
    type,
    prior,
    planned: nullValue(prior.type),
    config: nullValue(prior.type),
    plannedPrivate: new Uint8Array(),
    decision: runs ? finalRunDecision : deletionDecision,
    sensitivePaths,
    ...(login && { login }),
    ...(instance && { instance }),
    ...(onProgress && { onProgress }),
    ...(openOutput && { openOutput }),
  };
}
