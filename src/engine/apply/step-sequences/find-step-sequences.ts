/**
 * @module Finds step sequences: adjacent steps of a similar type, such as several packages, that can be sent to a host
 * together. Hosts do not wait for each other between the steps of a sequence.
 */

import { instanceAddress } from "../../../values/address.ts";
import { isWhollyKnown } from "../../../values/nested-values.ts";
import type { LoadedResource } from "../../evaluate/load-configuration.ts";
import type { PlannedInstance } from "../../plan/planned-instance.ts";
import type { StepSequenceTask, TaskGraphInput } from "../apply-task.ts";

interface StepSequence {
  readonly family: string;
  /** The address of the first resource in the sequence. */
  readonly head: string;
  /**
   * The addresses of its resources, plus all resources that are guaranteed to finish before it starts.
   */
  readonly covered: Set<string>;
  /** The addresses of its resources that have planned changes. */
  readonly changing: Set<string>;
  /** The host name of each resource instance with planned changes, keyed by instance address. */
  readonly hosts: Map<string, string | undefined>;
}

/**
 * Finds runs of adjacent steps in a plan that can be sent to a host together.
 *
 * @param withWork the instances with planned changes, keyed by resource address
 * @returns a map from the address of each sequence's first resource to all instances in the sequence, in order. The other
 *   resources in a sequence map to empty lists.
 */
export function findStepSequences(
  work: TaskGraphInput,
  withWork: ReadonlyMap<string, readonly PlannedInstance[]>,
): ReadonlyMap<string, readonly PlannedInstance[]> {
  if (work.familyOf === undefined) return new Map();
  const open = new Map<string, StepSequence>();
  const all = new Set<StepSequence>();
  for (const [address, loaded] of work.loaded.resources) {
    const circuit = loaded.resource.origin?.circuit;
    if (circuit === undefined || work.hostSchedules.get(circuit)?.onFailure === "stop") continue;
    const instances = withWork.get(address) ?? [];
    const last = open.get(circuit);
    open.delete(circuit);
    const family = instances.length === 0 ? last?.family : getStepFamily(work.familyOf, loaded, instances);
    if (family === undefined) continue;
    const sequence =
      last?.family === family && canJoinStepSequence(last, loaded, instances)
        ? last
        : startStepSequence(family, loaded);
    open.set(circuit, sequence);
    all.add(sequence);
    sequence.covered.add(address);
    if (instances.length > 0) sequence.changing.add(address);
    for (const { subject } of instances) sequence.hosts.set(subject.address, subject.host);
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

/** Splits a sequence into one task per host. */
export function createStepSequenceTasks(all: readonly PlannedInstance[]): readonly StepSequenceTask[] {
  const byHost = [...Map.groupBy(all, ({ subject }) => subject.host).values()];
  return byHost.map((instances) => ({
    taskType: "step_sequence",
    instance: instances[0]!,
    instances,
    hosts: byHost.length,
  }));
}

const startStepSequence = (family: string, { resource, allPredecessors }: LoadedResource): StepSequence => ({
  family,
  head: resource.address,
  covered: new Set(allPredecessors),
  changing: new Set(),
  hosts: new Map(),
});

/**
 * Returns a resource's family. Adjacent steps of the same family can be sent to a host together. Returns undefined
 * if the resource must be applied alone, for example because it has retries, postconditions or unknown values.
 */
export function getStepFamily(
  familyOf: NonNullable<TaskGraphInput["familyOf"]>,
  { resource, lifecycle }: LoadedResource,
  instances: readonly PlannedInstance[],
): string | undefined {
  const { role, runOnce, runOn, retries, ignoreErrors, isSequential } = resource.origin!;
  if (role !== "step" || runOnce || runOn || retries || ignoreErrors || isSequential) return undefined;
  if (lifecycle.preconditions.length + lifecycle.postconditions.length > 0) return undefined;
  const of = ({ type, config, planned, decision }: PlannedInstance) =>
    isWhollyKnown(config) && !decision.createFirst ? familyOf(type.name, planned) : undefined;
  const families = instances.map(of);
  const name = families[0]?.name;
  if (name === undefined || families.some((one) => one?.name !== name)) return undefined;
  return families.some((one) => one!.isExclusive) ? `${name} in ${resource.address}` : name;
}

/**
 * Checks whether a resource can be added to a sequence. It must not depend on anything that may still be running
 * outside the sequence, or use a value that the sequence changes on another host.
 */
function canJoinStepSequence(
  { head, covered, changing, hosts }: StepSequence,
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
