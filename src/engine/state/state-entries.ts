/** @module Copies and removes everything that a state and its journal record about an instance. */
import type { InstanceKey, ParsedResourceAddress } from "../../values/address.ts";
import type { StateInstance, StateResource } from "./state.ts";
import type { StateStore } from "./store.ts";
import type { UnfinishedChanges } from "./unfinished-changes.ts";

/** The records of one instance address. */
export interface StateEntry extends ParsedResourceAddress {
  /** The address of the resource. */
  readonly resource: string;
  readonly key: InstanceKey;
  /** The current object, if there is one, and the deposed objects. */
  readonly objects: readonly StateInstance[];
  /** The planned object of a create that a killed run did not finish. */
  readonly unfinishedCreate: StateInstance | undefined;
  readonly hasUnfinishedUpdate: boolean;
}

/** Lists the entries of a state, including those that exist only as an unfinished create in `begun`. */
export function listStateEntries(
  state: { readonly resources: ReadonlyMap<string, StateResource> },
  begun?: UnfinishedChanges,
): readonly StateEntry[] {
  const addresses = new Set([...state.resources.keys(), ...(begun?.resources.keys() ?? [])]);
  return [...addresses].flatMap((resource) => {
    const [stored, creating] = [state.resources.get(resource), begun?.resources.get(resource)];
    const { module, type, name } = (stored ?? creating)!;
    const objects = new Map(
      [...(creating?.instances.keys() ?? [])].map((key) => [key, [] as StateInstance[]]),
    );
    for (const object of [...(stored?.instances.values() ?? []), ...(stored?.deposed?.values() ?? [])])
      objects.getOrInsert(object.key, []).push(object);
    return [...objects].map(([key, own]) => ({
      module,
      type,
      name,
      resource,
      key,
      objects: own,
      unfinishedCreate: creating?.instances.get(key),
      hasUnfinishedUpdate: begun?.isUpdating(resource, key) === true,
    }));
  });
}

/** Adds an entry to a store. Adding the same entry again has no further effect. */
export function putStateEntry(store: StateStore, entry: StateEntry): void {
  const { module, type, name, resource, key, unfinishedCreate } = entry;
  for (const object of entry.objects) store.put(type, name, object, module);
  // Storing an object ends its unfinished changes, so they are recorded last.
  if (unfinishedCreate !== undefined) store.begin(type, name, unfinishedCreate, module);
  if (entry.hasUnfinishedUpdate) store.beginUpdate(resource, key);
}

/**
 * Removes an entry from a store. The last journal line removes the current object together with its unfinished changes,
 * so that a kill never leaves the object without them.
 */
export function removeStateEntry(store: StateStore, { resource, key, objects }: StateEntry): void {
  for (const { deposed } of objects) if (deposed !== undefined) store.remove(resource, key, deposed);
  store.remove(resource, key);
}
