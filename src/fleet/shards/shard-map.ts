/** @module Stores the assignment of hosts to shards. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { defaultZone } from "../../engine/evaluate/hosts/host-zones.ts";
import { BackendError } from "../../engine/state/state-backend.ts";
import { memoize } from "../../values/memoize.ts";
import { rootShardId, type Shard } from "../shard.ts";
import type { FleetStorage } from "../storage/fleet-storage.ts";

const key = "shards/map";
const formatVersion = 1;

/** The shards of a workspace, without the root shard. */
export interface ShardMap {
  readonly shards: readonly Shard[];
  /** Set while instances may be in another shard than their host. Runs and state commands are then refused. */
  readonly pending?: PendingOperation | undefined;
}

/** A command that has started to write to several shards. */
export interface PendingOperation {
  /**
   * The remaining work. `split` and `move` move instances to the shards of their hosts, `merge` copies them to the root shard,
   * `delete` removes the copied shards, and `push` overwrites all shards.
   */
  readonly work: "split" | "move" | "merge" | "delete" | "push";
  /** The command line that finishes the work. */
  readonly command: string;
}

type MapStorage = Pick<FleetStorage, "objects" | "name">;

/**
 * Returns the shard map, or undefined if the workspace is not sharded.
 * @throws BackendError if the map cannot be read
 */
export async function readShardMap(storage: MapStorage): Promise<ShardMap | undefined> {
  const stored = await storage.objects.read(key);
  return stored && parseShardMap(stored.text, storage.name);
}

/**
 * Replaces the shard map atomically, and returns the new one.
 * @param change returns the new map, or its argument to write nothing. It is called again after a concurrent write.
 */
export async function updateShardMap(
  storage: MapStorage,
  change: (current: ShardMap | undefined) => ShardMap,
): Promise<ShardMap> {
  for (;;) {
    const stored = await storage.objects.read(key);
    const current = stored && parseShardMap(stored.text, storage.name);
    const next = change(current);
    if (next === current) return next;
    const text = JSON.stringify({ version: formatVersion, shards: next.shards, pending: next.pending });
    if (await storage.objects.write(key, text, stored?.version ?? null)) return next;
  }
}

/** Records or clears the pending operation of an existing map. */
export const setPendingOperation = (storage: MapStorage, pending: PendingOperation | undefined) =>
  updateShardMap(storage, (current) => ({ shards: current?.shards ?? [], pending }));

export const removeShardMap = (storage: MapStorage): Promise<void> => storage.objects.remove([key]);

/**
 * Returns all shards, starting with the root shard. The list is empty if the workspace is not sharded.
 * @throws BackendError if the map cannot be read
 */
export async function readShards(storage: MapStorage): Promise<readonly Shard[]> {
  const map = await readShardMap(storage);
  if (map === undefined) return [];
  const zones = map.shards.filter(({ hosts }) => hosts.length > 0).map(({ zone }) => zone);
  return [createRootShard(zones), ...map.shards];
}

/**
 * Checks whether a shard no longer stores all of its hosts. An activity reads the map while it holds the lease, because
 * hosts may have been moved or merged since its run was requested. Added hosts do not count.
 */
export function isStaleShard(map: ShardMap | undefined, { id, hosts, provisionalHosts }: Shard): boolean {
  if (map?.pending !== undefined) return true;
  const exists = id === rootShardId ? map !== undefined : map?.shards.some((shard) => shard.id === id);
  if (!exists && provisionalHosts === undefined) return true;
  const assigned = indexByHost(map?.shards ?? []);
  const provisional = new Set(provisionalHosts);
  return hosts.some((host) => (assigned.has(host) ? assigned.get(host)!.id !== id : !provisional.has(host)));
}

/** Returns the root shard. It belongs to the default zone if that is among `zones`, and otherwise to the first one. */
export function createRootShard(zones: Iterable<string>): Shard {
  const sorted = [...new Set(zones)].sort();
  const zone = sorted.includes(defaultZone) ? defaultZone : (sorted[0] ?? defaultZone);
  return { id: rootShardId, zone, hosts: [] };
}

/** Returns the shard of each host, keyed by host name. */
export const indexByHost = memoize((shards: readonly Shard[]): ReadonlyMap<string, Shard> => {
  const index = new Map<string, Shard>();
  for (const shard of shards) for (const host of shard.hosts) index.set(host, shard);
  return index;
});

export const unfinishedOperationError = ({ command }: PendingOperation): Diagnostic =>
  errorDiagnostic(
    "shard-operation-unfinished",
    "Unfinished change to the shards",
    `A command that moves instances between shards is still running or was interrupted. If it was interrupted, run "${command}" to finish it.`,
  );

function parseShardMap(text: string, location: string): ShardMap {
  let parsed: { readonly version?: unknown; readonly shards?: unknown } | null = null;
  try {
    parsed = JSON.parse(text);
  } catch {
    // The check below reports the error.
  }
  if (parsed?.version === formatVersion && Array.isArray(parsed.shards) && parsed.shards.every(isShard))
    return parsed as ShardMap;
  throw new BackendError(
    "shard-map-invalid",
    "Invalid shard map",
    `The object ${key} in ${location} is damaged, or a newer version of Conn3x wrote it. Upgrade Conn3x, or restore the object from a backup.`,
  );
}

const isShard = (shard: Partial<Record<keyof Shard, unknown>> | null): boolean =>
  typeof shard?.id === "string" &&
  /^([a-z0-9][a-z0-9-]*)-\d+$/.exec(shard.id)?.[1] === shard.zone &&
  typeof shard.zone === "string" &&
  Array.isArray(shard.hosts) &&
  shard.hosts.every((host) => typeof host === "string");
