/** @module Creates or updates a single resource instance during an apply. */

import { randomBytes } from "node:crypto";
import { type ApplyRequest, type ApplyResponse, isUndeclaredSecret, runsOnce } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { isIdle, isUpToDate, performedNoOperation } from "../../revision/forecast.ts";
import { markAsPending } from "../../revision/handlers/markers.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import { splitResourceAddress } from "../../values/address.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import { isObservable } from "../../values/schema/schema.ts";
import { displayName } from "../../values/step-name.ts";
import { isNull, nullValue, type Value } from "../../values/value.ts";
import type { InstanceBindings } from "../evaluate/names/instance-bindings.ts";
import { withoutSecrets } from "../evaluate/redact-diagnostics.ts";
import { expandByHost } from "../evaluate/resources/expand-by-host.ts";
import { getInstanceBindings } from "../evaluate/resources/instance-expansion.ts";
import { createProgressReporter, reportsNoChange } from "../event.ts";
import { failedPostconditions, failedPreconditions } from "../plan/checks/instance-conditions.ts";
import { markedObject, objectName, type PlannedInstance } from "../plan/planned-instance.ts";
import { hasDivision } from "../state/stored-divisions.ts";
import {
  type ApplyContext,
  emitApplyStart,
  failInstance,
  ignoreFailure,
  journalCreate,
  journalPriorPrivate,
  journalUpdate,
  locateDiagnostics,
  reportAll,
  skipIfBlocked,
  storeInstance,
} from "./apply-context.ts";
import { isDeletedLate } from "./apply-task.ts";
import { type ApplyTimePlan, computeFinalPlan } from "./apply-time-plan.ts";
import { confirmOnboarding } from "./confirm-onboarding.ts";
import { destroyObject } from "./destroy-instance.ts";
import { planEarlyUpdate } from "./disabled-instance.ts";
import { checkOutdatedReads, recordOutdatedRead } from "./outdated-reads.ts";
import { precedesHandler } from "./pending-handlers.ts";
import { postponeHandlers, postponeNotifications } from "./postponed-notifications.ts";
import { findShardMigration } from "./request-restore.ts";
import { evaluateRetryPolicy } from "./retry-policy.ts";
import { recordIdleRevisions, skipUntriggeredHandler } from "./untriggered-handler.ts";

/**
 * Creates or updates one resource instance, then saves and reports the result.
 *
 * @param onWatching called when a handler has finished its action and is only waiting to confirm that the service stays
 *   up
 */
export async function applyInstance(
  context: ApplyContext,
  instance: PlannedInstance,
  onWatching?: () => void,
): Promise<void> {
  const { loaded, decision, existing, resource, key, type } = instance;
  const earlier = decision.removesFirst ? context.deleteDependencies.get(resource) : loaded!.allPredecessors;
  if (skipIfBlocked(context, instance, earlier ?? [])) return;
  if (isDeletedLate(instance)) {
    await destroyObject(context, instance, undefined);
    if (context.failureTracker.isFailedOrSkipped(instance)) return;
  }
  const updates = decision.action === "update";
  const emitEnd = emitApplyStart(context, instance, updates ? "update" : "create");
  const self = resolveCurrentSelf(context, instance);
  const unmet = failedPreconditions(loaded!, self, context.scopes);
  const { policy, problems: errors } =
    unmet.length > 0
      ? { policy: undefined, problems: unmet }
      : evaluateRetryPolicy(instance, self, context.scopes);
  const final = errors === undefined && (await planFinally(context, instance, self));
  if (final === false || final.kind === "failed") {
    emitEnd("apply_errored");
    failInstance(context, instance, final === false ? (errors ?? []) : final.diagnostics);
    return;
  }
  const { plan } = final;
  if (plan.isNoOp) {
    const object = markedObject(type, existing!.object, plan.marks);
    if (!checkPostconditions(context, instance, self, object, () => emitEnd("apply_errored"))) return;
    context.values.set(resource, key, object);
    emitEnd("apply_complete", { object: existing!.object, unchanged: true });
    return;
  }
  // The next run would repair a held step whose update is recorded as unfinished.
  if (updates && !decision.isHeld) journalUpdate(context, instance, plan);
  const skipResponse = context.provider.hasDeferredStart?.(type.name, plan.planned)
    ? undefined
    : await skipUntriggeredHandler(context, instance, plan);
  const isCreate = !updates && skipResponse === undefined;
  const deposedKey = isCreate && decision.createFirst === true ? depose(context, instance) : undefined;
  if (isCreate) journalCreate(context, instance, plan);
  if (context.invalidation.begin(instance) || context.store.hasRemoteJournal) await context.store.durable();
  // Do not change the host if the state can no longer be saved, for example because the disk is full.
  if (context.store.problem !== undefined) {
    emitEnd("apply_errored");
    failInstance(context, instance, [context.store.problem]);
    return;
  }
  const { retries, ignoreErrors } = policy!;
  const request = {
    ...buildApplyRequest(context, instance, plan),
    ...(onWatching && { onWatching }),
    retries,
    ignoresErrors: ignoreErrors,
    mayRetry: () => context.store.problem === undefined,
    ...(ignoreErrors && { precedesHandler: () => false }),
    findSharedChange: () => findShardMigration(context, instance),
  };
  const response = skipResponse ?? (await context.provider.applyResource(request));
  const isSkippedHandler = skipResponse !== undefined;
  handleApplyResponse(
    context,
    {
      instance,
      self,
      plan,
      emitEnd,
      warnings: final.diagnostics,
      deposedKey,
      ignoreErrors,
      isSkippedHandler,
    },
    response,
  );
}

