/**
 * @module Divides the task graph of a whole fleet into as few stages as possible.
 *
 * A task group normally starts a new stage, because it has to wait for earlier groups in other shards. It can join the
 * stage of those groups if they all run in its own shard, or if a single process would not make hosts wait for each
 * other either: within a step batch, and in a circuit with `order = "host"`.
 */

import {
  findDeleteDependencies,
  listEarlyDeletions,
  type TaskGraphInput,
} from "../../engine/apply/apply-task.ts";
import { getCircuitFleet } from "../../engine/apply/instance-scheduling-groups.ts";
import { buildTaskGroups } from "../../engine/apply/task-groups.ts";
import { type DependenciesByNode, sortTopologically } from "../../engine/graph/topological-sort.ts";
import type { PlannedInstance } from "../../engine/plan/planned-instance.ts";
import { getPhase, isSharedCleanupStep } from "../../engine/procedure/maintenance-windows.ts";
import { listInstanceMachines } from "./foreign-instance.ts";
import {
  type BatchStart,
  getStageKey,
  getTaskStageKey,
  type InstanceTask,
  type StageSchedule,
} from "./stage-schedule.ts";

export interface StageAssignment
  extends Pick<StageSchedule, "stageOf" | "batchStarts" | "deleteDependencies"> {
  readonly stages: readonly StageWork[];
}

/** The shards that have tasks in a stage. */
export interface StageWork {
  readonly shards: Set<string>;
  /** The first shard that changes each machine. */
  readonly machines: Map<string, string>;
  /** Whether two of the shards may change the same machine. */
  mayShareMachine: boolean;
}

export interface StageInput extends Omit<TaskGraphInput, "familyOf"> {
  readonly getShard: (instance: PlannedInstance) => string;
  /** Returns the family of a resource if its changes can be part of a step batch in every shard. */
  readonly getFamily: (resource: string) => string | undefined;
}

/** Describes the latest stage that a task group waits for or runs in, and the preceding tasks in that stage. */
interface StagePosition {
  readonly stage: number;
  /** Absent if no task precedes the group in that stage. */
  readonly tasks?: {
    /** The shard that runs all of the tasks, if there is only one. */
    readonly shard: string | undefined;
    /** The sequence of steps that contains all of the tasks, if each host may run it at its own pace. */
    readonly sequence: string | undefined;
  };
}

/** Assigns each task group to a stage. The groups must not form a cycle. */
export function assignStages(input: StageInput): StageAssignment {
  const groups = new Map(buildTaskGroups(withStepOrder(input)).map((group) => [group.name, group]));
  const { names } = sortTopologically(new Map([...groups].map(([name, { after }]) => [name, after])));
  const positions = new Map<string, StagePosition>();
  const stageOf = new Map<string, number>();
  const batchStarts: BatchStart[] = [];
  const deleteDependencies = findDeleteDependencies(input);
  const checking = listEarlyCheckingShards(input, deleteDependencies);
  const stages: StageWork[] = checking.size === 0 ? [] : [{ ...createStageWork(), shards: checking }];
  const start: StagePosition = { stage: stages.length };
  for (const group of names.flatMap((name) => groups.get(name) ?? [])) {
    const before = group.after.flatMap((name) => positions.get(name) ?? []).reduce(selectLater, start);
    const [task] = group.tasks;
    if (task === undefined) {
      positions.set(group.name, group.isBarrier ? withoutSequence(before) : before);
    } else if (task.taskType === "start_host_batch") {
      const stage = before.stage + 1;
      batchStarts.push({ circuit: task.fleet.circuit, batch: task.batch, stage });
      positions.set(group.name, { stage });
    } else {
      const instances = (group.tasks as readonly InstanceTask[]).map(({ instance }) => instance);
      const position = placeAfter(before, instances, getSequence(input, task), input);
      positions.set(group.name, position);
      stageOf.set(getTaskStageKey(input, task), position.stage);
      while (stages.length <= position.stage) stages.push(createStageWork());
      for (const instance of instances) addWork(stages[position.stage]!, instance, input.getShard(instance));
    }
  }
  if (input.loaded.configuration.procedure !== undefined) adaptToProcedure(input, stages, stageOf);
  return { stages, stageOf, deleteDependencies, batchStarts: batchStarts.sort((a, b) => a.stage - b.stage) };
}

