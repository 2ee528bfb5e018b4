/**
 * @module Tracks creates and updates that have started but not finished, for recovery after a killed run. An unfinished
 * create is missing from the state, although its object may exist on the host. For an unfinished update, the state
 * still has the prior object. An update that changes the object's ID is recorded as both.
 */

import { type InstanceKey, type ParsedResourceAddress, resourceAddress } from "../../values/address.ts";
import type { JournalEntry } from "./journal/journal-entry.ts";
import type { StateInstance, StateResource } from "./state.ts";

/** The set of instances whose create or update has started but not finished. */
export class UnfinishedChanges {
  readonly #resources = new Map<
    string,
    ParsedResourceAddress & { readonly instances: Map<InstanceKey, StateInstance> }
  >();

  /** The instance keys with an unfinished update, by resource address. */
  readonly #updates = new Map<string, Set<InstanceKey>>();

  /**
   * The instances whose creation started but did not finish, by resource address. Each is marked as tainted and holds
   * its planned values, with null in place of unknown values.
   */
  get resources(): ReadonlyMap<string, StateResource> {
    return this.#resources;
  }

  get isEmpty(): boolean {
    return this.#resources.size === 0 && this.#updates.size === 0;
  }

  has(resource: string, key: InstanceKey): boolean {
    return this.#resources.get(resource)?.instances.has(key) ?? false;
  }

  begin(type: string, name: string, instance: StateInstance, module = ""): void {
    const address = resourceAddress({ module, type, name });
    const resource = this.#resources.getOrInsertComputed(address, () => ({
      module,
      type,
      name,
      instances: new Map(),
    }));
    resource.instances.set(instance.key, instance);
  }

  beginUpdate(resource: string, key: InstanceKey): void {
    this.#updates.getOrInsertComputed(resource, () => new Set()).add(key);
  }

  isUpdating(resource: string, key: InstanceKey): boolean {
    return this.#updates.get(resource)?.has(key) ?? false;
  }

  /** Yields the instances that have an unfinished update. */
  *updates(): Iterable<{ readonly resource: string; readonly key: InstanceKey }> {
    for (const [resource, keys] of this.#updates) for (const key of keys) yield { resource, key };
  }

  end(resource: string, key: InstanceKey): void {
    const updates = this.#updates.get(resource);
    updates?.delete(key);
    if (updates?.size === 0) this.#updates.delete(resource);
    const found = this.#resources.get(resource);
    found?.instances.delete(key);
    if (found?.instances.size === 0) this.#resources.delete(resource);
  }

  /** Applies a journal entry, which records either the start or the end of a create or update operation. */
  note(entry: JournalEntry): void {
    if (entry.kind === "begin") this.begin(entry.type, entry.name, entry.instance, entry.module);
    else if (entry.kind === "update") this.beginUpdate(entry.resource, entry.key);
    else if (entry.kind === "put") {
      // A deposed object is saved before its replacement is created, so saving it does not complete the create
      // operation.
      if (entry.instance.deposed === undefined) this.end(resourceAddress(entry), entry.instance.key);
    } else if ("resource" in entry && entry.deposed === undefined) this.end(entry.resource, entry.key);
  }
}
