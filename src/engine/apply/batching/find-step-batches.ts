/**
 * @module Finds step batches: adjacent steps of a similar type, such as several packages, that can be sent to a host
 * together. Hosts do not wait for each other between the steps of a batch.
 */
import { instanceAddress } from "../../../values/address.ts";
import { groupBy } from "../../../values/group-by.ts";
import { isWhollyKnown } from "../../../values/nested-values.ts";
import type { LoadedResource } from "../../evaluate/load-configuration.ts";
import type { PlannedInstance } from "../../plan/planned-instance.ts";
import type { StepBatchTask, TaskGraphInput } from "../apply-task.ts";

interface StepBatch {
  readonly family: string;
  /** The address of the first resource in this group of batched steps. */
  readonly head: string;
  /**
   * The addresses of the batched resources, plus all resources that are guaranteed to finish before the batch starts.
   */
  readonly covered: Set<string>;
  /** The addresses of the batched resources that have planned changes. */
  readonly changing: Set<string>;
  /** The host name of each resource instance with planned changes, keyed by instance address. */
  readonly hosts: Map<string, string | undefined>;
}

/**
 * Finds runs of adjacent steps in a plan that can be sent to a host as one batch.
 *
 * @param withWork the instances with planned changes, keyed by resource address
 * @returns a map from the address of each batch's first resource to all instances in the batch, in order. The other
 *   resources in a batch map to empty lists.
 */
export function findStepBatches(
  work: TaskGraphInput,
  withWork: ReadonlyMap<string, readonly PlannedInstance[]>,
): ReadonlyMap<string, readonly PlannedInstance[]> {
  if (work.stepBatches === undefined) return new Map();
  const open = new Map<string, StepBatch>();
  const all = new Set<StepBatch>();
  for (const [address, loaded] of work.loaded.resources) {
    const circuit = loaded.resource.origin?.circuit;
    if (circuit === undefined || work.hostSchedules.get(circuit)?.onFailure === "stop") continue;
    const instances = withWork.get(address) ?? [];
    const last = open.get(circuit);
    open.delete(circuit);
    const family = instances.length === 0 ? last?.family : getStepFamily(work, loaded, instances);
    if (family === undefined) continue;
    const stepBatch =
      last?.family === family && canJoinStepBatch(last, loaded, instances)
        ? last
        : startStepBatch(family, loaded);
    open.set(circuit, stepBatch);
    all.add(stepBatch);
    stepBatch.covered.add(address);
    if (instances.length > 0) stepBatch.changing.add(address);
    for (const { subject } of instances) stepBatch.hosts.set(subject.address, subject.host);
  }
  const found = new Map<string, readonly PlannedInstance[]>();
  for (const { head, changing } of all) {
    for (const address of changing) found.set(address, []);
    found.set(
      head,
      [...changing].flatMap((address) => withWork.get(address)!),
    );
  }
  return found;
}

/** Splits a group of batched steps into one task per host. */
export function createStepBatchTasks(all: readonly PlannedInstance[]): readonly StepBatchTask[] {
  const byHost = [...groupBy(all, ({ subject }) => subject.host).values()];
  return byHost.map((instances) => ({
    taskType: "step_batch",
    instance: instances[0]!,
    instances,
    hosts: byHost.length,
  }));
}

const startStepBatch = (family: string, { resource, allPredecessors }: LoadedResource): StepBatch => ({
  family,
  head: resource.address,
  covered: new Set(allPredecessors),
  changing: new Set(),
  hosts: new Map(),
});

/**
 * Returns a resource's batching key. Adjacent steps with the same key can be sent to a host together. Returns undefined
 * if the resource cannot be batched, for example because it has retries, postconditions or unknown values.
 */
export function getStepFamily(
  { stepBatches }: Pick<TaskGraphInput, "stepBatches">,
  { resource, lifecycle }: LoadedResource,
  instances: readonly PlannedInstance[],
): string | undefined {
  const { role, runOnce, runOn, retries, ignoreErrors, isSequential } = resource.origin!;
  if (role !== "step" || runOnce || runOn || retries || ignoreErrors || isSequential) return undefined;
  if (lifecycle.preconditions.length + lifecycle.postconditions.length > 0) return undefined;
  const of = ({ type, config, planned, decision }: PlannedInstance) =>
    isWhollyKnown(config) && !decision.createFirst ? stepBatches!.familyOf(type.name, planned) : undefined;
  const family = of(instances[0]!);
  return family !== undefined && instances.every((one) => of(one) === family) ? family : undefined;
}

/**
 * Checks whether a resource can be added to a batch of steps. It must not depend on anything that may still be running
 * outside the batch, or use a value that the batch changes on another host.
 */
function canJoinStepBatch(
  { head, covered, changing, hosts }: StepBatch,
  { after, allPredecessors }: LoadedResource,
  instances: readonly PlannedInstance[],
): boolean {
  const staysOnHost = ({ accesses, subject }: PlannedInstance) =>
    accesses.every(
      ({ resource, of, key, host }) =>
        !changing.has(resource) ||
        (of === "all" ? host : (hosts.get(instanceAddress(resource, key)) ?? subject.host)) === subject.host,
    );
  return (
    allPredecessors.includes(head) &&
    after.every((other) => covered.has(other)) &&
    instances.every(staysOnHost)
  );
}