/** Accounts for the instances that a procedure runs later than its task graph reaches them. */
function adaptToProcedure(input: StageInput, stages: StageWork[], stageOf: Map<string, number>): void {
  const changing = input.others.filter(({ decision }) => decision.action !== "none");
  const getKey = (instance: PlannedInstance) => getStageKey(input, instance, "apply");
  // The `before` actions of a host run in the stage of its first change.
  if (changing.some((one) => getPhase(one) === "before" && one.loaded!.resource.origin!.runOn !== undefined))
    for (const step of changing)
      if (getPhase(step) === undefined) stages[stageOf.get(getKey(step))!]!.mayShareMachine = true;
  const last = createStageWork();
  for (const step of changing.filter(isSharedCleanupStep)) {
    stageOf.set(getKey(step), stages.length);
    addWork(last, step, input.getShard(step));
  }
  if (last.shards.size > 0) stages.push(last);
}

/**
 * Returns the shards that must check their hosts in a stage of their own. A host that has changed since the plan fails
 * its update of a resource, and that blocks the deletions that follow the resource, although they precede all updates.
 * It also blocks the first half of a later replacement, which may take a host out of service.
 */
function listEarlyCheckingShards(input: StageInput, deleteDependencies: DependenciesByNode): Set<string> {
  const prerequisites = new Set([...deleteDependencies.values()].flat());
  const deletions = new Set(listEarlyDeletions(input));
  const replaced = new Set(
    [...deletions]
      .filter(({ decision }) => decision.action === "replace" || decision.runsAhead)
      .map(({ loaded }) => loaded!),
  );
  const predecessors = new Set([...replaced].flatMap(({ allPredecessors }) => allPredecessors));
  const mayBlock = (one: PlannedInstance): boolean =>
    predecessors.has(one.resource) ||
    (prerequisites.has(one.resource) && one.existing !== undefined && !deletions.has(one));
  const updates = input.others.filter((one) => one.decision.action !== "none" && mayBlock(one));
  const involved = new Set([...updates, ...deletions].map(input.getShard));
  return new Set(involved.size > 1 ? updates.map(input.getShard) : []);
}

export const createStageWork = (): StageWork => ({
  shards: new Set(),
  machines: new Map(),
  mayShareMachine: false,
});

/** Avoids one task group for each host. {@link getSequence} restores the independence of the hosts. */
export const withStepOrder = <T extends Pick<TaskGraphInput, "hostSchedules">>(input: T): T => ({
  ...input,
  hostSchedules: new Map(
    [...input.hostSchedules].map(([name, schedule]) => [name, { ...schedule, order: "step" }]),
  ),
});

/** A barrier makes all hosts wait for each other, unlike the empty group of an unchanged step. */
const withoutSequence = ({ stage, tasks }: StagePosition): StagePosition =>
  tasks === undefined ? { stage } : { stage, tasks: { ...tasks, sequence: undefined } };

function selectLater(a: StagePosition, b: StagePosition): StagePosition {
  if (a.stage !== b.stage) return a.stage > b.stage ? a : b;
  if (a.tasks === undefined || b.tasks === undefined) return a.tasks === undefined ? b : a;
  const shard = a.tasks.shard === b.tasks.shard ? a.tasks.shard : undefined;
  const sequence = a.tasks.sequence === b.tasks.sequence ? a.tasks.sequence : undefined;
  return { stage: a.stage, tasks: { shard, sequence } };
}

function placeAfter(
  before: StagePosition,
  instances: readonly PlannedInstance[],
  sequence: string | undefined,
  { getShard }: StageInput,
): StagePosition {
  const [first, second] = new Set(instances.map(getShard));
  const shard = second === undefined ? first : undefined;
  const { stage, tasks } = before;
  const joins =
    tasks === undefined ||
    (shard !== undefined && tasks.shard === shard) ||
    (sequence !== undefined && tasks.sequence === sequence);
  return selectLater(before, { stage: joins ? stage : stage + 1, tasks: { shard, sequence } });
}

/** Names the sequence of steps that a task belongs to, or returns undefined if hosts wait for each other before it. */
function getSequence(input: StageInput, { taskType, instance }: InstanceTask): string | undefined {
  const { circuit, host = "" } = instance.subject;
  const schedule = getCircuitFleet(input, circuit);
  if (taskType !== "apply" || circuit === undefined || schedule?.onFailure === "stop") return undefined;
  const family = schedule?.order === "host" ? "all steps" : input.getFamily(instance.resource);
  return family && JSON.stringify([circuit, schedule?.batchOf.get(host) ?? 0, family]);
}

function addWork(work: StageWork, instance: PlannedInstance, shard: string): void {
  work.shards.add(shard);
  // The target of `run_on` may have a name that no other instance uses for the same machine.
  work.mayShareMachine ||= instance.loaded?.resource.origin?.runOn !== undefined;
  for (const machine of listInstanceMachines(instance)) {
    work.machines.getOrInsert(machine, shard);
    work.mayShareMachine ||= work.machines.get(machine) !== shard;
  }
}
