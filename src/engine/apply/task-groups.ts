/**
 * @module Arranges the tasks of an apply into groups for {@link runGroups}. Deletions come first. Creates and updates
 * follow, ordered by step, by host batch or by host. Deposed objects are deleted next, and those of retired hosts last.
 */

import { findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { drainsRemovedHost, runsBeforeAction } from "../../revision/handlers/maintenance-change.ts";
import type { LoadedResource } from "../evaluate/load-configuration.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import { isFinalRun, toActionChange } from "../plan/planned-instance.ts";
import { isInSharedRun } from "../plan/shared-runs.ts";
import { destroyDependencies, groupByResource } from "../plan/stored/destroy-order.ts";
import type { HostRolloutSchedule } from "../rollout/host-schedule.ts";
import {
  type ApplyTask,
  type ApplyTaskGroup as Group,
  listDeposedDeletions,
  listEarlyDeletions,
  type TaskGraphInput,
} from "./apply-task.ts";
import {
  earlierCircuitsBarrierName,
  withCircuitBarriers,
  withLaterCircuits,
} from "./circuit-order/circuit-edges.ts";
import { buildDeposedGroups } from "./deposed-object-tasks.ts";
import { withFinalRuns } from "./final-run-tasks.ts";
import {
  allAppliedBarrierName,
  appliedBarrierName,
  applyGroupName,
  getCircuitFleet,
  getPartition,
  type InstanceSchedulingGroup,
  listPartitions,
} from "./instance-scheduling-groups.ts";
import { buildRetirementGroups } from "./retirement-tasks.ts";
import { buildSecondRunGroups } from "./second-run-tasks.ts";
import { listSharedHandlerTasks } from "./shared-handlers.ts";
import { createStepSequenceTasks, findStepSequences } from "./step-sequences/find-step-sequences.ts";

export function buildTaskGroups(work: TaskGraphInput): readonly Group[] {
  const deleteGroups = buildDeleteGroups(work);
  const applyGroups = withFinalRuns(buildApplyGroups(work), work, (circuit, batch) =>
    listBatchStart(getCircuitFleet(work, circuit), batch),
  );
  const deposedGroups = buildDeposedGroups(work);
  const retirementGroups = buildRetirementGroups(work, [...deleteGroups, ...applyGroups, ...deposedGroups]);
  const secondRuns = buildSecondRunGroups(applyGroups, [...deposedGroups, ...retirementGroups], work);
  const lateGroups = [...deposedGroups, ...secondRuns];
  const inBatches = [...deleteGroups, ...applyGroups, ...lateGroups.filter((one) => one.isInBatch)];
  return [
    ...buildGateGroups(inBatches, work),
    ...withCircuitBarriers(inBatches, work),
    ...lateGroups.filter((one) => !one.isInBatch),
    ...retirementGroups,
  ];
}

const deleteGroupName = (resource: string, batch: number): string => `end ${resource} ${batch}`;
const deletedBarrierName = (circuit: string, batch: number): string => `ended ${circuit} ${batch}`;
const gateName = (circuit: string, batch: number): string => `open ${circuit} ${batch}`;
const listGate = (fleet: HostRolloutSchedule | undefined, batch: number): readonly string[] =>
  fleet !== undefined && batch > 0 ? [gateName(fleet.circuit, batch)] : [];

/**
 * The name of the scheduler barrier that is reached when all deletions have finished. It does not cover rollouts with
 * several batches of hosts or with `before` actions, where each batch runs its own deletions.
 */
const allDeletedBarrier = "ended";

/**
 * Builds the task groups for deletions, ordered so that dependents are deleted first. In a rollout, each batch of hosts
 * runs its deletions when its turn comes, and tasks outside the rollout do not wait for them.
 */
function buildDeleteGroups(work: TaskGraphInput): readonly Group[] {
  const byResource = groupByResource(listEarlyDeletions(work));
  const dependents = withLaterCircuits(destroyDependencies(byResource, work.loaded), byResource, work);
  const groups: Group[] = [];
  const ended = new Map<string, string[]>([[allDeletedBarrier, []]]);
  // Removed hosts form the first batch. They are drained before any other circuit changes, because that circuit may
  // be the load balancer, which is about to drop them.
  const drainsFirst = (resource: string) =>
    byResource.get(resource)!.map(toActionChange).some(drainsRemovedHost);
  const draining = new Set([...byResource.keys()].filter(drainsFirst));
  const circuitOf = (resource: string) => byResource.get(resource)![0]!.subject.circuit;
  const losingHosts = new Set([...draining].map(circuitOf));
  const prerequisites = findDrainPrerequisites(work);
  // A rollout with a single batch keeps the usual order if another circuit removes an object that it may still use.
  for (const circuit of listCircuitsUsingRemovals(work, dependents, circuitOf))
    if (getCircuitFleet(work, circuit)?.batches === 1) prerequisites.delete(circuit);
  const deletesPerBatch = (circuit: string | undefined) =>
    (getCircuitFleet(work, circuit)?.batches ?? 1) > 1 || prerequisites.has(circuit);
  const lastDeletions = new Map([...dependents.keys()].map((resource) => [circuitOf(resource), resource]));
  const applying = listApplyingCircuits(work);
  // The batch counts of the rollouts that only delete, and whose groups are complete. Waiting for their last batch cannot
  // deadlock, because they wait for no update and no later deletion.
  const emptiedRollouts = new Map<string | undefined, number>();
  for (const [resource, before] of dependents) {
    const instances = byResource.get(resource)!;
    const circuit = circuitOf(resource);
    const rollouts = before.flatMap((other) => {
      const batches = emptiedRollouts.get(circuitOf(other));
      return batches === undefined ? [] : deleteGroupName(other, batches - 1);
    });
    const fleet = deletesPerBatch(circuit) ? getCircuitFleet(work, circuit) : undefined;
    const inBatches = fleet !== undefined;
    const isSameCircuit = (other: string) => circuitOf(other) === circuit;
    const waitsFor = before.filter(
      (other) => isSameCircuit(other) || draining.has(other) || !deletesPerBatch(circuitOf(other)),
    );
    const batches = Map.groupBy(instances, (instance) =>
      inBatches ? getPartition(instance, fleet).batch : 0,
    );
    for (let batch = 0; batch < (fleet?.batches ?? 1); batch++) {
      const name = deleteGroupName(resource, batch);
      const tasks = (batches.get(batch) ?? []).map(
        (instance): ApplyTask => ({ taskType: "destroy", instance }),
      );
      const after = waitsFor.map((other) => deleteGroupName(other, isSameCircuit(other) ? batch : 0));
      const circuits = batch === 0 && losingHosts.has(circuit) ? [] : (prerequisites.get(circuit) ?? []);
      groups.push({ name, after: [...after, ...rollouts, ...listGate(fleet, batch), ...circuits], tasks });
      const join = inBatches ? deletedBarrierName(fleet.circuit, batch) : allDeletedBarrier;
      ended.getOrInsert(join, []).push(name);
      if (inBatches && batch === 0 && draining.has(resource)) ended.get(allDeletedBarrier)!.push(name);
    }
    if (inBatches && lastDeletions.get(circuit) === resource && !applying.has(circuit))
      emptiedRollouts.set(circuit, fleet.batches);
  }
  return [
    ...groups,
    ...[...ended].map(([name, after]): Group => ({ name, after, tasks: [], isBarrier: true })),
  ];
}

/** Returns the circuits with a deletion that depends on an object that another circuit deletes or disables. */
function listCircuitsUsingRemovals(
  work: TaskGraphInput,
  dependents: ReadonlyMap<string, readonly string[]>,
  circuitOf: (resource: string) => string | undefined,
): readonly (string | undefined)[] {
  const disabled = work.others.filter(({ decision }) => decision.removesFirst);
  return [...new Set([...work.deletes, ...disabled].map(({ resource }) => resource))].flatMap((resource) =>
    (dependents.get(resource) ?? []).map(circuitOf).filter((circuit) => circuit !== circuitOf(resource)),
  );
}

/** Returns the circuits that have tasks after their deletions. */
function listApplyingCircuits(work: TaskGraphInput): ReadonlySet<string | undefined> {
  const changing = work.others.filter(({ decision }) => decision.action !== "none");
  const finalRuns = work.deletes.filter(isFinalRun);
  return new Set(
    [...changing, ...finalRuns, ...listDeposedDeletions(work)].map(({ subject }) => subject.circuit),
  );
}

/**
 * Returns the barriers that each rollout waits for before it drains a host for a change, keyed by circuit name. They are
 * those of the resources that the whole circuit depends on, and of the circuits that precede it on its hosts.
 * An earlier drain would last for as long as those take, and the `after` action of another circuit could end it before
 * this circuit changes the host.
 */
function findDrainPrerequisites(work: TaskGraphInput): Map<string | undefined, readonly string[]> {
  const { resources } = work.loaded;
  const drains = work.others.filter(
    (instance) => instance.subject.role === "handler" && runsBeforeAction(toActionChange(instance)),
  );
  const prerequisites = new Map<string | undefined, readonly string[]>();
  for (const circuit of new Set(drains.map(({ subject }) => subject.circuit))) {
    if (getCircuitFleet(work, circuit) === undefined) continue;
    const firstStep = [...resources.values()].find(
      ({ resource: { origin } }) => origin?.circuit === circuit && origin?.kind !== "facts",
    )!;
    const barriers = firstStep.allPredecessors.flatMap((address) => {
      const origin = resources.get(address)?.resource.origin;
      return origin?.circuit === circuit || origin?.sharesFacts
        ? []
        : allAppliedBarrierName(address, getCircuitFleet(work, origin?.circuit));
    });
    prerequisites.set(circuit, [...barriers, earlierCircuitsBarrierName(circuit)]);
  }
  return prerequisites;
}

type InstanceTask = Exclude<ApplyTask, { readonly taskType: "start_host_batch" }>;

const getTaskPartition = (
  task: InstanceTask,
  fleet: HostRolloutSchedule | undefined,
): InstanceSchedulingGroup =>
  task.taskType === "shared_handler"
    ? { batch: task.batch, host: undefined }
    : getPartition(task.instance, fleet);

/** Lists the first instance of every host before any second one, so that a waiting instance does not hold up other hosts. */
const interleaveHosts = (instances: readonly PlannedInstance[]): readonly PlannedInstance[] =>
  [...Map.groupBy(instances, ({ subject }) => subject.host).values()]
    .flatMap((onHost) => onHost.map((instance, position) => ({ instance, position })))
    .sort((a, b) => a.position - b.position)
    .map(({ instance }) => instance);

/** Returns one task for each batch of hosts and each key of the step's own `for_each`. */
const listSharedRuns = (
  all: readonly PlannedInstance[],
  fleet: HostRolloutSchedule | undefined,
): readonly InstanceTask[] =>
  [
    ...Map.groupBy(
      all.filter(isInSharedRun),
      (one) => `${getPartition(one, fleet).batch} ${one.subject.ownKey}`,
    ).values(),
  ].map((instances) => ({ taskType: "shared_run", instance: instances[0]!, instances }));

/** Returns the groups that precede the creates and updates of a host batch. */
const listBatchStart = (fleet: HostRolloutSchedule | undefined, batch: number): readonly string[] => [
  allDeletedBarrier,
  ...(fleet === undefined ? [] : [deletedBarrierName(fleet.circuit, batch)]),
  ...listGate(fleet, batch),
];

function buildApplyGroups(work: TaskGraphInput): readonly Group[] {
  const { loaded } = work;
  const unread = (work.reads ?? []).flatMap(({ instance, object }) =>
    object === undefined ? [instance] : [],
  );
  const changing = [...work.others.filter(({ decision }) => decision.action !== "none"), ...unread];
  const byResource = groupByResource(work.appliesNow ? changing.filter(work.appliesNow) : changing);
  const sequences = findStepSequences(work, byResource);
  const groups: Group[] = [];
  for (const [address, { resource, after }] of loaded.resources) {
    const fleet = resource.origin?.sharesFacts ? undefined : getCircuitFleet(work, resource.origin?.circuit);
    const taskType = resource.mode === "data" ? "read" : "apply";
    const isShared = resource.origin?.isShared === true;
    const instances = (byResource.get(address) ?? []).filter((one) => !isInSharedRun(one));
    const takesTurns = resource.origin?.isSequential || findAttribute(resource.body, "loop_lock");
    const own = sequences.has(address)
      ? createStepSequenceTasks(sequences.get(address)!)
      : (takesTurns ? interleaveHosts(instances) : instances).flatMap((instance): readonly InstanceTask[] =>
          isShared ? listSharedHandlerTasks(instance, work, fleet) : [{ taskType, instance }],
        );
    const tasks = Map.groupBy<string, InstanceTask>(
      [...own, ...listSharedRuns(byResource.get(address) ?? [], fleet)],
      (task) => applyGroupName(address, getTaskPartition(task, fleet)),
    );
    const partitions = listPartitions(isShared && fleet ? { ...fleet, order: "step" } : fleet);
    groups.push(...buildAppliedBarriers(address, partitions, fleet?.batches ?? 1));
    for (const partition of partitions) {
      const name = applyGroupName(address, partition);
      const before = after.flatMap((other) =>
        listPrerequisiteGroups(work, resource, partition, loaded.resources.get(other)),
      );
      groups.push({
        name,
        after: [...listBatchStart(fleet, partition.batch), ...before],
        tasks: tasks.get(name) ?? [],
      });
    }
  }
  return groups;
}

/**
 * Builds a scheduler barrier for each batch of hosts in a rollout. A barrier is reached once the resource has been
 * applied to that batch and all earlier batches.
 */
function buildAppliedBarriers(
  address: string,
  partitions: readonly InstanceSchedulingGroup[],
  batches: number,
): readonly Group[] {
  const after = Array.from({ length: batches }, (_, batch): string[] =>
    batch === 0 ? [] : [appliedBarrierName(address, batch - 1)],
  );
  for (const partition of partitions) after[partition.batch]!.push(applyGroupName(address, partition));
  return after.map((names, batch) => ({
    name: appliedBarrierName(address, batch),
    after: names,
    tasks: [],
    isBarrier: true,
  }));
}

/**
 * Returns the task groups to wait for before a resource can start on a given host or batch of hosts, based on its
 * dependency `other`.
 */
function listPrerequisiteGroups(
  work: TaskGraphInput,
  { origin }: LoadedResource["resource"],
  partition: InstanceSchedulingGroup,
  other: LoadedResource | undefined,
): readonly string[] {
  if (other === undefined) return [];
  const { address, origin: otherOrigin } = other.resource;
  if (otherOrigin?.sharesFacts) return [appliedBarrierName(address, 0)];
  const isSameCircuit = origin !== undefined && otherOrigin?.circuit === origin.circuit;
  if (!isSameCircuit) return [allAppliedBarrierName(address, getCircuitFleet(work, otherOrigin?.circuit))];
  // A `run_once` step runs on the first host only, but later steps on every host must wait for it. A shared handler
  // likewise waits for all hosts of a batch, and they all wait for it.
  return [
    otherOrigin.runOnce === true || otherOrigin.isShared || origin.isShared
      ? appliedBarrierName(address, partition.batch)
      : applyGroupName(address, partition),
  ];
}

/** Builds the task groups that start each batch of hosts in a rollout once the previous batch has finished. */
function buildGateGroups(groups: readonly Group[], { hostSchedules }: TaskGraphInput): readonly Group[] {
  const members = new Map<string, Set<string>>();
  for (const { name, tasks } of groups) {
    for (const task of tasks) {
      const next = task.taskType === "start_host_batch" ? undefined : nextGateName(task, hostSchedules);
      if (next === undefined) continue;
      members.getOrInsertComputed(next, () => new Set()).add(name);
    }
  }
  return [...hostSchedules.values()].flatMap((fleet) =>
    Array.from({ length: fleet.batches - 1 }, (_, i): Group => {
      const batch = i + 1;
      const name = gateName(fleet.circuit, batch);
      const before = batch > 1 ? [gateName(fleet.circuit, batch - 1)] : [];
      return {
        name,
        after: [...before, ...(members.get(name) ?? [])],
        tasks: [{ taskType: "start_host_batch", fleet, batch }],
      };
    }),
  );
}

/**
 * Returns the name of the task group that starts the next rollout batch, meaning the batch after the one that contains
 * this instance's host.
 */
function nextGateName(
  task: InstanceTask,
  hostSchedules: ReadonlyMap<string, HostRolloutSchedule>,
): string | undefined {
  const { circuit } = task.instance.subject;
  const fleet = circuit === undefined ? undefined : hostSchedules.get(circuit);
  return fleet && gateName(fleet.circuit, getTaskPartition(task, fleet).batch + 1);
}
