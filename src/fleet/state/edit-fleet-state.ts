/** @module Implements `state rm` and `state mv` across shards. */

import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { StateEditRequest } from "../../engine/engine.ts";
import { listStoredInstances, type StateFile, type StoredInstance } from "../../engine/index.ts";
import type { PendingStateEdit } from "../../engine/state/instance-edits.ts";
import { formatResourceAddress, parseAddress } from "../../values/address.ts";
import { assignHosts } from "../shards/host-assignment.ts";
import { createShardLookup, pendingSplit, relocateInstances } from "../shards/relocate-instances.ts";
import type { FleetLayout } from "../shards/select-shards.ts";
import { readShardMap, updateShardMap } from "../shards/shard-map.ts";
import { ShardCommandError, type ShardSession, withShardSession } from "../shards/shard-session.ts";
import type { FleetStorage } from "../storage/fleet-storage.ts";
import { combineStates, readShardStates } from "./read-fleet-state.ts";

export interface FleetStateEdit extends Pick<StateEditRequest, "dryRun" | "lockTimeout"> {
  readonly operation: "state rm" | "state mv";
  /** Validates the edit against the instances of all shards. */
  readonly prepare: (instances: readonly StoredInstance[]) => PendingStateEdit;
  /** Evaluates the hosts. It is called only for a move in a sharded workspace. */
  readonly loadLayout: () => FleetLayout;
}

/**
 * Applies an edit to each shard that it concerns. A moved instance is first renamed in its shard, and then relocated if
 * its new address belongs to another one.
 *
 * @throws BackendError or ShardCommandError
 */
export async function editFleetState(
  storage: FleetStorage,
  request: FleetStateEdit,
): Promise<PendingStateEdit["edits"]> {
  if (request.dryRun) return (await prepareEdit(storage, request)).edit.edits;
  return withShardSession(storage, request, async (session) => {
    const { edit, locations } = await prepareEdit(storage, request);
    const sources = new Set(edit.edits.map(({ address }) => locations.get(address)!));
    await session.reserve(sources);
    const relocate = await prepareRelocation(session, edit, locations, request.loadLayout);
    for (const shard of sources)
      await session.edit(shard, (store) =>
        edit.apply(store, ({ address }) => locations.get(address) === shard),
      );
    await relocate?.(sources);
    return edit.edits;
  });
}

async function prepareEdit(storage: FleetStorage, { prepare }: FleetStateEdit) {
  const states = await readShardStates(storage);
  const edit = prepare(listStoredInstances(combineStates(states)));
  if (edit.problem !== undefined) throw new ShardCommandError(edit.problem);
  return { edit, locations: locateInstances(states) };
}

/** Returns the ID of the shard of each instance, keyed by address. */
const locateInstances = (states: ReadonlyMap<string, StateFile>): ReadonlyMap<string, string> =>
  new Map(
    [...states].flatMap(([shard, state]) =>
      listStoredInstances(state).map(({ address }) => [address, shard] as const),
    ),
  );

/** If an instance will leave its shard, records a pending operation and returns the function that finishes it. */
async function prepareRelocation(
  session: ShardSession,
  { edits }: PendingStateEdit,
  locations: ReadonlyMap<string, string>,
  loadLayout: () => FleetLayout,
): Promise<((sources: Iterable<string>) => Promise<unknown>) | undefined> {
  const moves = edits.flatMap(({ address, movedTo }) => {
    const parsed = movedTo === undefined ? undefined : parseAddress(movedTo);
    if (movedTo === undefined || parsed === undefined) return [];
    return {
      shard: locations.get(address),
      movedTo,
      resource: formatResourceAddress(parsed),
      key: parsed.key,
    };
  });
  const map = moves.length === 0 ? undefined : await readShardMap(session.storage);
  if (map === undefined) return undefined;
  const layout = loadLayout();
  const findShard = createShardLookup(map.shards, layout.hosts);
  const leaving = moves.filter((move) => findShard(move) !== move.shard);
  if (leaving.length === 0) return undefined;
  // After a kill between the renames of two shards, both would have an instance at this address.
  const reused = leaving.find(({ movedTo }) => locations.has(movedTo));
  if (reused !== undefined) throw new ShardCommandError(reusedAddressError(reused.movedTo));
  await session.reserve(leaving.flatMap((move) => findShard(move) ?? []));
  const hosts = leaving.flatMap(({ resource, key }) => layout.hosts.findOwner(resource, key) ?? []);
  const { shards } = await updateShardMap(session.storage, (current) => ({
    shards: assignHosts((current ?? map).shards, hosts, layout),
    pending: pendingSplit,
  }));
  return (sources) => relocateInstances(session, sources, shards, layout.hosts);
}

const reusedAddressError = (address: string) =>
  errorDiagnostic(
    "address-in-use",
    "Address already in use",
    `${address} is already in the state, in another shard than the instance that would replace it. Move it with a separate command first.`,
  );
