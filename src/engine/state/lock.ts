/**
 * @module Locks a state by creating a lock file exclusively. The file has the name and format of OpenTofu's
 * `.terraform.tfstate.lock.info`. OpenTofu ignores that file, so `local-state-lock.ts` adds the lock that it respects.
 *
 * Conn3x takes over a lock that an exited Conn3x process left on the same machine. A second lock file ensures that only
 * one process does so. Locks from other machines are never taken over, because their holder may be running.
 */
import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { hasProcessExited, readProcessIdentity } from "../../platform/files/process-identity.ts";
import { readRegular } from "../../platform/files/read-regular.ts";
import { lockPath } from "../../platform/files/state-paths.ts";
import { link, open, rename, rm } from "../../platform/files/write.ts";
import {
  createLockInfo,
  formatLockInfo,
  type LockInfo,
  parseLockInfo,
  stateLockedError,
} from "./lock-info.ts";
import { removeStaleTempFiles } from "./stale-temp-files.ts";

/** The delay between attempts to lock the state while another process holds the lock, in milliseconds. */
export const retryInterval = 250;

export interface StateFileLock {
  readonly info: LockInfo;
  /**
   * Releases the lock if this process still holds it.
   *
   * @returns any errors that prevented the release
   */
  release(): Promise<readonly Diagnostic[]>;
}

export interface StateLockParameters {
  /** The operation name to record in the lock, as OpenTofu spells it, such as `OperationTypeApply` or `state rm`. */
  readonly operation: string;
  /** How long to wait if another process holds the lock, in milliseconds. */
  readonly timeout: number;
}

export interface StateFileLockRequest extends StateLockParameters {
  readonly statePath: string;
  /** The description to write. By default, a new one is created for this process. */
  readonly info?: LockInfo;
  /** Checks whether another program's lock can be taken over. By default, it cannot. */
  readonly isAbandoned?: (info: LockInfo) => boolean;
}

export type StateFileLockResult =
  | { readonly lock: StateFileLock; readonly problem?: undefined }
  | { readonly lock?: undefined; readonly problem: Diagnostic };

/** Returns the description in a state's lock file, or undefined if the file is missing or invalid. */
export const readLockInfo = async (statePath: string): Promise<LockInfo | undefined> =>
  (await readLock(lockPath(statePath)))?.info;

/** Acquires the lock on a state file, retrying until the timeout expires. */
export async function lockState(request: StateFileLockRequest): Promise<StateFileLockResult> {
  const path = lockPath(request.statePath);
  const info = request.info ?? (await createProcessLockInfo(request));
  const text = JSON.stringify(info);
  const until = Date.now() + request.timeout;
  for (;;) {
    let held: ExistingLockFile | undefined;
    try {
      held = await tryAcquire(path, text, request.isAbandoned);
    } catch (error) {
      return { problem: lockFailedError(path, error as Error) };
    }
    if (held === undefined) {
      await removeStaleTempFiles(request.statePath);
      return { lock: { info, release: () => release(path, info.ID) } };
    }
    if (Date.now() >= until) return { problem: lockHeldError(held.path, held.info) };
    await delay(Math.min(retryInterval, Math.max(1, until - Date.now())));
  }
}

/** An existing lock file. */
interface ExistingLockFile {
  readonly path: string;
  readonly text: string;
  /** The parsed content, or undefined if the file is unreadable or invalid. */
  readonly info: LockInfo | undefined;
}

/** Tries to acquire a lock file. Returns undefined on success, or the existing lock if another process holds it. */
async function tryAcquire(
  path: string,
  text: string,
  isAbandoned?: StateFileLockRequest["isAbandoned"],
): Promise<ExistingLockFile | undefined> {
  for (;;) {
    if (await createAtomically(path, text)) return undefined;
    const held = await readLock(path);
    // The other process released the lock in the meantime, so try again.
    if (held === undefined) continue;
    const { info } = held;
    return info !== undefined && (isAbandoned?.(info) || (await isStale(info))) ? takeOver(held, text) : held;
  }
}

/**
 * Atomically replaces a stale lock. Several processes may detect the stale lock at once, so each must first acquire a
 * takeover lock and then check that the stale lock is still in place.
 */
async function takeOver(
  { path, text: stale }: ExistingLockFile,
  text: string,
): Promise<ExistingLockFile | undefined> {
  const guard = `${path}.takeover`;
  const busy = await tryAcquire(guard, text);
  if (busy !== undefined) return busy;
  try {
    const now = await readLock(path);
    if (now === undefined) return tryAcquire(path, text);
    if (now.text !== stale) return now;
    await replaceAtomically(path, text);
    return undefined;
  } finally {
    await rm(guard, { force: true });
  }
}

