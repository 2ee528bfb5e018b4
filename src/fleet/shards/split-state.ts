/** @module Implements `conn3x shards split`. */
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { StateFile } from "../../engine/index.ts";
import { hasShardedMarker, withShardedMarker } from "../../engine/state/sharded-marker.ts";
import { listStateEntries } from "../../engine/state/state-entries.ts";
import type { StateStore } from "../../engine/state/store.ts";
import { rootShardId, type Shard } from "../shard.ts";
import type { FleetStorage } from "../storage/fleet-storage.ts";
import { assignHosts } from "./host-assignment.ts";
import { listStoredShards, pendingSplit, relocateInstances } from "./relocate-instances.ts";
import type { FleetLayout } from "./select-shards.ts";
import { readShardMap, unfinishedOperationError, updateShardMap } from "./shard-map.ts";
import { ShardCommandError, withShardSession } from "./shard-session.ts";

/**
 * Moves the instances of each host from the root state to the host's shard. In a workspace that is already sharded, it
 * finishes an interrupted split or move, and drops the hosts that are neither configured nor have an instance.
 *
 * @param lockTimeout the time to wait for a run that uses the state, in milliseconds
 * @returns the shards except the root shard, and the number of instances that were moved
 * @throws BackendError or ShardCommandError
 */
export const splitState = (storage: FleetStorage, layout: FleetLayout, lockTimeout: number) =>
  withShardSession(storage, { operation: "shards split", lockTimeout }, async (session) => {
    const stored = await readShardMap(storage);
    if (stored?.pending !== undefined && !["split", "move"].includes(stored.pending.work))
      throw new ShardCommandError(unfinishedOperationError(stored.pending));
    const listOwners = ({ state, begun }: StateStore) =>
      new Set(
        listStateEntries(state, begun).flatMap(
          ({ resource, key }) => layout.hosts.findOwner(resource, key) ?? [],
        ),
      );
    const owners = new Map<string, ReadonlySet<string>>();
    for (const id of stored?.shards.map((shard) => shard.id) ?? (await listStoredShards(storage)))
      owners.set(id, await session.edit(id, listOwners));
    // The marker is saved before any instance leaves, so that no other program can see a root state that lacks both.
    const { shards } = await session.edit(rootShardId, async (store) => {
      requireOwnResources(store.file);
      const inUse = new Set([
        ...layout.placements.keys(),
        ...listOwners(store),
        ...[...owners.values()].flatMap((hosts) => [...hosts]),
      ]);
      const map = await updateShardMap(session.storage, (current) => {
        const kept = (current?.shards ?? rebuildShards(owners)).map((shard) => ({
          ...shard,
          hosts: shard.hosts.filter((host) => inUse.has(host)),
        }));
        return { shards: assignHosts(kept, inUse, layout), pending: pendingSplit };
      });
      if (!hasShardedMarker(store.file)) store.setSharded(true);
      return map;
    });
    return {
      shards,
      moved: await relocateInstances(session, [rootShardId, ...owners.keys()], shards, layout.hosts),
    };
  });

/** Derives a lost shard map from the hosts that have instances in each shard. */
function rebuildShards(owners: ReadonlyMap<string, ReadonlySet<string>>): readonly Shard[] {
  const seen = new Set<string>();
  return [...owners].map(([id, found]) => {
    const hosts = [...found].filter((host) => !seen.has(host)).sort();
    for (const host of hosts) seen.add(host);
    return { id, zone: id.slice(0, id.lastIndexOf("-")), hosts };
  });
}

/** @throws ShardCommandError if a state has resources that only OpenTofu or Terraform can manage */
export function requireOwnResources(file: StateFile): void {
  const foreign = withShardedMarker(file, false).foreign.filter(({ mode }) => mode === "managed");
  if (foreign.length === 0) return;
  throw new ShardCommandError(
    errorDiagnostic(
      "state-requires-external-engine",
      "State requires an external engine",
      `A sharded state can be used only by the embedded engine, which cannot manage ${foreign.map(({ address }) => address).join(", ")}. Move these resources to another configuration first.`,
    ),
  );
}
