/**
 * @module Stores a sharded configuration in an S3 bucket. S3 has no clock that a condition can use, so a lease has expired
 * once a waiting process has seen the same version of its record for the whole duration.
 */
import { randomUUID } from "node:crypto";
import { describeReservation } from "../../../engine/state/backend/reservation.ts";
import { createBucket } from "../../../engine/state/backend/s3/bucket.ts";
import { listS3Workspaces } from "../../../engine/state/backend/s3/s3-backend.ts";
import { mapConcurrently } from "../../../engine/state/backend/s3/s3-journal.ts";
import {
  getCompanionPrefix,
  getStateKey,
  type S3Settings,
} from "../../../engine/state/backend/s3/s3-settings.ts";
import type { LockInfo } from "../../../engine/state/lock-info.ts";
import { BackendError, requestFailures } from "../../../engine/state/state-backend.ts";
import { readLeaseRecord, S3Lease, type StoredLeaseRecord, writeLeaseRecord } from "./s3-lease-record.ts";
import { createReservationLock } from "./s3-reservation-lock.ts";
import { createS3ShardState, type ShardKeys } from "./s3-shard-state.ts";
import { createS3Objects } from "./s3-versions.ts";
import type { LeaseClaim, ShardLayout, ShardServer } from "./shard-driver.ts";

/** The duration in milliseconds of the lease with which a reservation is ended. */
const releaseDuration = 15_000;

/** Creates the server's client without connecting. */
export function createS3ShardServer(settings: S3Settings, layout: ShardLayout): ShardServer {
  const bucket = createBucket(settings);
  const access = { bucket, settings };
  const prefix = `${getCompanionPrefix(settings, layout.workspace)}fleet/`;
  const getKeys = (shard: string): ShardKeys => ({
    state: getStateKey(settings, layout.getStateWorkspace(shard)),
    head: `${prefix}journal-heads/${shard}`,
    lease: `${prefix}leases/${shard}`,
  });
  /** The version of another holder's record, and the time at which a claim first saw it. */
  const observations = new WeakMap<LeaseClaim, { readonly version: string; readonly since: number }>();
  let supportsConditions = false;

  function hasExpired({ record, version }: StoredLeaseRecord, claim: LeaseClaim): boolean {
    if (observations.get(claim)?.version !== version)
      observations.set(claim, { version, since: performance.now() });
    return performance.now() - observations.get(claim)!.since >= record.duration;
  }

  /** Some S3-compatible servers ignore conditions, and would grant every process the lease. */
  async function checkConditions(): Promise<void> {
    if (supportsConditions) return;
    const [key, { code, summary }] = [`${prefix}probe`, requestFailures.lock];
    const options = { ifMatch: `"${"0".repeat(32)}"`, tags: settings.stateTags };
    supportsConditions = !(await bucket.put(key, Buffer.from("{}"), requestFailures.lock, options));
    if (supportsConditions) return;
    const detail = `${bucket.describe(key)}: the server ignores conditional writes (If-Match), which a sharded state requires. Upgrade the server, or use the pg backend.`;
    throw new BackendError(code, summary, detail);
  }

  /** Replaces a record with a new lease. Returns undefined if the record has changed. */
  async function take(
    keys: ShardKeys,
    found: StoredLeaseRecord | undefined,
    reservation: LockInfo,
    { duration, onTakeover }: Pick<LeaseClaim, "duration" | "onTakeover">,
  ) {
    const previous = found?.record;
    const record = {
      scope: previous?.scope ?? randomUUID(),
      // Tokens are at least the time in milliseconds, so that hosts still accept them after a restore from a backup.
      token: Math.max((previous?.token ?? 0) + 1, Date.now()),
      reservation,
      holder: randomUUID(),
      duration,
      needsFencing: previous !== undefined && (previous.holder !== undefined || previous.needsFencing),
    };
    const version = await writeLeaseRecord(access, keys.lease, record, found?.version ?? null);
    if (version === undefined) return undefined;
    const lease = new S3Lease(access, keys.lease, { record, version }, onTakeover);
    const state = createS3ShardState(access, keys, lease);
    let isFenced = !record.needsFencing;
    return {
      record,
      state,
      renew: () => lease.renew(),
      async fence(): Promise<void> {
        if (!isFenced) await state.fence();
        isFenced = true;
      },
      async release(ending: "keep" | "end"): Promise<void> {
        if (ending === "end")
          await createReservationLock(access, keys.state).remove(reservation.ID, () => lease.renew());
        await lease.release(ending, isFenced);
      },
    };
  }

  const tryAcquire: ShardServer["tryAcquire"] = async (shard, claim, info) => {
    const keys = getKeys(shard);
    const [found] = await Promise.all([readLeaseRecord(access, keys.lease), checkConditions()]);
    const reservation = found?.record.reservation;
    const isReserved = reservation?.ID === claim.run;
    if (claim.resume && !isReserved) return { kind: "unreserved" };
    if (reservation !== undefined && !isReserved) {
      const conflict = describeReservation({ shard, run: reservation.ID, info: reservation });
      return { kind: "locked", conflict, isReserved };
    }
    if (found?.record.holder !== undefined && !hasExpired(found, claim)) return { kind: "busy" };
    let start = performance.now();
    const taken = await take(keys, found, reservation ?? info, claim);
    if (taken === undefined) return { kind: "busy" };
    const { record, state, renew, release } = taken;
    const undo = () => release(isReserved ? "keep" : "end");
    try {
      // After a regular release, the reservation still has its lock.
      const needsLock = !isReserved || record.needsFencing;
      const conflict = needsLock
        ? await createReservationLock(access, keys.state).acquire(record.reservation)
        : undefined;
      if (conflict !== undefined) return await undo().then(() => ({ kind: "locked", conflict, isReserved }));
      if (record.needsFencing) {
        await taken.fence();
        start = performance.now();
        if (!(await renew())) return { kind: "busy" };
      }
    } catch (error) {
      await undo().catch(() => undefined);
      throw error;
    }
    return { kind: "granted", token: record.token, scope: record.scope, state, start, renew, release };
  };

  async function releaseReservation(run: string, shard: string): Promise<boolean> {
    const keys = getKeys(shard);
    for (;;) {
      const found = await readLeaseRecord(access, keys.lease);
      const reservation = found?.record.reservation;
      // A paused process may have created the lock after its reservation was released.
      if (reservation?.ID !== run) return createReservationLock(access, keys.state).remove(run);
      const taken = await take(keys, found, reservation, {
        duration: releaseDuration,
        onTakeover: () => undefined,
      });
      if (taken === undefined) continue;
      await taken.fence();
      await taken.release("end");
      return true;
    }
  }

  return {
    name: bucket.describe(getStateKey(settings, layout.workspace)),
    objects: createS3Objects(access, `${prefix}objects/`),
    listWorkspaces: () => listS3Workspaces(bucket, settings),
    openState: (shard) => createS3ShardState(access, getKeys(shard)),
    tryAcquire,
    async releaseReservations(run, only) {
      const start = `${prefix}leases/`;
      const shards =
        only === undefined
          ? (await bucket.list(start, requestFailures.release)).map((key) => key.slice(start.length))
          : [only];
      const released = await mapConcurrently(shards, (shard) => releaseReservation(run, shard));
      return shards.filter((_, index) => released[index]);
    },
    close: async () => bucket.close(),
  };
}