async function createProcessLockInfo({ statePath, operation }: StateFileLockRequest): Promise<LockInfo> {
  return { ...createLockInfo(operation, statePath), Process: await readProcessIdentity(process.pid) };
}

/** Creates a file and its content in one atomic step. Returns false if the file already exists. */
async function createAtomically(path: string, text: string): Promise<boolean> {
  const temporary = await writeTempFile(path, text);
  try {
    await link(temporary, path);
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "EEXIST") return false;
    if (code !== "EPERM" && code !== "ENOTSUP" && code !== "ENOSYS") throw error;
    return await createWithoutLink(path, text);
  } finally {
    await rm(temporary, { force: true });
  }
}

/** Creates a file exclusively on file systems without hard links. Returns false if the file already exists. */
async function createWithoutLink(path: string, text: string): Promise<boolean> {
  try {
    await writeNew(path, text);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
}

async function replaceAtomically(path: string, text: string): Promise<void> {
  const temporary = await writeTempFile(path, text);
  try {
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
}

/** Writes a uniquely named temporary file next to `path`, and returns its path. */
async function writeTempFile(path: string, text: string): Promise<string> {
  const temporary = `${path}.${randomUUID()}`;
  await writeNew(temporary, text);
  return temporary;
}

/** Creates a new file. If writing the content fails, for example on a full disk, the empty file is removed. */
async function writeNew(path: string, text: string): Promise<void> {
  const file = await open(path, "wx", 0o600);
  try {
    await file.writeFile(text);
    await file.close();
  } catch (error) {
    await file.close().catch(() => undefined);
    await rm(path, { force: true });
    throw error;
  }
}

/**
 * Reads a lock file, or returns undefined if it does not exist. If the file is unreadable, the state is treated as
 * locked by an unknown process.
 */
async function readLock(path: string): Promise<ExistingLockFile | undefined> {
  try {
    const text = (await readRegular(path)).toString("utf8");
    return { path, text, info: parseLockInfo(text) };
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ENOENT"
      ? undefined
      : { path, text: "", info: undefined };
  }
}

async function isStale(info: LockInfo): Promise<boolean> {
  return info.Process !== undefined && (await hasProcessExited(info.Process));
}

async function release(path: string, id: string): Promise<readonly Diagnostic[]> {
  const held = await readLock(path);
  if (held?.info?.ID === id) await rm(path, { force: true });
  return [];
}

/**
 * Removes a lock file that another process left behind.
 *
 * @param id the lock ID, which must match the ID in the file
 * @returns an error if the lock was not removed
 */
export async function forceUnlockFile(statePath: string, id: string): Promise<Diagnostic | undefined> {
  const path = lockPath(statePath);
  try {
    const held = await readLock(path);
    if (held === undefined) return notLockedError(statePath);
    const of = held.info?.ID;
    if (of !== id) return lockIdMismatchError(of, path);
    await rm(path);
    return undefined;
  } catch (error) {
    return errorDiagnostic(
      "state-unlock-failed",
      "Failed to unlock state",
      `${path}: ${systemErrorSentence(error)}`,
    );
  }
}

const notLockedError = (name: string): Diagnostic =>
  errorDiagnostic("state-not-locked", "The state is not locked", `${name} has no lock to release.`);

const lockIdMismatchError = (id: string | undefined, path: string): Diagnostic =>
  errorDiagnostic(
    "lock-id-mismatch",
    "Lock ID does not match",
    id === undefined
      ? `The lock file does not contain an ID, so the state was not unlocked. To unlock it, delete ${path}.`
      : `The current lock has the ID ${id}. The state was not unlocked.`,
  );

const lockFailedError = (path: string, error: Error): Diagnostic =>
  errorDiagnostic(
    "state-lock-failed",
    "Failed to lock state",
    `The lock file ${path} could not be created: ${systemErrorSentence(error)}`,
  );

function lockHeldError(path: string, info: Partial<LockInfo> | undefined): Diagnostic {
  return stateLockedError(
    formatLockInfo(info, `The lock file ${path} exists, but does not identify the lock holder.`),
    `If you are sure that the process is no longer running, ${info?.ID === undefined ? "" : `run "conn3x force-unlock ${info.ID}" or `}delete ${path}.`,
  );
}
