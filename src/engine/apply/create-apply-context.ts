/** @module Builds the state that the tasks of an apply share. */

import { isLiveReadType } from "../../core/index.ts";
import { type CircuitOrder, getCircuitRank } from "../evaluate/circuit-order.ts";
import { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { createFunctions } from "../evaluate/names/functions.ts";
import type { ValueLoader } from "../evaluate/names/resource-value-store.ts";
import { ResourceValueStore } from "../evaluate/names/resource-value-store.ts";
import { createScopeFactory } from "../evaluate/names/scope-factory.ts";
import { isDroppedAttributeWarning } from "../evaluate/variables/dropped-attributes.ts";
import { indexByResource } from "../plan/change-reasons.ts";
import { markedObject, type PlannedInstance, toActionChange } from "../plan/planned-instance.ts";
import type { PlanningResult } from "../plan/planning-result.ts";
import { setUnappliedValue } from "../plan/unapplied-instances.ts";
import type { HostRolloutSchedule } from "../rollout/host-schedule.ts";
import { type ApplyContext, type ApplyOptions, reportAll } from "./apply-context.ts";
import { ApplyOutcomeCollector } from "./apply-outcome-collector.ts";
import { findDeleteDependencies } from "./apply-task.ts";
import { FailureTracker } from "./failure-tracker.ts";
import { FreezeGate } from "./freeze-gate.ts";
import { HandlerInvalidation } from "./handler-invalidation.ts";
import { getCircuitFleet } from "./instance-scheduling-groups.ts";
import { createLateConflictCheck } from "./late-conflicts.ts";
import { withForeignSteps } from "./shard-apply.ts";

/** Creates the context of an apply in which no task has run yet. */
export function createApplyContext(options: ApplyOptions): ApplyContext {
  const { loaded, decided, shard } = options;
  const values = new ResourceValueStore();
  // The results that the plan knows serve the other hosts even if the apply does not reach the read (rule L2).
  const plannedReads = indexByResource(decided.others.filter(hasPlannedResults));
  for (const [address, expansion] of decided.expansions) {
    const { type } = loaded.resources.get(address)!;
    // An invalid stored object stays unknown, which fails the instances that refer to it.
    const loadBypassed = decided.bypassed.createValueLoader(address, new DiagnosticCollector());
    const planned = plannedReads.get(address);
    const load: ValueLoader | undefined =
      shard || planned
        ? (key) => shard?.loadApplied(address, key) ?? toMarked(planned?.get(key)) ?? loadBypassed?.(key)
        : loadBypassed;
    values.declare(address, expansion, type.objectType, load);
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
    now: shard?.applyTime ?? new Date(),
  });
  const scopes = createScopeFactory(
    { ...loaded.evalContext, functions, fixed: new Map() },
    values,
    (problem) => {
      // The plan has already warned about dropped attributes.
      if (!isDroppedAttributeWarning(problem) && problems.report(problem)) reportAll(context, [problem]);
    },
  );
  const context: ApplyContext = {
    ...options,
    values,
    scopes,
    counter,
    freezes: options.includesFrozen
      ? undefined
      : new FreezeGate([...decided.deletes, ...decided.others], toGatedChange, loaded),
    // The steps of a procedure may undo each other.
    findLateConflicts: loaded.configuration.procedure ? () => [] : createLateConflictCheck(decided.others),
    invalidation: new HandlerInvalidation(withForeignSteps(options), options.store),
    failureTracker: new FailureTracker(
      shard?.members.map((subject) => ({ subject })) ?? [...decided.deletes, ...decided.others],
      listStopOnFailureCircuits(decided),
      loaded.circuitOrder.ranks,
    ),
    expansions: new Map(),
    deleteDependencies: shard?.deleteDependencies ?? findDeleteDependencies({ ...decided, loaded }),
    deposedKeys: new Map(),
    idleRevisions: new Set(),
    batches: groupByHostBatch(
      [...decided.deletes, ...decided.others],
      decided.hostSchedules,
      loaded.circuitOrder.ranks,
    ),
  };
  return context;
}

const hasPlannedResults = ({ type, decision }: PlannedInstance): boolean =>
  decision.action === "update" && isLiveReadType(type.name);

const toMarked = (instance: PlannedInstance | undefined) =>
  instance && markedObject(instance.type, instance.planned, instance.marks);

const toGatedChange = (instance: PlannedInstance) => ({
  ...instance.subject,
  ...toActionChange(instance),
  resource: instance.resource,
  login: instance.decision.action === "delete" ? instance.existing?.login : undefined,
});

/**
 * Returns the names of the `circuit` blocks with `on_failure = "stop"`, where a failure on one host stops all hosts.
 */
const listStopOnFailureCircuits = ({ hostSchedules }: PlanningResult): ReadonlySet<string> =>
  new Set(
    [...hostSchedules.values()].filter(({ onFailure }) => onFailure === "stop").map(({ circuit }) => circuit),
  );

/**
 * Groups resource instances by the rollout batch before which their host is checked. The keys come from {@link hostBatchKey}.
 *
 * @param hostSchedules the rollout settings of each `circuit` block, keyed by block name
 */
function groupByHostBatch(
  instances: readonly PlannedInstance[],
  hostSchedules: ReadonlyMap<string, HostRolloutSchedule>,
  ranks: CircuitOrder["ranks"],
): ReadonlyMap<string, readonly PlannedInstance[]> {
  const firstRanks = new Map<string | undefined, number>();
  for (const { subject, decision } of instances) {
    const rank = decision.action === "none" ? undefined : getCircuitRank(ranks, subject);
    if (rank !== undefined && rank < (firstRanks.get(subject.host) ?? ranks.size))
      firstRanks.set(subject.host, rank);
  }
  return Map.groupBy(instances, ({ subject: { circuit, host = "" } }) => {
    // A later check would mistake the changes of an earlier circuit for drift, such as the files of a new package.
    const isChangedEarlier = (firstRanks.get(host) ?? ranks.size) < (ranks.get(circuit ?? "") ?? 0);
    const batch = isChangedEarlier ? 0 : getCircuitFleet({ hostSchedules }, circuit)?.batchOf.get(host);
    return hostBatchKey(circuit, batch ?? 0);
  });
}

/**
 * Returns the map key for a batch of hosts in a rollout. The first batches of all rollouts share the key "first", which
 * is also used for resources that are not part of a rollout.
 */
export const hostBatchKey = (circuit: string | undefined, batch: number): string =>
  batch === 0 ? "first" : `${batch} ${circuit}`;
