/**
 * @module Holds the ordinary lock of a state, `KEY.tflock`, for as long as its shard is reserved. The lock has the ID of
 * the run. It excludes the ordinary runs of Conn3x and OpenTofu, provided that the backend sets `use_lockfile`.
 */
import { randomUUID } from "node:crypto";
import { describeHolder } from "../../../engine/state/backend/s3/s3-lock.ts";
import type { LockConflict } from "../../../engine/state/backend/state-server.ts";
import { type LockInfo, parseLockInfo } from "../../../engine/state/lock-info.ts";
import { requestFailures } from "../../../engine/state/state-backend.ts";
import { readVersion, type S3Access } from "./s3-versions.ts";

export function createReservationLock(access: S3Access, stateKey: string) {
  const { bucket, settings } = access;
  const key = `${stateKey}.tflock`;

  async function read() {
    const stored = await readVersion(access, key, requestFailures.lock);
    return stored && { version: stored.version, info: parseLockInfo(stored.content.toString("utf8")) };
  }

  return {
    /**
     * Creates the lock, or returns its holder. An existing lock of the same run gets a new entity tag, so that an earlier
     * attempt cannot delete it.
     */
    async acquire(info: LockInfo): Promise<LockConflict | undefined> {
      if (!settings.usesLockFile) return undefined;
      const content = { ...info, Path: `${settings.bucket}/${stateKey}`, Revision: randomUUID() };
      let ifMatch: string | undefined;
      for (let attempt = 0; attempt < 5; attempt++) {
        const options = { ifAbsent: ifMatch === undefined, ifMatch, tags: settings.lockTags };
        if (await bucket.put(key, Buffer.from(JSON.stringify(content)), requestFailures.lock, options))
          return undefined;
        const held = await read();
        if (held !== undefined && held.info?.ID !== info.ID)
          return describeHolder(held.info, bucket.describe(key));
        ifMatch = held?.version;
      }
      return describeHolder(undefined, bucket.describe(key));
    },

    /**
     * Deletes the lock if it belongs to a run, and returns whether it did.
     * @param confirm is called between the read and the deletion, and returns false to keep the lock
     */
    async remove(run: string, confirm = async () => true): Promise<boolean> {
      const held = settings.usesLockFile ? await read() : undefined;
      if (held?.info?.ID !== run || !(await confirm())) return false;
      await bucket.delete(key, requestFailures.release, held.version);
      return true;
    },
  };
}