/**
 * Computes the final plan. For a repeated change it uses the journal's record of the first attempt, as the next run would.
 * Otherwise the handlers would miss a change that the first attempt has made, or its new object would count as adopted.
 */
async function planFinally(context: ApplyContext, instance: PlannedInstance, self: InstanceBindings) {
  const { scopes, provider, store, shard } = context;
  if (instance.decision.removesFirst) return planEarlyUpdate(instance);
  if (context.failureTracker.outdatedReads.size > 0) {
    const error = await checkOutdatedReads(context, instance);
    if (error !== undefined) return { kind: "failed", diagnostics: [error] } as const;
  }
  if (!shard?.repeated.has(instance)) {
    const final = await computeFinalPlan(instance, self, scopes, provider);
    const diagnostics = final.kind === "plan" ? context.findLateConflicts(instance, final.plan) : [];
    return diagnostics.length === 0 ? final : ({ kind: "failed", diagnostics } as const);
  }
  const { resource, key, decision } = instance;
  const begun = store.begun.resources.get(resource)?.instances.get(key);
  const recorded =
    decision.action === "update"
      ? {
          unsettled: store.begun.isUpdating(resource, key),
          priorPrivate: store.state.get(resource, key)?.private ?? instance.priorPrivate,
        }
      : { priorPrivate: begun?.private ?? instance.priorPrivate };
  return computeFinalPlan({ ...instance, ...recorded }, self, scopes, provider, true);
}

/** A create or update that has been sent to the provider. */
interface InFlightInstanceApply {
  readonly instance: PlannedInstance;
  readonly self: InstanceBindings;
  readonly plan: ApplyTimePlan;
  readonly emitEnd: ReturnType<typeof emitApplyStart>;
  /** The warnings from re-planning the instance at apply time. */
  readonly warnings?: readonly Diagnostic[];
  /** The deposed key of the old object, in a create-before-destroy replacement. */
  readonly deposedKey?: string | undefined;
  readonly ignoreErrors?: boolean;
  /** Whether the instance is a handler that did not need to run. */
  readonly isSkippedHandler?: boolean;
}

