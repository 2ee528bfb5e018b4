/**
 * @module Locks a state with the object `KEY.tflock`, as OpenTofu does with `use_lockfile`. The object contains the lock
 * info, and is created with a conditional write.
 */
import {
  type Diagnostic,
  type DiagnosticCodeAndSummary,
  errorDiagnostic,
} from "../../../../diagnostics/diagnostic.ts";
import { formatLockInfo, type LockInfo, parseLockInfo } from "../../lock-info.ts";
import { BackendError, requestFailures } from "../../state-backend.ts";
import type { LockConflict, StateServer } from "../state-server.ts";
import type { Bucket } from "./bucket.ts";
import type { S3Settings } from "./s3-settings.ts";

/** How often to write the lock if each holder releases it before its lock info can be read. */
const maxAttempts = 5;

export interface S3Lock extends Pick<StateServer, "lock" | "forceUnlock"> {
  /** Checks that the lock which this client acquired is still in place. It is absent without `use_lockfile`. */
  readonly holdsLock?: () => Promise<boolean>;
}

export function createS3Lock(bucket: Bucket, settings: S3Settings, stateKey: string): S3Lock {
  if (!settings.usesLockFile)
    return {
      lock: async () => ({ release: async () => undefined }),
      forceUnlock: async () =>
        unlockError('The backend does not set "use_lockfile", so it does not lock the state.'),
    };
  const key = `${stateKey}.tflock`;
  const name = bucket.describe(key);
  let ownId: string | undefined;

  async function readLock(failure: DiagnosticCodeAndSummary) {
    const object = await bucket.get(key, failure);
    return object && { etag: object.etag, info: parseLockInfo(object.body.toString("utf8")) };
  }

  function create(info: LockInfo): Promise<boolean> {
    const body = Buffer.from(JSON.stringify({ ...info, Path: `${settings.bucket}/${stateKey}` }));
    return bucket.put(key, body, requestFailures.lock, { ifAbsent: true, tags: settings.lockTags });
  }

  /** Deletes the lock if it has the ID. Otherwise, returns a sentence that explains why it was not deleted. */
  async function remove(id: string, failure: DiagnosticCodeAndSummary): Promise<string | undefined> {
    const held = await readLock(failure);
    if (held === undefined) return `The state is not locked, because ${name} does not exist.`;
    if (held.info?.ID !== id)
      return [`The lock does not have the ID ${id}.`, ...describeHolder(held.info, name).lines].join("\n");
    // The condition stops a retried request from deleting the lock of the next holder.
    await bucket.delete(key, failure, held.etag);
    return undefined;
  }

  async function release({ ID }: LockInfo): Promise<void> {
    const { code, summary } = requestFailures.release;
    const problem = await remove(ID, requestFailures.release).catch((error: unknown) => {
      throw withUnlockAdvice(error, ID);
    });
    if (problem !== undefined)
      throw new BackendError(
        code,
        summary,
        `Another process removed the lock during this run, so it may have used the state at the same time. ${problem}`,
      );
  }

  /** Returns the holder of the lock, or undefined after acquiring the lock. */
  async function acquire(info: LockInfo): Promise<LockConflict | undefined> {
    for (let attempt = 0; attempt < maxAttempts; attempt += 1) {
      if (await create(info)) return void (await checkExclusion(info));
      const held = await readLock(requestFailures.lock);
      // A retried request conflicts with our own lock if the first response was lost.
      if (held !== undefined) return held.info?.ID === info.ID ? undefined : describeHolder(held.info, name);
    }
    return describeHolder(undefined, name);
  }

  /** Repeats the write, because some S3-compatible servers ignore the condition and would grant every run the lock. */
  async function checkExclusion(info: LockInfo): Promise<void> {
    if (!(await create(info))) return;
    throw new BackendError(
      "state-lock-failed",
      "Failed to lock state",
      `${name}: the server ignores conditional writes (If-None-Match), so "use_lockfile" cannot exclude other runs. Upgrade the server, or remove the setting and make sure that only one run uses the state at a time.`,
    );
  }

  return {
    async lock(info) {
      try {
        const held = await acquire(info);
        ownId = info.ID;
        return held === undefined ? { release: () => release(info) } : { held };
      } catch (error) {
        // A request may have created the lock although it failed.
        await remove(info.ID, requestFailures.lock).catch(() => undefined);
        throw error;
      }
    },
    holdsLock: async () => ownId !== undefined && (await readLock(requestFailures.write))?.info?.ID === ownId,
    async forceUnlock(id) {
      const problem = await remove(id, requestFailures.forceUnlock);
      return problem === undefined ? undefined : unlockError(problem);
    },
  };
}

const unlockError = (detail: string): Diagnostic =>
  errorDiagnostic("state-unlock-failed", "Failed to unlock state", detail);

function withUnlockAdvice(error: unknown, id: string): unknown {
  if (!(error instanceof BackendError)) return error;
  const { code, summary, detail } = error.diagnostic;
  return new BackendError(
    code,
    summary,
    `${detail} If the state is still locked, run "conn3x force-unlock ${id}".`,
  );
}

export const describeHolder = (info: Partial<LockInfo> | undefined, name: string): LockConflict => ({
  lines: formatLockInfo(info, `The state is locked, but ${name} does not describe the lock holder.`),
  remedy: `If you are sure that the process is no longer running, ${info?.ID ? `run "conn3x force-unlock ${info.ID}"` : "delete that object"}.`,
});
