/**
 * @module Applies a plan (rule X7). Deletions run first, in reverse dependency order. Creates and updates follow in
 * dependency order, and deposed objects are deleted last. Each result is saved to the state immediately.
 */

import { setTimeout as delay } from "node:timers/promises";
import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { internalErrorDiagnostic } from "../../diagnostics/internal-error.ts";
import { resourceAddress, splitResourceAddress } from "../../values/address.ts";
import { groupBy } from "../../values/group-by.ts";
import { isNull, unknownValue, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import type { ApplyOutcome } from "../apply-outcome.ts";
import { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import type { HostRolloutSchedule } from "../evaluate/hosts/host-schedule.ts";
import { createFunctions } from "../evaluate/names/functions.ts";
import { ResourceValueStore } from "../evaluate/names/resource-value-store.ts";
import { createScopeFactory } from "../evaluate/names/scope-factory.ts";
import { withMaintenanceOutcome } from "../maintenance/maintenance-outcome.ts";
import { evaluateCheckBlocks, variableCheckResults } from "../plan/checks/checks.ts";
import { listCheckables } from "../plan/checks/configured-checks.ts";
import { conditionResult } from "../plan/checks/instance-conditions.ts";
import { evaluateOutputConditions } from "../plan/checks/output-conditions.ts";
import { evaluateOutputs } from "../plan/outputs.ts";
import { markedObject, type PlannedInstance } from "../plan/planned-instance.ts";
import type { PlanningResult } from "../plan/planning-result.ts";
import { readData } from "../plan/read-data-source.ts";
import { destroyDependencies, groupByResource } from "../plan/stored/destroy-order.ts";
import { refreshedToStateInstance } from "../plan/stored/refresh.ts";
import { setUnappliedValue } from "../plan/unapplied-instances.ts";
import {
  type AggregateCheckResult,
  type CheckResult,
  groupCheckResults,
  serializeCheckResults,
} from "../state/check-results.ts";
import type { StateOutput } from "../state/state.ts";
import { encodeOutput, outputValue, outputValues } from "../state/stored-object.ts";
import {
  type ApplyContext,
  type ApplyOptions,
  failInstance,
  getStopReason,
  locateDiagnostics,
  reportAll,
  skipIfBlocked,
} from "./apply-context.ts";
import { applyInstance, resolveCurrentSelf } from "./apply-instance.ts";
import { ApplyOutcomeCollector } from "./apply-outcome-collector.ts";
import { type ApplyTask, listEarlyDeletions } from "./apply-task.ts";
import { applyStepBatch } from "./batching/apply-step-batch.ts";
import { createServiceWatches } from "./batching/service-monitors.ts";
import { destroyDeposed, destroyInstance } from "./destroy-instance.ts";
import { createDurableEvents } from "./durable-events.ts";
import { FailureTracker } from "./failure-tracker.ts";
import { HandlerInvalidation } from "./handler-invalidation.ts";
import { getCircuitFleet } from "./instance-scheduling-groups.ts";
import { withPendingHandlers } from "./pending-handlers.ts";
import { readAgain, runPreflightCheck } from "./preflight.ts";
import { withLateReads } from "./retry-failed-reads.ts";
import { applySharedHandler } from "./shared-handlers.ts";
import { buildTaskGroups } from "./task-groups.ts";
import { runGroups } from "./task-scheduler.ts";

/** Applies a plan. Host and state errors are reported in the outcome and never reject the promise. */
export async function applyPlan(options: ApplyOptions): Promise<ApplyOutcome> {
  const { decided, store, provider, signal } = options;
  // On Ctrl-C, stop polling and sleeping, but let operations that are already running on hosts finish.
  signal?.addEventListener("abort", () => provider.stop(), { once: true });
  const events = createDurableEvents(store, options.events);
  const context = createApplyContext({ ...options, events: events.emit });
  storeRefreshed(context);
  await blockChangedHosts(context, hostBatchKey(undefined, 0));
  const work = buildTaskGroups({ ...decided, loaded: options.loaded, stepBatches: provider.stepBatches });
  const watches = createServiceWatches(decided);
  await runGroups(work, options.parallelism, (task) =>
    watches.runAfterWatches(task, (onWatching) => runTask(context, task, onWatching)),
  );
  await watches.waitForAll();
  await options.afterLastTask?.(context);
  const { mode, isPartial = false } = decided.plan;
  if (mode === "normal" || (mode === "destroy" && !isPartial)) storeOutputs(context);
  storeChecks(context);
  store.reencrypt();
  const closed = await store.close();
  reportAll({ ...context, events: options.events }, [...closed, ...(await events.finish())]);
  const outcome = withPendingHandlers(
    withMaintenanceOutcome(
      { ...context.counter.outcome(outputValues(store.state.outputs)), ...findUnrecordedHandlers(context) },
      decided.plan,
    ),
    decided.plan,
    options.loaded,
  );
  const unread = new Map(
    decided.others.filter(({ existing }) => existing?.unreached).map((one) => [one.subject.address, one]),
  );
  return withLateReads(outcome, decided.plan, ({ address }) => {
    const instance = unread.get(address);
    return instance && readAgain(instance, provider);
  });
}

function findUnrecordedHandlers({ decided, store }: ApplyContext): Pick<ApplyOutcome, "unrecordedHandlers"> {
  const unrecordedHandlers = decided.others
    .filter(
      ({ subject, resource, key }) =>
        subject.role === "handler" && store.state.get(resource, key) === undefined,
    )
    .map(({ subject }) => subject.address);
  return unrecordedHandlers.length === 0 ? {} : { unrecordedHandlers };
}

function createApplyContext(options: ApplyOptions): ApplyContext {
  const { loaded, decided } = options;
  const values = new ResourceValueStore();
  for (const [address, expansion] of decided.expansions) {
    const { type, decoder } = loaded.resources.get(address)!;
    // An invalid stored object stays unknown, which fails the instances that refer to it.
    const load = decided.bypassed.createValueLoader(address, new DiagnosticCollector());
    values.declare(address, expansion, type.objectType, decoder.usesSshSettings, load);
  }
  for (const { resource, key, type, decision, planned, marks } of decided.others) {
    if (decision.action === "none") values.set(resource, key, markedObject(type, planned, marks));
  }
  for (const { instance, object } of decided.reads)
    if (object !== undefined) values.set(instance.resource, instance.key, object);
  for (const [step, value] of decided.skippedRunOnceSteps)
    values.set(step.loaded.resource.address, step.key, value);
  for (const instance of decided.unappliedNotifiers) setUnappliedValue(values, instance);
  const counter = new ApplyOutcomeCollector();
  const problems = new DiagnosticCollector();
  const functions = createFunctions(loaded.configuration.directory, {
    planTime: loaded.planTime,
    now: new Date(),
  });
  const scopes = createScopeFactory(
    { ...loaded.evalContext, functions, fixed: new Map() },
    values,
    (problem) => {
      if (problems.report(problem)) reportAll(context, [problem]);
    },
  );
  const context: ApplyContext = {
    ...options,
    values,
    scopes,
    counter,
    invalidation: new HandlerInvalidation(decided, options.store),
    failureTracker: new FailureTracker(
      [...decided.deletes, ...decided.others],
      listStopOnFailureCircuits(decided),
    ),
    expansions: new Map(),
    deleteDependencies: destroyDependencies(
      groupByResource(listEarlyDeletions({ ...decided, loaded })),
      loaded,
    ),
    deposedKeys: new Map(),
    idleRevisions: new Set(),
    batches: groupByHostBatch([...decided.deletes, ...decided.others], decided.hostSchedules),
  };
  return context;
}

/**
 * Returns the names of the `circuit` blocks with `on_failure = "stop"`, where a failure on one host stops all hosts.
 */
const listStopOnFailureCircuits = ({ hostSchedules }: PlanningResult): ReadonlySet<string> =>
  new Set(
    [...hostSchedules.values()].filter(({ onFailure }) => onFailure === "stop").map(({ circuit }) => circuit),
  );

const instanceTaskRunners = {
  destroy: destroyInstance,
  apply: applyInstance,
  read: readInstance,
  destroy_deposed: destroyDeposed,
};

/**
 * Runs one task. An unexpected exception fails only that instance, so that the results of other tasks are still saved.
 */
async function runTask(context: ApplyContext, work: ApplyTask, onWatching?: () => void): Promise<void> {
  if (work.taskType === "start_host_batch") {
    if (!(await startHostBatch(context, work.fleet, work.batch))) return;
    return blockChangedHosts(context, hostBatchKey(work.fleet.circuit, work.batch));
  }
  if (work.taskType === "step_batch")
    return applyStepBatch(context, work, (instance) => runTask(context, { taskType: "apply", instance }));
  const { instance, taskType } = work;
  try {
    if (taskType === "shared_handler") return await applySharedHandler(context, work);
    const run = (taskType === "apply" && context.applyInstance) || instanceTaskRunners[taskType];
    await run(context, instance, onWatching);
  } catch (error) {
    failInstance(context, instance, [internalErrorDiagnostic(error)]);
  }
}

/**
 * Refreshes a batch of hosts just before changing them. Any host that has drifted since the plan was created is
 * reported as failed and left unchanged (rule P5).
 */
async function blockChangedHosts(context: ApplyContext, batch: string): Promise<void> {
  const instances = context.batches.get(batch) ?? [];
  if (getStopReason(context) !== undefined) return;
  const failures = await runPreflightCheck(instances, context.provider);
  // If the run was interrupted during the drift check, do not report the resulting connection errors as failures.
  if (getStopReason(context) !== undefined) return;
  for (const { instance, diagnostics } of failures) {
    failInstance(context, instance, diagnostics);
    context.failureTracker.blockHost(
      instance,
      `${instance.subject.address} changed on the host after the plan was created`,
    );
  }
}

/** Saves moves, imports and refresh results to the state before any change is applied. */
function storeRefreshed({ decided, loaded, store, counter }: ApplyContext): void {
  for (const { from, to } of decided.moves.values()) {
    const unsettled = store.begun.isUpdating(from.resource, from.key);
    for (const object of store.state.objects(from.resource, from.key)) {
      store.remove(from.resource, from.key, object.deposed);
      store.put(to.type, to.name, { ...object, key: to.key }, to.module);
    }
    if (unsettled) store.beginUpdate(resourceAddress(to), to.key);
  }
  for (const [address, instances] of decided.interruptedCreates) {
    for (const { key, object } of instances.values()) if (isNull(object)) store.settle(address, key);
  }
  for (const { resource, key, object, stored } of decided.deposed)
    if (isNull(object)) store.remove(resource, key, stored.deposed);
  // An invalid object of an unselected host is left as it is. A run that includes the host reports it.
  const outdated = decided.bypassed.loadOutdated(new DiagnosticCollector());
  for (const instances of [...[...decided.refreshed.values()].map((byKey) => byKey.values()), outdated]) {
    for (const refreshed of instances) {
      const { resource: address, key, type, object, changed, importing } = refreshed;
      if (!changed) continue;
      if (importing !== undefined) counter.count("imported");
      const { module, name } = splitResourceAddress(address);
      if (isNull(object)) {
        const begun = store.begun.resources.get(address)?.instances.get(key);
        store.remove(address, key);
        // The resource in the state no longer exists on the host, but an interrupted run may have created its
        // replacement. Keep the crash recovery journal entry so that the replacement is still tracked.
        if (begun !== undefined) store.begin(type.name, name, begun, module);
        continue;
      }
      const unsettled = store.begun.isUpdating(address, key);
      store.put(type.name, name, refreshedToStateInstance(refreshed, loaded), module);
      // If an earlier update was interrupted, keep the instance flagged as partially updated. Only a successful apply
      // may clear that flag, not a refresh.
      if (unsettled) store.beginUpdate(address, key);
    }
  }
}

/** Evaluates the outputs and saves them. An output that refers to a failed instance keeps its previous value. */
function storeOutputs(context: ApplyContext): void {
  const { decided, loaded, store, scopes } = context;
  const problems = new DiagnosticCollector();
  const failedOutputs = decided.plan.mode === "destroy" ? [] : findFailedOutputs(context, problems);
  const values: ReadonlyMap<string, Value> =
    decided.plan.mode === "destroy" ? new Map() : evaluateOutputs(scopes, loaded, problems);
  reportAll(context, problems.all);
  const before = store.state.outputs;
  const after = new Map<string, StateOutput>();
  for (const [name, value] of values) {
    if (failedOutputs.includes(name)) {
      if (before.has(name)) after.set(name, before.get(name)!);
      continue;
    }
    const sensitive = loaded.configuration.outputs.get(name)?.sensitive ?? false;
    const output = encodeOutput(value, sensitive) ?? before.get(name);
    if (output !== undefined) after.set(name, output);
  }
  if (!areOutputsEqual(before, after)) store.setOutputs(after);
}

/** Returns the names of outputs whose preconditions fail. These outputs keep their previous values. */
function findFailedOutputs(
  { scopes, loaded }: ApplyContext,
  problems: DiagnosticCollector,
): readonly string[] {
  return evaluateOutputConditions(scopes, loaded).flatMap(({ output, diagnostics }) => {
    problems.reportAll(diagnostics);
    return diagnostics.length > 0 && output !== undefined ? [output] : [];
  });
}

/**
 * Saves the results of checks and conditions. They are re-evaluated after a normal apply, and copied from the plan in
 * other modes.
 */
function storeChecks(context: ApplyContext): void {
  const { decided, store } = context;
  const checks = decided.plan.mode === "normal" ? evaluateChecks(context) : (decided.plan.checks ?? []);
  const text = serializeCheckResults(checks);
  if (!isSameJson(text, store.state.checkResults)) store.setCheckResults(text);
}

function evaluateChecks(context: ApplyContext): readonly AggregateCheckResult[] {
  const { scopes, loaded, decided } = context;
  const isWhole = decided.plan.isPartial !== true;
  const checkResults = isWhole ? evaluateCheckBlocks(scopes, loaded) : [];
  reportAll(
    context,
    checkResults.flatMap(({ diagnostics }) => diagnostics),
  );
  const results = [
    ...checkResults,
    ...variableCheckResults(scopes, loaded),
    ...(isWhole ? evaluateOutputConditions(scopes, loaded) : []),
    ...evaluateInstanceConditions(context),
  ];
  return groupCheckResults(results, listCheckables(loaded), isWhole ? "pass" : "unknown");
}

/**
 * Re-evaluates the preconditions and postconditions of all resource instances. Unchanged instances are included,
 * because their conditions may refer to values that this apply changed.
 */
function evaluateInstanceConditions(context: ApplyContext): readonly CheckResult[] {
  const { decided, scopes, values } = context;
  return decided.others.flatMap((instance) => {
    const { loaded, self, resource, key, subject, type, decision } = instance;
    if (loaded === undefined || instance.conditions === undefined) return [];
    const object = values.instance(resource, key) ?? unknownValue(type.objectType);
    const result = conditionResult(loaded, self, { address: subject.address, object }, scopes);
    if (result === undefined) return [];
    if (decision.action === "none") reportAll(context, locateDiagnostics(instance, result.diagnostics));
    return [result];
  });
}

/** Compares two JSON strings, ignoring whitespace. JSON that was read from a state file is formatted differently. */
const isSameJson = (a: string, b: string): boolean =>
  a === b || JSON.stringify(JSON.parse(a)) === JSON.stringify(JSON.parse(b));

function areOutputsEqual(a: ReadonlyMap<string, StateOutput>, b: ReadonlyMap<string, StateOutput>): boolean {
  return (
    a.size === b.size && [...a].every(([name, output]) => b.has(name) && isSameOutput(output, b.get(name)!))
  );
}

function isSameOutput(a: StateOutput, b: StateOutput): boolean {
  const [left, right] = [outputValue(a), outputValue(b)];
  return a.sensitive === b.sensitive && left !== undefined && right !== undefined && valuesEqual(left, right);
}

/**
 * Groups resource instances by the rollout batch of their host. The keys come from {@link hostBatchKey}.
 *
 * @param hostSchedules the rollout settings of each `circuit` block, keyed by block name
 */
const groupByHostBatch = (
  instances: readonly PlannedInstance[],
  hostSchedules: ReadonlyMap<string, HostRolloutSchedule>,
): ReadonlyMap<string, readonly PlannedInstance[]> =>
  groupBy(instances, ({ subject: { circuit, host = "" } }) =>
    hostBatchKey(circuit, getCircuitFleet({ hostSchedules }, circuit)?.batchOf.get(host) ?? 0),
  );

/**
 * Returns the map key for a batch of hosts in a rollout. The first batches of all rollouts share the key "first", which
 * is also used for resources that are not part of a rollout.
 */
const hostBatchKey = (circuit: string | undefined, batch: number): string =>
  batch === 0 ? "first" : `${batch} ${circuit}`;

/**
 * Reads a data source that was deferred until apply. Its value stays unknown if a targeted run excludes one of its
 * dependencies.
 */
async function readInstance(context: ApplyContext, instance: PlannedInstance): Promise<void> {
  const loaded = instance.loaded!;
  if (skipIfBlocked(context, instance, loaded.allPredecessors)) return;
  const self = resolveCurrentSelf(context, instance);
  const { object, diagnostics } = await readData({ loaded, self }, context.scopes, context.provider);
  if (hasErrors(diagnostics)) return failInstance(context, instance, diagnostics);
  reportAll(context, locateDiagnostics(instance, diagnostics));
  if (object !== undefined) context.values.set(instance.resource, instance.key, object);
}

/**
 * Waits for the configured `pause` before the next batch of hosts starts. If too many hosts have failed, aborts the
 * rollout instead.
 *
 * @returns whether the batch may start
 */
async function startHostBatch(
  { failureTracker, signal }: ApplyContext,
  { circuit, maxFailures, pause }: HostRolloutSchedule,
  batch: number,
): Promise<boolean> {
  const failed = failureTracker.countFailedHosts(circuit);
  if (failed > maxFailures) {
    const hosts = failed === 1 ? "1 host" : `${failed} hosts`;
    failureTracker.stop(circuit, `the rollout stopped before batch ${batch + 1} because ${hosts} failed`);
    return false;
  }
  if (pause > 0) await delay(pause, undefined, { signal }).catch(() => undefined);
  return true;
}
