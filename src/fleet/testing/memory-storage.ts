/** @module A fleet storage in memory, for tests that kill a client at one of its writes. */

import { createLockInfo } from "../../engine/state/lock-info.ts";
import { BackendError } from "../../engine/state/state-backend.ts";
import { getShardWorkspace, rootShardId } from "../shard.ts";
import { createShardBackend } from "../storage/drivers/shard-backend.ts";
import type { FleetStorage } from "../storage/fleet-storage.ts";

/** The data that the clients of one workspace share. It can be copied with `structuredClone`. */
export const createMemoryData = () => ({
  objects: new Map<string, { text: string; version: string }>(),
  states: new Map<string, string>(),
  /** The journal segments, keyed by `SHARD/NAME`. */
  segments: new Map<string, string>(),
  /** The run that has reserved each shard. */
  reservations: new Map<string, string>(),
  writes: 0,
  /** The number of leases so far. As in the real backends, each lease has a greater token than all earlier ones. */
  leases: 0,
});

export type MemoryData = ReturnType<typeof createMemoryData>;

/**
 * Returns a client. Its leases never wait, as if that of an earlier attempt had already expired.
 * @param beforeWrite runs before each write takes effect. A promise that never settles simulates a kill.
 */
export function connectMemoryStorage(data: MemoryData, beforeWrite: () => unknown = () => {}): FleetStorage {
  const { objects, states, segments, reservations } = data;
  const write = async <Result>(change: () => Result): Promise<Result> => {
    await beforeWrite();
    data.writes++;
    return change();
  };
  const listKeys = (map: ReadonlyMap<string, unknown>, prefix: string) =>
    [...map.keys()].filter((key) => key.startsWith(prefix)).sort();
  const openBackend = (shard: string, operation?: string) =>
    createShardBackend(
      {
        name: `the state of ${shard}`,
        read: async () => (states.has(shard) ? Buffer.from(states.get(shard)!) : undefined),
        write: (content) => write(() => void states.set(shard, content.toString())),
        delete: () => write(() => void states.delete(shard)),
        segments: {
          name: `the journal of ${shard}`,
          list: async () => listKeys(segments, `${shard}/`).map((key) => key.slice(shard.length + 1)),
          read: async (names) => names.map((name) => segments.get(`${shard}/${name}`)),
          write: (name, text) => write(() => void segments.set(`${shard}/${name}`, text)),
          async delete(names) {
            for (const name of names) await write(() => segments.delete(`${shard}/${name}`));
          },
          isOwner: async () => true,
        },
      },
      {
        isRoot: shard === rootShardId,
        ...(operation !== undefined && { lease: createLockInfo(operation, shard) }),
        listWorkspaces: async () => [...states.keys()].map((id) => getShardWorkspace("default", id)),
        encrypt: (backend) => backend,
      },
    );
  return {
    name: "the test backend",
    workspace: "default",
    objects: {
      read: async (key) => objects.get(key),
      write: (key, text, expected) =>
        write(() => {
          if (expected !== undefined && (objects.get(key)?.version ?? null) !== expected) return false;
          objects.set(key, { text, version: String(data.writes) });
          return true;
        }),
      list: async (prefix) => listKeys(objects, prefix),
      remove: (keys) => write(() => keys.forEach((key) => void objects.delete(key))),
    },
    openState: (shard) => openBackend(shard),
    async acquireLease(shard, { run, operation, resume }) {
      if (resume && reservations.get(shard) !== run)
        throw new BackendError(
          "shard-reservation-lost",
          "Lost the reservation of a shard",
          `${shard} was released.`,
        );
      if ((reservations.get(shard) ?? run) !== run)
        throw new BackendError("state-locked", "State is locked", `${shard} is reserved.`);
      if (!reservations.has(shard)) await write(() => reservations.set(shard, run));
      return {
        token: ++data.leases,
        scope: shard,
        backend: openBackend(shard, operation),
        lost: new AbortController().signal,
        renew: async () => {},
        async release(reservation) {
          if (reservation === "end" && reservations.get(shard) === run)
            await write(() => reservations.delete(shard));
        },
      };
    },
    async releaseReservations(run) {
      const shards = [...reservations.keys()].filter((shard) => reservations.get(shard) === run);
      for (const shard of shards) await write(() => reservations.delete(shard));
      return shards;
    },
    close: async () => {},
    [Symbol.asyncDispose]: async () => {},
  };
}
