/** @module Implements `state push` across shards. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { StateFile } from "../../engine/index.ts";
import { checkPushAllowed, pushState } from "../../engine/state/edit.ts";
import { readState } from "../../engine/state/read-state.ts";
import { hasShardedMarker } from "../../engine/state/sharded-marker.ts";
import { listStateEntries, putStateEntry, type StateEntry } from "../../engine/state/state-entries.ts";
import type { StateStore } from "../../engine/state/store.ts";
import { instanceAddress } from "../../values/address.ts";
import { rootShardId } from "../shard.ts";
import { assignHosts } from "../shards/host-assignment.ts";
import { createShardLookup } from "../shards/relocate-instances.ts";
import type { FleetLayout } from "../shards/select-shards.ts";
import { readShardMap, setPendingOperation, updateShardMap } from "../shards/shard-map.ts";
import { ShardCommandError, type ShardSession, withShardSession } from "../shards/shard-session.ts";
import { requireOwnResources } from "../shards/split-state.ts";
import type { FleetStorage } from "../storage/fleet-storage.ts";
import { combineStates, readShardStates } from "./read-fleet-state.ts";

export interface FleetStatePush {
  readonly content: Buffer;
  /** Whether to accept a state that `checkPushAllowed` rejects. */
  readonly force: boolean;
  /** The time to wait for a run that uses the state, in milliseconds. */
  readonly lockTimeout: number;
  /** Evaluates the hosts. It is called only if the state is divided among the shards. */
  readonly loadLayout: () => FleetLayout;
}

/**
 * Divides a complete state among the shards. The state of a single shard, which its lineage or the root marker
 * identifies, replaces only that shard.
 *
 * @throws BackendError or ShardCommandError
 */
export function pushFleetState(
  storage: FleetStorage,
  { content, force, lockTimeout, loadLayout }: FleetStatePush,
): Promise<readonly Diagnostic[]> {
  const terms = { operation: "state push", lockTimeout };
  return withShardSession(storage, terms, async (session) => {
    const name = "The pushed state";
    const clearText = await session.withBackend(rootShardId, async (backend) =>
      backend.decrypt?.(content, name),
    );
    const { state: pushed, problem } = readState(clearText ?? content, name);
    if (problem !== undefined) return [problem];
    const map = await readShardMap(storage);
    const states = await readShardStates(storage, true);
    const isShardOfPushed = (id: string) =>
      id === rootShardId
        ? map === undefined || hasShardedMarker(pushed)
        : pushed.lineage !== "" && states.get(id)!.lineage === pushed.lineage;
    const single = [...states.keys()].find(isShardOfPushed);
    if (single !== undefined)
      return session.withBackend(single, (path) =>
        pushState({ ...terms, path, acceptsSharded: true }, content, force),
      );
    // An interrupted push has already raised the serials of some shards.
    const stored = { ...combineStates(states), ...(map?.pending !== undefined && { serial: 0 }) };
    const conflict = force ? undefined : checkPushAllowed(stored, pushed);
    if (conflict !== undefined) throw new ShardCommandError(conflict);
    requireOwnResources(pushed);
    await session.reserve(states.keys());
    await divideState(session, pushed, loadLayout());
    return [];
  });
}

async function divideState(session: ShardSession, pushed: StateFile, layout: FleetLayout): Promise<void> {
  const entries = listStateEntries(pushed);
  const hosts = entries.flatMap(({ resource, key }) => layout.hosts.findOwner(resource, key) ?? []);
  const { shards } = await updateShardMap(session.storage, (current) => ({
    shards: assignHosts(current?.shards ?? [], hosts, layout),
    pending: { work: "push", command: "conn3x state push FILE" },
  }));
  const byShard = Map.groupBy(entries, createShardLookup(shards, layout.hosts));
  for (const shard of [rootShardId, ...shards.map(({ id }) => id)]) {
    const replace = (store: StateStore): void => {
      replaceEntries(store, byShard.get(shard) ?? []);
      if (shard !== rootShardId) return;
      store.setOutputs(pushed.outputs);
      store.setCheckResults(pushed.checkResults);
      store.setSharded(true);
    };
    await session.edit(shard, replace, pushed.providerSource);
  }
  await setPendingOperation(session.storage, undefined);
}

function replaceEntries(store: StateStore, entries: readonly StateEntry[]): void {
  const identify = (resource: string, { key, deposed }: StateEntry["objects"][number]) =>
    `${instanceAddress(resource, key)} ${deposed ?? ""}`;
  const kept = new Set(
    entries.flatMap(({ resource, objects }) => objects.map((one) => identify(resource, one))),
  );
  for (const { resource, objects } of listStateEntries(store.state))
    for (const object of objects)
      if (!kept.has(identify(resource, object))) store.remove(resource, object.key, object.deposed);
  for (const entry of entries) putStateEntry(store, entry);
}
