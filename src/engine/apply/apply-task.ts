/** @module Defines the tasks that an apply runs, and the plan data needed to schedule them. */

import type { StepBatchProviderMethods } from "../../core/index.ts";
import { isIdle } from "../../revision/forecast.ts";
import { getActionPhase } from "../../revision/handlers/maintenance-change.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import {
  isFinalRun,
  type PlannedDataSourceRead,
  type PlannedInstance,
  toActionChange,
} from "../plan/planned-instance.ts";
import { destroyDependencies, groupByResource } from "../plan/stored/destroy-order.ts";
import type { HostRolloutSchedule } from "../rollout/host-schedule.ts";
import type { TaskGroup } from "./task-scheduler.ts";

/**
 * A unit of work in an apply. It deletes a resource instance (`destroy`), creates or updates one (`apply`), reads a
 * data source (`read`), deletes a deposed or retired object (`destroy_deposed`), applies several steps together (`step_sequence`),
 * applies a step on several hosts together (`shared_run`), or starts the next batch of hosts in a rollout (`start_host_batch`).
 */
export type ApplyTask =
  | {
      readonly taskType: "destroy" | "apply" | "read" | "destroy_deposed";
      readonly instance: PlannedInstance;
    }
  | StepSequenceTask
  | SharedHandlerTask
  | SharedRunTask
  | { readonly taskType: "start_host_batch"; readonly fleet: HostRolloutSchedule; readonly batch: number };

/** A task that applies several adjacent steps together on one host, such as a series of package installs. */
export interface StepSequenceTask {
  readonly taskType: "step_sequence";
  /** The first element of `instances`. */
  readonly instance: PlannedInstance;
  readonly instances: readonly PlannedInstance[];
  /**
   * The total number of hosts on which this group of steps has changes. It is used to divide the parallelism limit
   * among them.
   */
  readonly hosts: number;
}

/** A task that applies the instances of one step in a batch of hosts at the same time, so that they can share a run. */
export interface SharedRunTask extends Pick<StepSequenceTask, "instance" | "instances"> {
  readonly taskType: "shared_run";
}

/** A task that runs a shared handler for one batch of hosts. */
export interface SharedHandlerTask {
  readonly taskType: "shared_handler";
  readonly instance: PlannedInstance;
  readonly batch: number;
  /** The notifying steps that change in this batch. */
  readonly steps: readonly PlannedInstance[];
  /** The notifying steps that change in any batch. It is set only in the last batch of the first and second runs. */
  readonly allSteps?: readonly PlannedInstance[];
  /** Set in the last batch if the handler must stay pending until a second run (rule C28). */
  readonly staysPending?: true;
  /** Set if the task follows the deletion of the deposed objects of `steps`. */
  readonly isSecondRun?: true;
}

export type ApplyTaskGroup = TaskGroup<ApplyTask>;

export interface TaskGraphInput {
  readonly loaded: LoadedConfiguration;
  readonly deletes: readonly PlannedInstance[];
  readonly others: readonly PlannedInstance[];
  readonly reads?: readonly PlannedDataSourceRead[];
  /** The rollout settings of each `circuit` block, keyed by block name. */
  readonly hostSchedules: ReadonlyMap<string, HostRolloutSchedule>;
  /** Returns the family of the steps that the provider can apply together. If it is absent, each step is applied separately. */
  readonly familyOf?: StepBatchProviderMethods["familyOf"] | undefined;
  /** Selects the instances that get a task for their create, update or read. The default is all of them. */
  readonly appliesNow?: (instance: PlannedInstance) => boolean;
}

/**
 * Returns the instances whose objects are deleted before any create or update starts. These are the removed instances,
 * the disabled steps (rule L5) and the destroy-before-create replacements. Replaced handlers, handlers with a final
 * run and the instances of retired hosts come later.
 */
export const listEarlyDeletions = ({
  deletes,
  others,
  loaded,
}: Omit<TaskGraphInput, "hostSchedules">): readonly PlannedInstance[] => [
  ...deletes.filter(
    (instance) =>
      !isLeftoverDeposed(instance, loaded) && !isFinalRun(instance) && !instance.decision.isRetired,
  ),
  ...others.filter((one) => one.decision.removesFirst || (isDeletedFirst(one) && !isDeletedLate(one))),
];

/** Returns the deletions on retired hosts, which follow all other tasks (rule C29). */
export const listRetirements = ({ deletes }: Pick<TaskGraphInput, "deletes">): readonly PlannedInstance[] =>
  deletes.filter(({ decision }) => decision.isRetired);

/** Returns, for each resource with deletions, the resources whose failed deletion on a host prevents its own. */
export const findDeleteDependencies = (work: Omit<TaskGraphInput, "hostSchedules">) =>
  destroyDependencies(groupByResource([...listEarlyDeletions(work), ...listRetirements(work)]), work.loaded);

const isDeletedFirst = ({ decision }: PlannedInstance): boolean =>
  decision.runsAhead || (decision.action === "replace" && decision.createFirst !== true);

/**
 * Checks whether the old instance of a handler only becomes pending when a notifying step starts, or in the handler's
 * own turn (rule C17). A maintenance action is deleted early, because that begins the maintenance (rule C16).
 */
export const isDeletedLate = (instance: PlannedInstance): boolean =>
  instance.subject.role === "handler" &&
  isDeletedFirst(instance) &&
  (isIdle(instance.decision) || getActionPhase(toActionChange(instance)) === undefined);

/** Returns the instances with a deposed object, which is deleted only after all dependents have been applied (rule U2). */
export const listDeposedDeletions = ({
  deletes,
  others,
  loaded,
}: Omit<TaskGraphInput, "hostSchedules">): readonly PlannedInstance[] => [
  ...deletes.filter((instance) => isLeftoverDeposed(instance, loaded)),
  ...others.filter(({ decision }) => decision.action === "replace" && decision.createFirst === true),
];

/**
 * Checks whether a planned deletion is for a deposed object that an earlier run left behind, and whose resource is
 * still in the configuration.
 */
const isLeftoverDeposed = (
  { deposed, resource }: PlannedInstance,
  { resources }: LoadedConfiguration,
): boolean => deposed !== undefined && resources.has(resource);

/** Returns the addresses of all resources that depend on a resource, directly or indirectly. */
export const listDependents = (address: string, { resources }: LoadedConfiguration): readonly string[] =>
  [...resources].filter(([, { allPredecessors }]) => allPredecessors.includes(address)).map(([name]) => name);
