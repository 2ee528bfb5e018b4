/**
 * @module Makes the circuits of each host run one after another, and delete their objects in reverse (rule X13).
 *
 * An edge joins only adjacent circuits of a host, and it joins barriers instead of steps. The number of edges is therefore
 * linear in the number of hosts. Ranks follow all dependencies, so the edges cannot close a cycle.
 */

import { getCircuitRank } from "../../evaluate/circuit-order.ts";
import type { PlannedInstance } from "../../plan/planned-instance.ts";
import { isFinalRun } from "../../plan/planned-instance.ts";
import type { ApplyTaskGroup, TaskGraphInput } from "../apply-task.ts";
import { formatPartition, getCircuitFleet, getPartition } from "../instance-scheduling-groups.ts";

/** Returns the name of the barrier that is reached once all earlier circuits of a circuit's hosts have finished everywhere. */
export const earlierCircuitsBarrierName = (circuit: string | undefined): string => `preceded ${circuit}`;

/** Makes the creates and updates of each host or batch wait until the previous circuits have finished on those hosts. */
export function withCircuitBarriers(
  groups: readonly ApplyTaskGroup[],
  work: TaskGraphInput,
): readonly ApplyTaskGroup[] {
  const { ranks } = work.loaded.circuitOrder;
  if (ranks.size < 2) return groups;
  const barriers = new Map<string, Set<string>>();
  const join = (name: string, after: string) =>
    barriers.getOrInsertComputed(name, () => new Set()).add(after);
  const turns = new HostTurns<{ readonly circuit: string; readonly partition: string }>();
  const ordered = groups.map((group) => {
    const gates = new Set<string>();
    for (const task of group.tasks) {
      if (task.taskType === "start_host_batch") continue;
      const { subject, loaded } = task.instance;
      const { circuit = "" } = subject;
      if (!ranks.has(circuit)) continue;
      const own =
        task.taskType === "shared_handler"
          ? { batch: task.batch, host: undefined }
          : getPartition(task.instance, getCircuitFleet(work, circuit));
      const partition = `${circuit} ${formatPartition(own)}`;
      for (const { subject } of task.taskType === "shared_run" ? task.instances : [task.instance])
        turns.add(subject.host, getCircuitRank(ranks, subject), circuit, { circuit, partition });
      join(`finished ${partition}`, group.name);
      join(`finished ${circuit}`, `finished ${partition}`);
      const isEarly = task.taskType === "destroy" && !isFinalRun(task.instance);
      if (!isEarly && !loaded?.resource.origin?.sharesFacts) gates.add(`ready ${partition}`);
    }
    return { ...group, after: [...group.after, ...gates] };
  });
  for (const [earlier, later] of turns.listAdjacent()) {
    join(`ready ${later.partition}`, `finished ${earlier.partition}`);
    // A circuit that only deletes has no task that waits for the previous circuit.
    join(`finished ${later.partition}`, `ready ${later.partition}`);
    join(earlierCircuitsBarrierName(later.circuit), `finished ${earlier.circuit}`);
  }
  return [
    ...ordered,
    ...[...barriers].map(
      ([name, after]): ApplyTaskGroup => ({ name, after: [...after], tasks: [], isBarrier: true }),
    ),
  ];
}

/**
 * Makes the deletions of each step wait for those of the next circuits on its hosts.
 *
 * @param dependents the result of `destroyDependencies`. Its order prevails, for example if a later circuit owns a user.
 */
export function withLaterCircuits(
  dependents: ReadonlyMap<string, readonly string[]>,
  byResource: ReadonlyMap<string, readonly PlannedInstance[]>,
  { loaded }: TaskGraphInput,
): ReadonlyMap<string, readonly string[]> {
  const getSubject = (resource: string) => byResource.get(resource)![0]!.subject;
  const steps = [...dependents.keys()].filter((resource) => getSubject(resource).role === "step");
  const byCircuit = Map.groupBy(steps, (resource) => getSubject(resource).circuit);
  if (byCircuit.size < 2) return dependents;
  const turns = new HostTurns<string>();
  for (const { subject } of steps.flatMap((resource) => byResource.get(resource)!))
    turns.add(
      subject.host,
      getCircuitRank(loaded.circuitOrder.ranks, subject),
      subject.circuit!,
      subject.circuit!,
    );
  const next = Map.groupBy([...turns.listAdjacent()], ([earlier]) => earlier);
  const position = new Map(steps.map((resource, i) => [resource, i]));
  const extended = new Map(dependents);
  for (const [circuit, pairs] of next) {
    const later = [...new Set(pairs.map(([, name]) => name))].flatMap((name) => byCircuit.get(name)!);
    for (const resource of byCircuit.get(circuit)!)
      extended.set(resource, [
        ...dependents.get(resource)!,
        ...later.filter((other) => position.get(other)! < position.get(resource)!),
      ]);
  }
  return extended;
}

/** Collects one value for each circuit that has work on a host. */
class HostTurns<T> {
  readonly #hosts = new Map<string | undefined, Map<string, { readonly rank: number; readonly value: T }>>();

  add(host: string | undefined, rank: number | undefined, circuit: string, value: T): void {
    if (rank === undefined) return;
    this.#hosts.getOrInsertComputed(host, () => new Map()).set(circuit, { rank, value });
  }

  /** Yields the values of each pair of circuits that directly follow each other on a host. */
  *listAdjacent(): Iterable<readonly [earlier: T, later: T]> {
    for (const circuits of this.#hosts.values()) {
      const sorted = [...circuits.values()].sort((a, b) => a.rank - b.rank);
      const turns = [...Map.groupBy(sorted, ({ rank }) => rank).values()];
      for (const [i, turn] of turns.entries())
        for (const earlier of turns[i - 1] ?? [])
          for (const later of turn) yield [earlier.value, later.value];
    }
  }
}
