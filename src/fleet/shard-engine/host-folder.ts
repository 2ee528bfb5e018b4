/**
 * @module Keeps the coordinator from holding every change of a fleet. Hosts of one shard and rollout batch that create and
 * update the same steps have the same stages, so the task graph needs only one of them.
 */

import { getCircuitFleet } from "../../engine/apply/instance-scheduling-groups.ts";
import type { LoadedConfiguration } from "../../engine/evaluate/load-configuration.ts";
import type { PlannedChange } from "../../engine/plan.ts";
import type { HostRolloutSchedule } from "../../engine/rollout/host-schedule.ts";
import { getResourceAddress } from "../../engine/step-address.ts";
import { listMachines } from "./foreign-instance.ts";

/** A host of one circuit, of whose foldable changes only the first has been kept. */
interface FoldedHost {
  readonly shard: string;
  readonly first: PlannedChange;
  /** The foldable changes of another host of the shard, which has been kept whole. */
  readonly model: readonly PlannedChange[];
}

/** Omits the changes of hosts that are like an earlier host of their shard, and restores those that turn out to matter. */
export class HostFolder {
  /** The resources whose creates and updates affect the schedule only through their host and machine. */
  readonly #foldable: ReadonlySet<string>;
  readonly #folded: FoldedHost[] = [];
  /** The first shard that changes each machine. */
  readonly #shardOfMachine = new Map<string, string>();
  readonly #sharedMachines = new Set<string>();

  constructor({ resources }: LoadedConfiguration) {
    // The order of a rollout with maintenance, and its warnings, depend on the values of each host.
    const actions = [...resources.values()].filter(({ resource }) => resource.origin?.maintenance);
    const circuits = new Set(actions.map(({ resource }) => resource.origin!.circuit));
    const watched = new Set(actions.flatMap(({ notifiers }) => notifiers));
    this.#foldable = new Set(
      [...resources].flatMap(
        ([
          address,
          {
            resource: { origin },
          },
        ]) => {
          const isPlain = origin?.role === "step" && !origin.runOnce && !origin.runOn && !origin.sharesFacts;
          return isPlain && !circuits.has(origin.circuit) && !watched.has(address) ? address : [];
        },
      ),
    );
  }

  /** Returns the changes of a shard that cannot be omitted. They include one for each changing host and circuit. */
  fold(shard: string, changes: readonly PlannedChange[]): readonly PlannedChange[] {
    const changing = changes.filter(({ decision }) => decision.action !== "none");
    const machines = new Map(changing.map((change) => [change, listMachines(change)]));
    for (const list of machines.values()) for (const machine of list) this.#addMachine(machine, shard);
    const candidates = changing.filter(
      (change) =>
        ["create", "update"].includes(change.decision.action) &&
        this.#foldable.has(getResourceAddress(change)),
    );
    const models = new Map<string, readonly PlannedChange[]>();
    const omitted = new Set<PlannedChange>();
    for (const own of Map.groupBy(candidates, ({ circuit, host }) => `${circuit} ${host}`).values()) {
      // The first change must be able to stand for the machine of all others.
      const addresses = own.map((change) => [...new Set(machines.get(change))].join());
      if (addresses.some((address) => address !== addresses[0])) continue;
      const steps = own.map(getResourceAddress).join();
      const model = models.get(steps);
      if (model === undefined) models.set(steps, own);
      else {
        this.#folded.push({ shard, first: own[0]!, model });
        for (const change of own.slice(1)) omitted.add(change);
      }
    }
    return changes.filter((change) => !omitted.has(change));
  }

  #addMachine(machine: string, shard: string): void {
    const first = this.#shardOfMachine.getOrInsert(machine, shard);
    if (first !== shard) this.#sharedMachines.add(machine);
  }

  /**
   * Returns substitutes for the omitted changes of one host in each batch that its model is not part of, and of every host
   * whose machine another shard changes too. A substitute has the correct resource, host and machine, but no other use.
   */
  unfold(
    hostSchedules: ReadonlyMap<string, HostRolloutSchedule>,
  ): readonly { readonly shard: string; readonly change: PlannedChange }[] {
    const getBatch = ({ circuit, host = "" }: PlannedChange): number =>
      getCircuitFleet({ hostSchedules }, circuit)?.batchOf.get(host) ?? 0;
    const covered = new Map<FoldedHost["model"], Set<number>>();
    return this.#folded.flatMap(({ shard, first, model }) => {
      const batches = covered.get(model) ?? new Set([getBatch(model[0]!)]);
      const isShared = listMachines(first).some((machine) => this.#sharedMachines.has(machine));
      if (batches.has(getBatch(first)) && !isShared) return [];
      covered.set(model, batches.add(getBatch(first)));
      const { host, before, after } = first;
      return model.slice(1).map((change) => ({ shard, change: { ...change, host, before, after } }));
    });
  }
}