/** Saves the provider's response to the state, checks postconditions, and reports the result. */
export function handleApplyResponse(
  context: ApplyContext,
  instanceApply: InFlightInstanceApply,
  response: ApplyResponse,
): void {
  const {
    instance,
    self,
    plan,
    emitEnd,
    warnings = [],
    deposedKey,
    ignoreErrors,
    isSkippedHandler,
  } = instanceApply;
  const { decision, resource, key, type } = instance;
  const updates = decision.action === "update";
  const problems = [
    ...warnings,
    ...withoutSecrets(response.diagnostics, plan.planned, plan.marks),
    ...checkProviderResult(instance, response),
  ];
  const hasFailed = hasErrors(problems);
  const { report, copies } = response;
  const emitFailure = (): void => emitEnd("apply_errored", { report, copies });
  storeResponse(context, instanceApply, response, hasFailed);
  if (hasFailed) {
    if (response.isHostUntouched) context.invalidation.withdraw(instance);
    else postponeHandlers(context, instance);
    emitFailure();
    if (ignoreErrors) ignoreFailure(context, instance, plan, problems);
    else failInstance(context, instance, problems);
    return;
  }
  if (response.hasOutdatedPlan) recordOutdatedRead(context, instance);
  recordIdleRevisions(context, instance, response);
  postponeNotifications(context, instance, response);
  if (deposedKey !== undefined) context.deposedKeys.set(instance, deposedKey);
  const object = markedObject(type, response.state, plan.marks);
  if (!checkPostconditions(context, instance, self, object, emitFailure)) return;
  context.values.set(resource, key, object);
  reportAll(context, locateDiagnostics(instance, problems));
  if (!isSkippedHandler && decision.action === "replace") context.counter.recordReplacement(instance);
  else context.counter.count(updates || isSkippedHandler ? "updated" : "created");
  emitEnd("apply_complete", {
    object: response.state,
    skipReason: response.skipReason,
    report,
    copies,
    unchanged:
      reportsNoChange(response) ||
      // Without all settings, the plan could not determine that the object was already up to date.
      (decision.action === "create" &&
        response.idle === "up_to_date" &&
        !isUpToDate(decision) &&
        !isWhollyKnown(instance.config) &&
        isObservable(type.schema)),
    idle:
      response.idle === "not_needed" ||
      (isSkippedHandler === true && (updates || decision.runEvidence?.cause !== undefined)),
    isUnplannedRun:
      updates &&
      runsOnce(type.name) &&
      isIdle(decision) &&
      !isSkipped(response.state) &&
      !performedNoOperation(response.idle),
    ...(isSkippedHandler && { as: "update" }),
  });
}

/** Saves the result of a create or update. A step that may have finished keeps its journal entries, as after a kill (rule X7). */
function storeResponse(
  context: ApplyContext,
  { instance, plan, deposedKey }: InFlightInstanceApply,
  response: ApplyResponse,
  hasFailed: boolean,
): void {
  const { store } = context;
  const { decision, resource, key } = instance;
  const updates = decision.action === "update";
  const isUnfinished = hasFailed && response.mayBeComplete === true;
  if (!isNull(response.state) && isWhollyKnown(response.state)) {
    const begun = store.begun.resources.get(resource)?.instances.get(key);
    // A newly enabled step continues as an interrupted create.
    if (isUnfinished && begun && isSkipped(response.state)) return;
    const state = context.staysPending ? markAsPending(response.state) : response.state;
    // A failed update may have left the old content in place.
    const kept = hasFailed && updates ? instance.existing!.marks.filter(hasDivision) : [];
    const marks = kept.length === 0 ? plan.marks : [...plan.marks, ...kept];
    storeInstance(context, instance, { ...response, state }, marks, hasFailed && !updates);
    if (!(isUnfinished && updates && begun)) return;
    // Storing the prior object has ended the record of the object with a new ID that the update may have created.
    const { module, type, name } = splitResourceAddress(resource);
    store.beginUpdate(resource, key);
    store.begin(type, name, begun, module);
  } else if (updates) {
    if (isNull(response.state)) store.remove(resource, key);
  } else if (!isUnfinished) {
    // The journal entry is the only record that a create has changed the host, and that its handlers must still run.
    if (!instance.resumesCreate && !context.shard?.repeated.has(instance)) store.settle(resource, key);
    if (deposedKey !== undefined) restoreDeposed(context, instance, deposedKey);
  }
}

/**
 * Checks an instance's postconditions and returns whether they hold. If one fails, the instance stays in the state, and
 * later instances are skipped.
 */
function checkPostconditions(
  context: ApplyContext,
  instance: PlannedInstance,
  self: InstanceBindings,
  object: Value,
  emitFailure: () => void,
): boolean {
  const unmet = failedPostconditions(instance.loaded!, self, object, context.scopes);
  if (unmet.length === 0) return true;
  emitFailure();
  failInstance(context, instance, unmet);
  return false;
}

