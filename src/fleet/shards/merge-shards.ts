/** @module Implements `conn3x shards merge`. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { hasShardedMarker } from "../../engine/state/sharded-marker.ts";
import { listStateEntries, putStateEntry } from "../../engine/state/state-entries.ts";
import { listScheduleNames } from "../check/check-store.ts";
import { removeAllRuns } from "../run/run-retention.ts";
import { rootShardId } from "../shard.ts";
import type { FleetStorage } from "../storage/fleet-storage.ts";
import { listStoredShards } from "./relocate-instances.ts";
import { readShardMap, removeShardMap, setPendingOperation, unfinishedOperationError } from "./shard-map.ts";
import { readShardState, ShardCommandError, type ShardSession, withShardSession } from "./shard-session.ts";

const command = "conn3x shards merge";

/**
 * Copies all instances to the root state, deletes the shards and the data of runs, and removes the marker and the shard map. The pending
 * operation records when the copy is complete, so that a repeated command never reads a partly deleted shard.
 *
 * @param terms.providerSource the provider's address that the configuration declares, if any
 * @returns the number of shards that were merged, or undefined if the workspace is not sharded
 * @throws BackendError or ShardCommandError
 */
export const mergeShards = (
  storage: FleetStorage,
  {
    lockTimeout,
    providerSource,
  }: { readonly lockTimeout: number; readonly providerSource?: string | undefined },
): Promise<number | undefined> =>
  withShardSession(storage, { operation: "shards merge", lockTimeout }, async (session) => {
    const map = await readShardMap(storage);
    if (map === undefined && !hasShardedMarker(await readShardState(storage, rootShardId))) {
      // A plan stores a run without making the workspace sharded.
      await removeAllRuns(session.storage.objects);
      return undefined;
    }
    const pending = map?.pending;
    const [schedule] = pending === undefined ? await listScheduleNames(storage.objects) : [];
    if (schedule !== undefined) throw new ShardCommandError(scheduleExistsError(schedule));
    if (pending !== undefined && pending.work !== "merge" && pending.work !== "delete")
      throw new ShardCommandError(unfinishedOperationError(pending));
    const shards = new Set([
      ...(map?.shards.map(({ id }) => id) ?? []),
      ...(await listStoredShards(storage)),
    ]);
    await session.reserve(shards);
    if (pending?.work !== "delete") {
      await setPendingOperation(session.storage, { work: "merge", command });
      await copyToRoot(session, shards, providerSource);
      await setPendingOperation(session.storage, { work: "delete", command });
    }
    for (const shard of shards) {
      await session.withBackend(shard, async (backend) => {
        await backend.journal.replace([]);
        await backend.workspaces!.deleteCurrent();
      });
    }
    await removeAllRuns(session.storage.objects);
    await session.edit(rootShardId, (store) => store.setSharded(false));
    await removeShardMap(session.storage);
    return shards.size;
  });

const copyToRoot = (session: ShardSession, shards: Iterable<string>, providerSource: string | undefined) =>
  session.edit(
    rootShardId,
    async (root) => {
      for (const shard of shards) {
        const entries = await session.edit(shard, ({ state, begun }) => listStateEntries(state, begun));
        for (const entry of entries) putStateEntry(root, entry);
        await root.durable();
      }
    },
    providerSource,
  );

const scheduleExistsError = (name: string): Diagnostic =>
  errorDiagnostic(
    "workspace-has-schedule",
    "Workspace has a schedule",
    `The schedule "${name}" cannot check a merged state. Run "conn3x schedules delete ${name}", and then merge the shards.`,
  );
