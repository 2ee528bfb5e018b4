/**
 * @module The shared context of an apply, with helpers that skip instances, emit events and write results to the state.
 */

import {
  type ApplyRequest,
  type ApplyResponse,
  failureReason,
  isConnectionFailure,
  type Provider,
} from "../../core/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { isOnboardedRevision } from "../../revision/handlers/markers.ts";
import { isRecordedWithoutRunning } from "../../revision/onboarding-decision.ts";
import { hasUnknownCondition, wasSkipped } from "../../revision/skipped-instances.ts";
import { splitResourceAddress } from "../../values/address.ts";
import type { ValuePathWithMarks } from "../../values/marks.ts";
import { getFields, getPath, setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { isUnknown, nullValue, type Value } from "../../values/value.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import type { ResourceValueStore } from "../evaluate/names/resource-value-store.ts";
import type { ScopeFactory } from "../evaluate/names/scope-factory.ts";
import type { InstanceExpansion } from "../evaluate/resources/instance-expansion.ts";
import { type Event, type EventSink, now } from "../event.ts";
import { getEventId } from "../event-object-id.ts";
import { getHandlerRunsField } from "../event-runs-field.ts";
import { withInstanceLocation } from "../plan/instance-diagnostics.ts";
import { explainCircuitOrder } from "../plan/objects/explain-circuit-order.ts";
import { markedObject, type PlannedInstance, toActionChange } from "../plan/planned-instance.ts";
import type { PlanningResult } from "../plan/planning-result.ts";
import type { StateStore } from "../state/store.ts";
import { encodeInstance, withUnknownsAsNull } from "../state/stored-object.ts";
import type { ApplyOutcomeCollector } from "./apply-outcome-collector.ts";
import type { ApplyTimePlan } from "./apply-time-plan.ts";
import type { FailureTracker } from "./failure-tracker.ts";
import type { FreezeGate } from "./freeze-gate.ts";
import type { HandlerInvalidation } from "./handler-invalidation.ts";
import type { LateConflictCheck } from "./late-conflicts.ts";
import { getDeletionPhase, type ShardApply } from "./shard-apply.ts";

export interface ApplyOptions {
  readonly loaded: LoadedConfiguration;
  readonly decided: PlanningResult;
  readonly provider: Provider;
  readonly store: StateStore;
  readonly events: EventSink;
  readonly parallelism: number;
  readonly signal: AbortSignal | undefined;
  /** Whether the plan has only just read the hosts, so that the first host batch need not read them again. */
  readonly isFresh?: boolean;
  /** Whether frozen hosts are changed like any other (`-include-frozen`). */
  readonly includesFrozen?: boolean | undefined;
  /** Replaces the function that creates or updates an instance. Procedures use it to decide which steps run. */
  readonly applyInstance?: (context: ApplyContext, instance: PlannedInstance) => Promise<void>;
  /** Runs once all hosts have finished, before the outcome is collected. */
  readonly afterLastTask?: (context: ApplyContext) => Promise<void>;
  /** Checks whether a step of a procedure has changed its host, which the revisions of a first apply do not show. */
  readonly hasChangedHost?: (step: PlannedInstance) => boolean;
  /** The connection to earlier stages and other shards, if the apply covers one stage of one shard. */
  readonly shard?: ShardApply;
}

/** The options and mutable state that all tasks of one apply share. */
export interface ApplyContext extends ApplyOptions {
  /** The `ApplyRequest.joinRun` of each instance, by address. Only the task of a shared run has it. */
  readonly joinRun?: ReadonlyMap<string, ApplyRequest["joinRun"]>;
  /** Whether the handler is stored as pending after its run. Only the task of a shared handler has it (rule C28). */
  readonly staysPending?: true | undefined;
  readonly values: ResourceValueStore;
  readonly scopes: ScopeFactory;
  readonly failureTracker: FailureTracker;
  /** It is undefined if frozen hosts are included. */
  readonly freezes: FreezeGate<PlannedInstance> | undefined;
  readonly counter: ApplyOutcomeCollector;
  readonly invalidation: HandlerInvalidation;
  readonly findLateConflicts: LateConflictCheck;
  /**
   * Caches `for_each` results by resource address, for resources whose `for_each` values were unknown at plan time and
   * had to be evaluated again during the apply.
   */
  readonly expansions: Map<string, InstanceExpansion>;
  /** Maps each resource with planned deletions to the other resources that must be deleted before it. */
  readonly deleteDependencies: ReadonlyMap<string, readonly string[]>;
  /** Maps each completed create-before-destroy replacement to the deposed key of its old object. */
  readonly deposedKeys: Map<PlannedInstance, string>;
  /**
   * The old and new revisions of the steps whose changes have performed no operation (rule C15), and an entry for each
   * such deletion of a deposed object (rule C28).
   */
  readonly idleRevisions: Set<unknown>;
  /** The planned resource instances, grouped by the rollout batch that their host belongs to. */
  readonly batches: ReadonlyMap<string, readonly PlannedInstance[]>;
}

/** Saves a resource instance to the state, using the attributes that the provider returned. */
export function storeInstance(
  { store }: ApplyContext,
  { key, type, loaded, existing, resource }: PlannedInstance,
  response: ApplyResponse,
  marks: readonly ValuePathWithMarks[],
  tainted: boolean,
): void {
  const instance = encodeInstance({
    key,
    tainted,
    type: type.objectType,
    schema: type.schema,
    object: response.state,
    marks,
    private: response.private,
    dependencies: loaded?.dependencies ?? existing?.stored.dependencies ?? [],
    createBeforeDestroy: loaded?.createBeforeDestroy ?? existing?.stored.createBeforeDestroy ?? false,
    skipDestroy: loaded?.lifecycle.skipDestroy ?? existing?.stored.skipDestroy,
  });
  const { module, name } = splitResourceAddress(resource);
  store.put(type.name, name, instance, module);
}

/** Checks whether the plan creates an object again that was deleted from its machine. */
export const isRecreated = ({ decision }: Pick<PlannedInstance, "decision">): boolean =>
  decision.action === "create" && decision.reasons.some((one) => one.kind === "gone" && !one.rebuilt);

/** Writes a journal entry before a resource is created, so that the next run can recover if this process is killed. */
export function journalCreate(
  { store }: ApplyContext,
  { key, type, loaded, resource, subject, decision, existing }: PlannedInstance,
  { planned, plannedPrivate, marks }: ApplyTimePlan,
): void {
  // A handler only runs an action, such as a restart, so a crash cannot leave an untracked resource behind.
  if (subject.role === "handler") return;
  const instance = encodeInstance({
    key,
    tainted: true,
    type: type.objectType,
    schema: type.schema,
    object: withUnknownsAsNull(planned),
    marks,
    private: plannedPrivate,
    dependencies: loaded?.dependencies ?? [],
    createBeforeDestroy: loaded?.createBeforeDestroy ?? false,
    skipDestroy: loaded?.lifecycle.skipDestroy,
  });
  const { module, name } = splitResourceAddress(resource);
  // With the old entry, the run after a kill would find the object up to date and skip its handlers. A skipped
  // instance would make it adopt the object.
  const isOutdated = isRecreated({ decision }) || wasSkipped(existing && getFields(existing.object));
  if (isOutdated && store.state.get(resource, key) !== undefined) store.remove(resource, key);
  store.begin(type.name, name, instance, module);
}

/**
 * Writes a crash recovery journal entry before an update. The entry is only needed if the update will change the host,
 * which the plan indicates with an unknown `revision` attribute.
 */
export function journalUpdate(
  { store }: ApplyContext,
  { resource, key }: PlannedInstance,
  { planned }: ApplyTimePlan,
): void {
  const revision = getPath(planned, at("revision"));
  if (revision !== undefined && isUnknown(revision)) store.beginUpdate(resource, key);
}

/** Replaces the private data of a stored instance whose update is about to change the host. */
export function journalPriorPrivate(
  { store }: ApplyContext,
  { resource, key }: PlannedInstance,
  data: Uint8Array,
): void {
  const { module, type, name } = splitResourceAddress(resource);
  store.put(type, name, { ...store.state.get(resource, key)!, private: data }, module);
  // Storing an instance ends its unfinished change.
  store.beginUpdate(resource, key);
}

/**
 * Returns the reason why the whole apply must stop (an interrupt, or a failure to save the state), or undefined if it
 * can continue.
 */
export function getStopReason({ signal, store }: ApplyContext): string | undefined {
  if (signal?.aborted) return "the run was stopped";
  return store.problem === undefined ? undefined : "the state cannot be saved";
}

/**
 * Skips an instance if the run is stopping or an earlier failure blocks it, and emits an event with the reason. Returns
 * true if the instance was skipped.
 */
export function skipIfBlocked(
  context: ApplyContext,
  instance: PlannedInstance,
  after: Iterable<string>,
): boolean {
  const { failureTracker } = context;
  // If the delete half of a replacement failed or was skipped, it has already been reported. Do not report it twice.
  if (failureTracker.isFailedOrSkipped(instance)) return true;
  const because = getStopReason(context) ?? failureTracker.getSkipReason(instance, after);
  if (because !== undefined) skipBecause(context, instance, because);
  return because !== undefined;
}

/** Records and reports that an instance is skipped. */
export function skipBecause(context: ApplyContext, instance: PlannedInstance, because: string): void {
  const { failureTracker, events, counter, shard } = context;
  if (shard?.repeated.has(instance)) {
    shard.abandon(instance);
    return;
  }
  failureTracker.recordSkip(instance, because);
  counter.recordSkip(instance);
  events({ kind: "apply_skipped", subject: instance.subject, because, at: now() });
}

type ApplyEventAction = Extract<Event, { kind: "apply_start" }>["action"];

/** Details about the completion of an instance's action, for the `apply_complete` event. */
interface ApplyCompletionDetails {
  /** Whether the resource was only removed from the state and left in place on the host. */
  readonly kept?: boolean;
  /** Whether an update turned out to be unnecessary. */
  readonly unchanged?: boolean;
  /** Whether a command step or a handler finished without running its command, because nothing needed to be done. */
  readonly idle?: boolean;
  /** Whether a command ran although its run condition skipped it in the plan. */
  readonly isUnplannedRun?: boolean;
  /** See `ApplyResponse.skipReason`. */
  readonly skipReason?: string | undefined;
  readonly report?: ApplyResponse["report"];
  readonly copies?: ApplyResponse["copies"];
  /** The action that was actually performed, if it differs from the action that was started. */
  readonly as?: ApplyEventAction;
  /** The attributes of the resource instance after the action. */
  readonly object?: Value;
}

/**
 * Emits the `apply_start` event for an instance.
 *
 * @param deposed the deposed key, if the action applies to a deposed object of the instance
 * @returns a function that emits the matching `apply_complete` or `apply_errored` event
 */
export function emitApplyStart(
  { events, shard }: ApplyContext,
  instance: PlannedInstance,
  action: ApplyEventAction,
  deposed?: string,
) {
  const { subject, type, existing, marks, decision } = instance;
  const isDeletion = action === "delete" || decision.removesFirst;
  const phase = isDeletion ? getDeletionPhase(decision, deposed) : "apply";
  shard?.track(instance, phase, "started");
  const at = now();
  const id = action === "create" ? undefined : getEventId(type, existing?.object, existing?.marks ?? []);
  const old = deposed === undefined ? {} : { deposed };
  const kept = action === "delete" && decision.keeps !== undefined ? ({ kept: true } as const) : {};
  events({
    kind: "apply_start",
    subject,
    id,
    action,
    at,
    ...old,
    ...kept,
    ...getRunsField(instance, action, instance.planned),
  });
  return (kind: "apply_complete" | "apply_errored", details: ApplyCompletionDetails = {}): void => {
    const {
      kept = false,
      unchanged,
      as = action,
      object,
      skipReason = decision.runEvidence?.obstacle?.reason,
    } = details;
    shard?.track(instance, phase, "ended");
    const end = now();
    const eventFields = {
      subject,
      action: as,
      at: end,
      elapsed: end - at,
      ...old,
      ...(details.report?.length && { report: details.report }),
      ...(details.copies?.length && { copies: details.copies }),
    };
    if (kind === "apply_complete")
      events({
        kind,
        ...eventFields,
        id: getEventId(type, object, marks),
        kept,
        ...(unchanged ? { unchanged } : getRunsField(instance, as, object)),
        ...(details.isUnplannedRun && { runs: true }),
        ...(details.idle && { runs: false }),
        ...(details.idle && details.as === undefined && skipReason !== undefined && { skipReason }),
        ...(subject.role !== "handler" &&
          object !== undefined &&
          wasSkipped(getFields(object)) &&
          hasUnknownCondition(instance.planned) && { skipped: true }),
      });
    else events({ kind, ...eventFields });
  };
}

/** Returns the `runs` field of a progress event for a handler, or for a command that `-adopt` planned to record. */
function getRunsField(instance: PlannedInstance, action: ApplyEventAction, object: Value | undefined) {
  const revision = object && getPath(object, at("revision"))?.data;
  const wasAdopted = typeof revision !== "string" || isOnboardedRevision(revision);
  if (instance.subject.role !== "handler")
    return action === "create" && isRecordedWithoutRunning(instance.decision) ? { runs: !wasAdopted } : {};
  const change = { ...toActionChange(instance), ...(action === "create" && object && { after: object }) };
  const runs = getHandlerRunsField(change, action, wasAdopted);
  return runs === undefined ? {} : { runs };
}

/** Checks whether a failure leaves the other steps of its host unaffected (rule X6). */
export const failsAlone = ({ decision }: PlannedInstance, diagnostics: readonly Diagnostic[]): boolean =>
  decision.isIsolated === true && !diagnostics.some(isConnectionFailure);

/**
 * Marks an instance as failed and reports its diagnostics. Later instances on the same host will be skipped, unless it
 * {@link failsAlone}.
 */
export function failInstance(
  context: ApplyContext,
  instance: PlannedInstance,
  diagnostics: readonly Diagnostic[],
): void {
  const all = locateDiagnostics(instance, diagnostics);
  const first = all.find(({ severity }) => severity === "error");
  const reason = first === undefined ? "failed" : failureReason(first);
  const because = `${instance.subject.address} failed`;
  if (failsAlone(instance, diagnostics)) {
    context.failureTracker.recordIsolatedFailure(instance, because);
    if (instance.decision.action !== "delete") keepPriorRevision(context, instance, instance);
  } else context.failureTracker.recordFailure(instance, because);
  context.counter.recordFailure(instance, reason);
  reportAll(context, explainCircuitOrder(instance, all, context.decided.others, context.loaded));
}

/**
 * Reports the errors of a step with `ignore_errors` as warnings. Later steps still run, unless they refer to the failed
 * step.
 */
export function ignoreFailure(
  context: ApplyContext,
  instance: PlannedInstance,
  plan: ApplyTimePlan,
  diagnostics: readonly Diagnostic[],
): void {
  keepPriorRevision(context, instance, plan);
  context.failureTracker.recordIgnoredFailure(instance, `${instance.subject.address} failed`);
  reportAll(
    context,
    locateDiagnostics(
      instance,
      diagnostics.map((diagnostic) => ({ ...diagnostic, severity: "warning" })),
    ),
  );
}

/**
 * Sets the attributes of a failed step that does not stop its host. Handlers are triggered when a step's `revision`
 * attribute changes, so the previous revision is kept (null for a new step).
 */
function keepPriorRevision(
  { values }: ApplyContext,
  { existing, decision, resource, key, type }: PlannedInstance,
  { planned, marks }: Pick<ApplyTimePlan, "planned" | "marks">,
): void {
  const before = decision.action === "update" ? getPath(existing!.object, at("revision")) : undefined;
  const object = setPath(planned, at("revision"), (revision) => before ?? nullValue(revision.type));
  values.set(resource, key, markedObject(type, object, marks));
}

/** Emits an event for each diagnostic and adds the diagnostics to the outcome. */
export function reportAll(
  { events, counter }: Pick<ApplyContext, "events" | "counter">,
  diagnostics: readonly Diagnostic[],
): void {
  for (const diagnostic of diagnostics) events({ kind: "diagnostic", diagnostic, at: now() });
  counter.reportAll(diagnostics);
}

/** Adds the address and source location of an instance to diagnostics. */
export const locateDiagnostics = (
  { subject, loaded }: PlannedInstance,
  diagnostics: readonly Diagnostic[],
): readonly Diagnostic[] =>
  diagnostics.map((diagnostic) => withInstanceLocation(subject, loaded?.resource, diagnostic));
