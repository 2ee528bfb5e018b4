/** @module Keeps the record of the hosts in maintenance up to date while a procedure runs. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { HostInMaintenance } from "../apply-outcome.ts";
import { getInventory } from "../evaluate/hosts/inventory.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import { describeHostsInMaintenance } from "../maintenance/block-warnings.ts";
import { getMaintenanceKey } from "../maintenance/hosts-in-maintenance.ts";
import type { ProcedureMaintenanceStore } from "../maintenance/procedure-maintenance.ts";

/** Tracks the hosts that this run and earlier runs of any procedure have left in maintenance. */
export class MaintenanceTracker {
  readonly #store: ProcedureMaintenanceStore | undefined;
  readonly #hosts: Map<string, HostInMaintenance>;
  /** The keys that this run has added or removed. Other stored entries, such as those of another shard, are preserved. */
  readonly #edited = new Set<string>();
  #lastWrite: Promise<void> = Promise.resolve();
  #isWriteQueued = false;
  /** The warning of the last write, if it failed. */
  problem: Diagnostic | undefined;

  constructor(earlier: readonly HostInMaintenance[], store: ProcedureMaintenanceStore | undefined) {
    this.#store = store;
    this.#hosts = new Map(earlier.map((host) => [getMaintenanceKey(host), host]));
  }

  get hosts(): readonly HostInMaintenance[] {
    return [...this.#hosts.values()];
  }

  /** Records that a host is about to be drained. Await it before the drain, so that a kill cannot lose the host. */
  begin(host: HostInMaintenance): Promise<void> {
    this.#hosts.set(getMaintenanceKey(host), host);
    this.#edited.add(getMaintenanceKey(host));
    return this.#save();
  }

  /** Records that the `after` actions have succeeded on a host. */
  async end(host: HostInMaintenance): Promise<void> {
    if (!this.#hosts.delete(getMaintenanceKey(host))) return;
    this.#edited.add(getMaintenanceKey(host));
    await this.#save();
  }

  /** Forgets the hosts that have left a procedure, because no run could end their maintenance. Returns the warnings. */
  async endDeparted(loaded: LoadedConfiguration): Promise<readonly Diagnostic[]> {
    const procedure = loaded.configuration.procedure!;
    const members = getInventory(loaded).circuits.get(procedure);
    const departed = this.hosts.filter(
      ({ circuit, host }) => circuit === procedure && members?.has(host) === false,
    );
    await Promise.all(departed.map((host) => this.end(host)));
    return describeHostsInMaintenance(
      departed,
      "The procedure no longer includes these hosts, so this is the last warning about them.",
    );
  }

  /** Queues a write. The hosts of a batch share the write that has not started yet. */
  #save(): Promise<void> {
    if (!this.#isWriteQueued) {
      this.#isWriteQueued = true;
      this.#lastWrite = this.#lastWrite.then(async () => {
        this.#isWriteQueued = false;
        this.problem = await this.#store?.update((stored) => {
          const hosts = new Map(stored.map((host) => [getMaintenanceKey(host), host]));
          for (const key of this.#edited) {
            if (this.#hosts.has(key)) hosts.set(key, this.#hosts.get(key)!);
            else hosts.delete(key);
          }
          return [...hosts.values()];
        });
      });
    }
    return this.#lastWrite;
  }
}
