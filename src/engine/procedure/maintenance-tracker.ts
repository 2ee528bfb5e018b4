/** @module Keeps the record of the hosts in maintenance up to date while a procedure runs. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { HostInMaintenance } from "../apply-outcome.ts";
import { getMaintenanceKey } from "../maintenance/hosts-in-maintenance.ts";
import type { ProcedureMaintenanceStore } from "../maintenance/procedure-maintenance.ts";

/** Tracks the hosts that this run and earlier runs of any procedure have left in maintenance. */
export class MaintenanceTracker {
  readonly #store: ProcedureMaintenanceStore | undefined;
  readonly #hosts: Map<string, HostInMaintenance>;
  /** The keys that have been in {@link #hosts}. Other stored entries, such as those of another branch, are preserved. */
  readonly #known: Set<string>;
  #lastWrite: Promise<void> = Promise.resolve();
  #isWriteQueued = false;
  /** The warning of the last write, if it failed. */
  problem: Diagnostic | undefined;

  constructor(earlier: readonly HostInMaintenance[], store: ProcedureMaintenanceStore | undefined) {
    this.#store = store;
    this.#hosts = new Map(earlier.map((host) => [getMaintenanceKey(host), host]));
    this.#known = new Set(this.#hosts.keys());
  }

  get hosts(): readonly HostInMaintenance[] {
    return [...this.#hosts.values()];
  }

  /** Records that a host is about to be drained. Await it before the drain, so that a kill cannot lose the host. */
  begin(host: HostInMaintenance): Promise<void> {
    this.#hosts.set(getMaintenanceKey(host), host);
    this.#known.add(getMaintenanceKey(host));
    return this.#save();
  }

  /** Records that the `after` actions have succeeded on a host. */
  async end(host: HostInMaintenance): Promise<void> {
    if (this.#hosts.delete(getMaintenanceKey(host))) await this.#save();
  }

  /** Queues a write. The hosts of a batch share the write that has not started yet. */
  #save(): Promise<void> {
    if (!this.#isWriteQueued) {
      this.#isWriteQueued = true;
      this.#lastWrite = this.#lastWrite.then(async () => {
        this.#isWriteQueued = false;
        this.problem = await this.#store?.update((stored) => [
          ...stored.filter((host) => !this.#known.has(getMaintenanceKey(host))),
          ...this.hosts,
        ]);
      });
    }
    return this.#lastWrite;
  }
}
