/** @module Moves instances to the shards that the shard map assigns to their hosts. */

import {
  listStateEntries,
  putStateEntry,
  removeStateEntry,
  type StateEntry,
} from "../../engine/state/state-entries.ts";
import type { StateStore } from "../../engine/state/store.ts";
import { getShardWorkspace, rootShardId, type Shard } from "../shard.ts";
import type { FleetStorage } from "../storage/fleet-storage.ts";
import type { FleetHosts } from "./fleet-hosts.ts";
import { indexByHost, type PendingOperation, setPendingOperation } from "./shard-map.ts";
import type { ShardSession } from "./shard-session.ts";

/** The pending operation that `conn3x shards split` finishes. */
export const pendingSplit: PendingOperation = { work: "split", command: "conn3x shards split" };

/** Returns a function that finds the ID of the shard in which an instance belongs, or undefined if its host has none. */
export function createShardLookup(shards: readonly Shard[], { findOwner }: FleetHosts) {
  const assigned = indexByHost(shards);
  return ({ resource, key }: Pick<StateEntry, "resource" | "key">): string | undefined => {
    const host = findOwner(resource, key);
    return host === undefined ? rootShardId : assigned.get(host)?.id;
  };
}

/**
 * Moves the misplaced instances of some shards, and then clears the pending operation, which the caller has recorded.
 *
 * An instance is removed from its old shard only after its new shard has been saved. After a kill it is therefore in the
 * old shard, the new one or both, and repeating the call leaves it in only the new one.
 *
 * @param sources the IDs of the shards that may contain misplaced instances
 * @returns the number of instances that were moved
 */
export async function relocateInstances(
  session: ShardSession,
  sources: Iterable<string>,
  shards: readonly Shard[],
  hosts: FleetHosts,
): Promise<number> {
  const findShard = createShardLookup(shards, hosts);
  let moved = 0;
  for (const source of new Set(sources)) {
    await session.edit(source, async (store) => {
      const leaving = listStateEntries(store.state, store.begun).filter(
        (entry) => (findShard(entry) ?? source) !== source,
      );
      for (const [shard, entries] of Map.groupBy(leaving, (entry) => findShard(entry)!))
        await session.edit(
          shard,
          (destination) => addMissing(destination, entries),
          store.file.providerSource,
        );
      for (const entry of leaving) removeStateEntry(store, entry);
      moved += leaving.length;
    });
  }
  await setPendingOperation(session.storage, undefined);
  return moved;
}

/** Keeps the objects that the destination already has. They are either copies from an interrupted command, or newer. */
function addMissing(store: StateStore, entries: readonly StateEntry[]): void {
  for (const entry of entries) {
    const present = store.state.objects(entry.resource, entry.key).map(({ deposed }) => deposed);
    putStateEntry(store, {
      ...entry,
      objects: entry.objects.filter(({ deposed }) => !present.includes(deposed)),
    });
  }
}

/** Returns the IDs of the shards that have a workspace in the backend, whether or not the shard map lists them. */
export async function listStoredShards(storage: FleetStorage): Promise<readonly string[]> {
  const backend = storage.openState(rootShardId);
  const names = await Promise.resolve(backend.workspaces?.list()).finally(() => backend.close());
  const prefix = getShardWorkspace(storage.workspace, "");
  const ids = (names ?? [])
    .filter((name) => name.startsWith(prefix))
    .map((name) => name.slice(prefix.length));
  return [...new Set(ids)].filter((id) => /^[a-z0-9][a-z0-9-]*-\d+$/.test(id)).sort();
}
