/** @module Starts a scheduled drift check. */
import { version } from "../../core/index.ts";
import { createRunAttribution } from "../../host/ssh/index.ts";
import { isApplyRunning, readApplyMarker } from "../run/apply-marker.ts";
import type { Shard } from "../shard.ts";
import { createRootShard, readShardMap } from "../shards/shard-map.ts";
import type { FleetStorage } from "../storage/fleet-storage.ts";
import type { StartedCheck } from "./check-protocol.ts";
import { CheckStore, type Schedule } from "./check-store.ts";

/** Replaces the running check of a schedule with a new one. Returns null if there is nothing to check now. */
export async function startCheck(storage: FleetStorage, name: string): Promise<StartedCheck | null> {
  const store = new CheckStore(storage.objects, name);
  await store.removeWork();
  const schedule = await store.read("schedule");
  if (schedule === undefined) return null;
  const apply = await readApplyMarker(storage.objects);
  if (isApplyRunning(apply)) {
    await markSkipped(store);
    return null;
  }
  const { id } = createRunAttribution();
  const { digest } = schedule;
  const shards = await selectCheckShards(storage, schedule);
  await store.write("running", { id, started: new Date().toISOString(), digest, shards, apply });
  return {
    run: { id, workspace: storage.workspace, version, bundle: digest, schedule: name },
    shards: shards.map(({ id: shard, zone }) => ({ id: shard, zone })),
  };
}

/** Returns the shards that store the hosts of a schedule now. The list is empty while the shards cannot be read. */
export async function selectCheckShards(
  storage: FleetStorage,
  schedule: Schedule,
): Promise<readonly Shard[]> {
  const map = await readShardMap(storage);
  if (map === undefined || map.pending !== undefined) return [];
  const selected = new Map(schedule.hosts);
  return [
    createRootShard([schedule.rootZone]),
    ...map.shards.filter(({ hosts }) => hosts.some((host) => selected.has(host))),
  ];
}

export async function markSkipped(store: CheckStore): Promise<void> {
  const lastCheck = new Date().toISOString();
  await store.write("progress", { ...(await store.read("progress")), lastCheck, isSkipped: true });
}
