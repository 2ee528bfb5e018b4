/**
 * @module Finds step batches: adjacent steps of a similar type, such as several packages, that can be sent to a host
 * together. Hosts do not wait for each other between the steps of a batch.
 */
import { instanceAddress } from "../../../values/address.ts";
import { groupBy } from "../../../values/group-by.ts";
import { isWhollyKnown } from "../../../values/nested-values.ts";
import { unpack } from "../../../values/packed-value.ts";
import type { LoadedResource } from "../../evaluate/load-configuration.ts";
import type { PlannedInstance } from "../../plan/planned-instance.ts";
import type { StepBatchTask, TaskGraphInput } from "../apply-task.ts";

interface StepBatch {
  readonly family: string;
  /** The address of the first resource in the step batch. */
  readonly head: string;
  /** The addresses of the resources in the step batch, and of all resources that finish before the batch starts. */
  readonly covered: Set<string>;
  /** The addresses of the resources in the step batch that have planned changes. */
  readonly changing: Set<string>;
  /** The host of each changing instance, keyed by instance address. */
  readonly hosts: Map<string, string | undefined>;
}

/**
 * Finds the step batches in a plan.
 *
 * @param withWork the instances with planned changes, keyed by resource address
 * @returns a map from the first resource of each step batch to all of the batch's instances in order. The batch's other
 *   resources map to empty lists.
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

/** Splits the instances of a step batch into one task per host. */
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
 * Returns a resource's step family, which identifies the steps that it can be batched with. Returns undefined if it
 * cannot be batched, because its instances have different families or the engine must evaluate something before the
 * next step.
 */
function getStepFamily(
  { stepBatches }: TaskGraphInput,
  { resource, lifecycle }: LoadedResource,
  instances: readonly PlannedInstance[],
): string | undefined {
  const { role, runOnce, runOn, retries, ignoreErrors } = resource.origin!;
  if (role !== "step" || runOnce || runOn || retries || ignoreErrors) return undefined;
  if (lifecycle.preconditions.length + lifecycle.postconditions.length > 0) return undefined;
  const of = ({ type, config, planned, decision }: PlannedInstance) =>
    isWhollyKnown(unpack(config)) && !decision.createFirst
      ? stepBatches!.familyOf(type.name, planned)
      : undefined;
  const family = of(instances[0]!);
  return family !== undefined && instances.every((one) => of(one) === family) ? family : undefined;
}

/**
 * Checks whether a resource can be appended to a batch of steps. It cannot if it has a dependency that the batch lacks,
 * or if it uses a value that the batch changes on another host.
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
