/** @module Collects the instances that shards need from each other. */
import type { Provider } from "../../core/index.ts";
import type { LoadedConfiguration } from "../../engine/evaluate/load-configuration.ts";
import { planUnselectedInstance } from "../../engine/plan/plan-instance.ts";
import { toPlannedChange } from "../../engine/plan/planned-instance.ts";
import type { PlannedChange } from "../../engine/plan.ts";
import type { StateFile, StateInstance } from "../../engine/state/state.ts";
import { getResourceAddress } from "../../engine/step-address.ts";
import { decodeStored, listMachines } from "./foreign-instance.ts";
import {
  type ImportName,
  listShardChanges,
  type ShardNeeds,
  type ShardPlan,
  type SharedChange,
  withoutHostContent,
} from "./shard-plan.ts";

/** Builds the import lists of a round from the plans and states of the shards, which are added one at a time. */
export class ExportCollector {
  readonly #lists = new Map<ImportName, SharedChange[]>();
  /** The IDs of the shards that need each machine. */
  readonly #visitors = new Map<string, string[]>();
  readonly #onMachines = new Map<string, SharedChange[]>();

  /** @param needs the needs by shard ID */
  constructor(needs: ReadonlyMap<string, ShardNeeds>) {
    for (const [shard, { imports, machines }] of needs) {
      for (const name of imports) if (name !== "machines") this.#lists.set(name, []);
      for (const machine of machines) this.#visitors.getOrInsert(machine, []).push(shard);
      this.#onMachines.set(shard, []);
    }
  }

  /** Returns a list for a shard. Call it after all shards have been added. */
  get(shard: string, name: ImportName): readonly SharedChange[] {
    return name === "machines" ? this.#onMachines.get(shard)! : this.#lists.get(name)!;
  }

  addPlan(shard: string, plan: ShardPlan): void {
    for (const change of listShardChanges(plan).map(withoutHostContent)) {
      if (change.decision.action === "delete")
        this.#lists.get("deletions")?.push({ ...change, claims: plan.claims.get(change.address)! });
      else this.#add(shard, change, plan.claims.get(change.address));
    }
  }

  /**
   * Adds the stored instances that a run with `-limit` has not loaded.
   * @param plan the plan of the same shard, if the run includes the shard
   */
  addState(
    shard: string,
    { resources }: StateFile,
    plan: ShardPlan | undefined,
    source: { readonly loaded: LoadedConfiguration; readonly provider: Provider },
  ): void {
    const planned = new Set(plan && listShardChanges(plan).map(({ address }) => address));
    for (const [address, { type, instances }] of resources) {
      const loaded = source.loaded.resources.get(address);
      if (loaded === undefined) continue;
      for (const stored of instances.values()) {
        if (!this.#lists.has(`resource ${address}`) && !this.#mayBeVisited(stored)) continue;
        const refreshed = decodeStored(source, address, type, stored);
        if (refreshed === undefined || planned.has(refreshed.subject.address)) continue;
        const { subject, key } = refreshed;
        const change = toPlannedChange(
          planUnselectedInstance({ loaded, subject, key, self: {}, refreshed })!,
        );
        this.#add(shard, change, { priorPrivate: stored.private });
      }
    }
  }

  /** Searches the text of a stored object, which is much faster than decoding it. */
  #mayBeVisited({ attributes }: StateInstance): boolean {
    if (this.#visitors.size === 0) return false;
    const addresses = attributes.matchAll(/"address": ?"([^"]*)"/g);
    return [...addresses].some(([, address]) => this.#visitors.has(address!.toLowerCase()));
  }

  #add(shard: string, change: PlannedChange, claims?: SharedChange["claims"]): void {
    const shared = claims === undefined ? change : { ...change, claims };
    this.#lists.get(`resource ${getResourceAddress(change)}`)?.push(shared);
    if (this.#visitors.size === 0) return;
    for (const visitor of new Set(
      listMachines(change).flatMap((machine) => this.#visitors.get(machine) ?? []),
    ))
      if (visitor !== shard) this.#onMachines.get(visitor)!.push(shared);
  }
}
