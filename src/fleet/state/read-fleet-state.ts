/** @module Reads the states of all shards as one state. */

import type { StateFile } from "../../engine/index.ts";
import {
  groupCheckResults,
  readCheckResults,
  serializeCheckResults,
} from "../../engine/state/check-results.ts";
import { hasShardedMarker, withShardedMarker } from "../../engine/state/sharded-marker.ts";
import { MutableState } from "../../engine/state/state.ts";
import { mapConcurrently } from "../../values/map-concurrently.ts";
import { compareText } from "../../values/set-order.ts";
import { rootShardId } from "../shard.ts";
import { missingShardMapError } from "../shards/select-shards.ts";
import { readShardMap, unfinishedOperationError } from "../shards/shard-map.ts";
import { readShardState, ShardCommandError } from "../shards/shard-session.ts";
import type { FleetStorage } from "../storage/fleet-storage.ts";

/** The number of states that are read at the same time. Each may need its own connection. */
const concurrentReads = 8;

/**
 * Returns the state of each shard by ID, starting with the root shard. A workspace that is not sharded has only that one.
 *
 * @param acceptsPush whether an interrupted `state push` is accepted
 * @throws BackendError, or ShardCommandError while instances are being moved between shards
 */
export async function readShardStates(
  storage: FleetStorage,
  acceptsPush = false,
): Promise<ReadonlyMap<string, StateFile>> {
  const map = await readShardMap(storage);
  if (map?.pending !== undefined && !(acceptsPush && map.pending.work === "push"))
    throw new ShardCommandError(unfinishedOperationError(map.pending));
  const ids = [rootShardId, ...(map?.shards.map(({ id }) => id) ?? [])];
  const states = new Map(
    await mapConcurrently(
      ids,
      concurrentReads,
      async (id) => [id, await readShardState(storage, id)] as const,
    ),
  );
  // An instance that moved during the reads could have been missed in both of its shards.
  if (JSON.stringify(await readShardMap(storage)) !== JSON.stringify(map))
    return readShardStates(storage, acceptsPush);
  if (map === undefined && hasShardedMarker(states.get(rootShardId)!))
    throw new ShardCommandError(missingShardMapError(storage));
  return states;
}

/**
 * Combines the states of {@link readShardStates}. The result has the lineage and the outputs of the root shard. Its
 * serial is the sum of all serials, so that it rises with every write to any shard.
 */
export function combineStates(states: ReadonlyMap<string, StateFile>): StateFile {
  const root = states.get(rootShardId)!;
  const files = [...states.values()];
  const providerSource = files.find((file) => file.providerSource !== undefined)?.providerSource;
  const combined = new MutableState({
    ...withShardedMarker(root, false),
    resources: new Map(),
    checkResults: combineCheckResults(root, files),
    ...(providerSource !== undefined && { providerSource }),
  });
  for (const { module, type, name, instances, deposed } of files.flatMap(({ resources }) => [
    ...resources.values(),
  ]))
    for (const object of [...instances.values(), ...(deposed?.values() ?? [])])
      combined.put(type, name, object, module);
  return combined.toFile({
    lineage: root.lineage,
    serial: files.reduce((sum, { serial }) => sum + serial, 0),
  });
}

/** Adds the results of resource conditions, which each shard stores for its own instances, to those of the root shard. */
function combineCheckResults(root: StateFile, files: readonly StateFile[]): string {
  const results = files
    .flatMap(({ checkResults }) => readCheckResults(checkResults))
    .flatMap(({ kind, instances }) => (kind === "resource" ? instances : []));
  // After a push, the root shard has older results for the same instances.
  const latest = [...new Map(results.map((result) => [result.address, result])).values()];
  const groups = groupCheckResults(latest.sort((a, b) => compareText(a.address, b.address)));
  if (groups.length === 0) return root.checkResults;
  const checks = [...readCheckResults(root.checkResults), ...groups];
  return serializeCheckResults([...new Map(checks.map((check) => [check.address, check])).values()]);
}