export function buildApplyRequest(
  context: ApplyContext,
  instance: PlannedInstance,
  plan: ApplyTimePlan,
): ApplyRequest {
  const { store } = context;
  const { type, decision, existing, subject } = instance;
  const { config, planned, plannedPrivate, marks, edits } = plan;
  const updates = decision.action === "update";
  return {
    type: type.name,
    instance: subject,
    prior: updates ? existing!.object : nullValue(type.objectType),
    planned,
    config,
    plannedPrivate,
    sensitivePaths: marks.map(({ path }) => path),
    isPriorPublic: updates && !existing!.marks.some(({ path }) => isUndeclaredSecret(type.schema, path)),
    decision: { ...confirmOnboarding(context, instance), edits },
    onBegin(seen, object) {
      if (object === "planned") journalCreate(context, instance, { ...plan, plannedPrivate: seen });
      else journalPriorPrivate(context, instance, seen);
      return store.hasRemoteJournal ? () => store.durable().then(() => store.problem) : undefined;
    },
    ...(store.mayLoseJournal && { mayLoseJournal: true }),
    onProgress: createProgressReporter(context.events, subject),
    checked: true,
    precedesHandler: () => precedesHandler(context.decided, instance),
    joinRun: context.joinRun?.get(subject.address),
    ...(subject.role === "handler" && decision.requiresReplace.length > 0 && { lastRun: existing?.object }),
    kept:
      updates || decision.createFirst ? context.decided.verdicts.get(objectName(instance))?.kept : undefined,
  };
}

/** Returns an error if the provider reported success with a null or partly unknown state (rules R2, R3). */
function checkProviderResult(
  { subject }: PlannedInstance,
  { state, diagnostics }: ApplyResponse,
): readonly Diagnostic[] {
  if (hasErrors(diagnostics) || (!isNull(state) && isWhollyKnown(state))) return [];
  return [
    errorDiagnostic(
      "incomplete-provider-result",
      "Provider returned an incomplete result",
      `${displayName(subject)} was applied, but the provider returned no state for it, or a state with unknown values. This is a bug in Conn3x; please report it.`,
    ),
  ];
}

/** Returns an instance's `each` and `count` values, including any that have become known since the plan. */
export function resolveCurrentSelf(
  context: ApplyContext,
  { self, loaded, resource, key }: PlannedInstance,
): InstanceBindings {
  if (self.each === undefined || isWhollyKnown(self.each.value)) return self;
  let expansion = context.expansions.get(resource);
  const known = expansion?.kind === "each" ? expansion.entries.get(key as string) : undefined;
  // During a rolling apply, the cached `for_each` may have been evaluated for an earlier batch of hosts, when this
  // host's values were still unknown. If so, evaluate it again.
  if (expansion === undefined || known === undefined || !isWhollyKnown(known)) {
    const scope = context.scopes.scope({}, undefined, loaded!.module);
    const expanded = expandByHost(loaded!.resource, scope, () => []);
    expansion = expanded.expansion ?? context.decided.expansions.get(resource)!;
    context.expansions.set(resource, expansion);
  }
  return expansion.kind === "each" && expansion.entries.has(key as string)
    ? getInstanceBindings(expansion, key)
    : self;
}

/**
 * Marks the old object as deposed in the state while its create-before-destroy replacement is created (rule U2). If the
 * run is interrupted, the next run deletes the deposed object.
 *
 * @returns the deposed key: 8 hexadecimal digits, as in OpenTofu, that are unique within the resource
 */
function depose({ store }: ApplyContext, { resource, key }: PlannedInstance): string {
  const others = store.state.resources.get(resource)!.deposed;
  let deposed: string;
  do deposed = randomBytes(4).toString("hex");
  while (others?.has(deposed));
  const { module, type, name } = splitResourceAddress(resource);
  store.put(type, name, { ...store.state.get(resource, key)!, deposed }, module);
  store.remove(resource, key);
  return deposed;
}

/** Makes a deposed object the current object again, after its replacement could not be created. */
function restoreDeposed({ store }: ApplyContext, { resource, key }: PlannedInstance, deposed: string): void {
  const { deposed: _, ...stored } = store.state.resources.get(resource)!.deposed!.get(deposed)!;
  const { module, type, name } = splitResourceAddress(resource);
  store.put(type, name, stored, module);
  store.remove(resource, key, deposed);
}
