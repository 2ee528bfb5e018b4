/**
 * @module Locks a local state against other runs of Conn3x, OpenTofu and Terraform.
 *
 * Like OpenTofu, Conn3x takes the kernel's lock on the state file and describes the holder in a lock file. If the
 * kernel's lock is unavailable, OpenTofu can start and overwrite that lock file. Conn3x then holds a second lock file,
 * and the provider stops OpenTofu when it finds that file (`provider/adapters/embedded-run-check.ts`).
 */
import { hostname } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { fallbackLockBase, lockPath } from "../../platform/files/state-paths.ts";
import {
  forceUnlockFile,
  lockState,
  readLockInfo,
  retryInterval,
  type StateFileLock,
  type StateFileLockRequest,
  type StateFileLockResult,
} from "./lock.ts";
import { formatLockInfo, type LockInfo, stateLockedError } from "./lock-info.ts";
import { LockedStateFile } from "./locked-state-file.ts";

/** The result of locking a local state. If `file` is set, the state must be written through it. */
export type LocalStateLockResult = StateFileLockResult & { readonly file?: LockedStateFile };

/** Acquires the locks on a local state, retrying until the timeout expires. */
export async function lockLocalState(request: StateFileLockRequest): Promise<LocalStateLockResult> {
  const until = Date.now() + request.timeout;
  for (;;) {
    const result = await tryLock({ ...request, timeout: 0 });
    if (result.problem?.code !== "state-locked" || Date.now() >= until) return result;
    await delay(Math.min(retryInterval, Math.max(1, until - Date.now())));
  }
}

async function tryLock(request: StateFileLockRequest): Promise<LocalStateLockResult> {
  const file = await LockedStateFile.acquire(request.statePath);
  if (file === "busy") return { problem: await runningHolderError(request.statePath) };
  if (file === "unsupported") return lockWithoutKernel(request);
  const { lock, problem } =
    (await checkFallbackLock(request)) ?? (await lockState({ ...request, isAbandoned: isFromLocalEngine }));
  if (lock === undefined) {
    await file.release();
    return { problem };
  }
  return { file, lock: { info: lock.info, release: () => lock.release().finally(() => file.release()) } };
}

/**
 * Checks whether OpenTofu or Terraform wrote a lock file on this machine. Such a process has exited if the kernel's
 * lock is free. The same does not follow for other machines, because a network file system may not share locks.
 */
const isFromLocalEngine = ({ Process, Who }: LockInfo): boolean =>
  Process === undefined && String(Who).endsWith(`@${hostname()}`);

/** Returns the error for a run that holds the second lock file. OpenTofu may have removed that run's first one. */
async function checkFallbackLock(request: StateFileLockRequest): Promise<StateFileLockResult | undefined> {
  const statePath = fallbackLockBase(request.statePath);
  if ((await readLockInfo(statePath)) === undefined) return undefined;
  const { lock, problem } = await lockState({ ...request, statePath });
  await lock?.release();
  return problem && { problem };
}

async function lockWithoutKernel(request: StateFileLockRequest): Promise<StateFileLockResult> {
  const { statePath } = request;
  const { lock, problem } = await lockState(request);
  if (lock === undefined) return { problem };
  const fallback = await lockState({ ...request, statePath: fallbackLockBase(statePath), info: lock.info });
  const both: StateFileLock = {
    info: lock.info,
    release: async () => [...((await fallback.lock?.release()) ?? []), ...(await lock.release())],
  };
  // OpenTofu may have started before the second lock file existed. It has then overwritten the first one.
  if (fallback.lock !== undefined && (await readLockInfo(statePath))?.ID === lock.info.ID)
    return { lock: both };
  await both.release();
  return { problem: fallback.problem ?? (await runningHolderError(statePath)) };
}

/**
 * Removes the lock files that another process left behind. The kernel's lock ends only with its process.
 *
 * @returns an error if no lock file has this ID
 */
export async function forceUnlockLocalState(statePath: string, id: string): Promise<Diagnostic | undefined> {
  const fallbackProblem = await forceUnlockFile(fallbackLockBase(statePath), id);
  const problem = await forceUnlockFile(statePath, id);
  return fallbackProblem === undefined ? undefined : problem;
}

const runningHolderError = async (statePath: string): Promise<Diagnostic> =>
  stateLockedError(
    formatLockInfo(
      await readLockInfo(statePath),
      `Another process has locked ${statePath}, but ${lockPath(statePath)} does not identify it.`,
    ),
    "The process is still running. Its lock is released when it exits.",
  );
