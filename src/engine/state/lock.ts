/**
 * @module The lock on a state file, shared with OpenTofu's local backend as far as Node can.
 *
 * OpenTofu locks the state file itself with fcntl, which Node does not offer, and writes who holds the lock into
 * `.terraform.tfstate.lock.info`. Here that file is the lock: it is made only if it does not exist. So
 *
 * - two runs of the embedded engine exclude each other;
 * - a running OpenTofu or Terraform is noticed by its lock file;
 * - an OpenTofu that starts later does not notice us (it overwrites the file). Its writing to the state is noticed
 *   then: the store refuses to replace a state file that somebody else has written.
 *
 * A lock of our own whose process is gone on this machine is taken over, by one process at a time: who does it holds a
 * second lock beside it. One of another machine or another program is not: it cannot be known here whether it still runs.
 */
import { randomUUID } from "node:crypto";
import { basename, dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { hasProcessExited, readProcessIdentity } from "../../platform/files/process-identity.ts";
import { readRegular } from "../../platform/files/read-regular.ts";
import { link, open, rename, rm } from "../../platform/files/write.ts";
import { removeLeftBehind } from "./left-behind.ts";
import { type LockInfo, lockedProblem, lockInfo, lockInfoIn, lockLines } from "./lock-info.ts";

/** How often a held lock is tried again. Milliseconds. */
const retryInterval = 250;

export interface Lock {
  readonly info: LockInfo;
  /**
   * Removes the lock if it is still ours.
   *
   * @returns what kept it from being removed
   */
  release(): Promise<readonly Diagnostic[]>;
}

export interface LockTerms {
  /** For those who find the state locked, in OpenTofu's words: `OperationTypeApply`, `state rm`. */
  readonly operation: string;
  /** Milliseconds to wait for somebody else's lock. */
  readonly timeout: number;
}

export interface LockRequest extends LockTerms {
  readonly statePath: string;
}

export type Locked =
  | { readonly lock: Lock; readonly problem?: undefined }
  | { readonly lock?: undefined; readonly problem: Diagnostic };

export const lockPath = (statePath: string): string =>
  join(dirname(statePath), `.${basename(statePath)}.lock.info`);

/** Takes the lock, waiting as long as was asked for. */
export async function lockState(request: LockRequest): Promise<Locked> {
  const path = lockPath(request.statePath);
  const info = await newInfo(request);
  const text = JSON.stringify(info);
  const until = Date.now() + request.timeout;
  for (;;) {
    let held: HeldLock | undefined;
    try {
      held = await take(path, text);
    } catch (error) {
      return { problem: cannotLock(path, error as Error) };
    }
    if (held === undefined) {
      await removeLeftBehind(request.statePath);
      return { lock: { info, release: () => release(path, info.ID) } };
    }
    if (Date.now() >= until) return { problem: heldLock(held.path, held.info) };
    await delay(Math.min(retryInterval, Math.max(1, until - Date.now())));
  }
}

/** A lock file that is there. */
interface HeldLock {
  readonly path: string;
  readonly text: string;
  /** Undefined when it does not say who holds it. */
  readonly info: LockInfo | undefined;
}

/** @returns the lock that somebody else holds; undefined when it is taken */
async function take(path: string, text: string): Promise<HeldLock | undefined> {
  for (;;) {
    if (await createWhole(path, text)) return undefined;
    const held = await readLock(path);
    // Released meanwhile.
    if (held === undefined) continue;
    return held.info !== undefined && (await isStale(held.info)) ? takeOver(held, text) : held;
  }
}

/**
 * Replaces a stale lock by another one, so that there is no moment without any. Several may find it stale at
 * the same time: only who holds the lock on doing this does it, and only if nobody has done it before.
 */
async function takeOver({ path, text: stale }: HeldLock, text: string): Promise<HeldLock | undefined> {
  const guard = `${path}.takeover`;
  const busy = await take(guard, text);
  if (busy !== undefined) return busy;
  try {
    const now = await readLock(path);
    if (now === undefined) return take(path, text);
    if (now.text !== stale) return now;
    await replaceWhole(path, text);
    return undefined;
  } finally {
    await rm(guard, { force: true });
  }
}

async function newInfo({ statePath, operation }: LockRequest): Promise<LockInfo> {
  return { ...lockInfo(operation, statePath), Process: await readProcessIdentity(process.pid) };
}

/** Creates the file together with its content. False when it exists. */
async function createWhole(path: string, text: string): Promise<boolean> {
  const temporary = await writeBeside(path, text);
  try {
    await link(temporary, path);
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "EEXIST") return false;
    if (code !== "EPERM" && code !== "ENOTSUP" && code !== "ENOSYS") throw error;
    return await createPlainly(path, text);
  } finally {
    await rm(temporary, { force: true });
  }
}

/** For file systems without hard links. */
async function createPlainly(path: string, text: string): Promise<boolean> {
  try {
    await writeNew(path, text);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
}

async function replaceWhole(path: string, text: string): Promise<void> {
  const temporary = await writeBeside(path, text);
  try {
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
}

/** @returns path of the new file */
async function writeBeside(path: string, text: string): Promise<string> {
  const temporary = `${path}.${randomUUID()}`;
  await writeNew(temporary, text);
  return temporary;
}

/** A disk without room takes the name and not the content: then the name goes, too. */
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

/** Undefined when there is none. One that may not be read does not say who holds it. */
async function readLock(path: string): Promise<HeldLock | undefined> {
  try {
    const text = (await readRegular(path)).toString("utf8");
    return { path, text, info: lockInfoIn(text) };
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
 * Removes the lock on a state file that somebody else has left.
 *
 * @param id that its lock file says
 * @returns what kept it from being removed
 */
export async function forceUnlockFile(statePath: string, id: string): Promise<Diagnostic | undefined> {
  const path = lockPath(statePath);
  try {
    const held = await readLock(path);
    if (held === undefined) return notLocked(statePath);
    const of = held.info?.ID;
    if (of !== id) return otherLock(of, path);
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

const notLocked = (name: string): Diagnostic =>
  errorDiagnostic("state-not-locked", "The state is not locked", `${name} has no lock to release.`);

const otherLock = (id: string | undefined, path: string): Diagnostic =>
  errorDiagnostic(
    "lock-id-mismatch",
    "Lock ID does not match",
    id === undefined
      ? `The lock file does not contain an ID, so the state was not unlocked. To unlock it, delete ${path}.`
      : `The current lock has the ID ${id}. The state was not unlocked.`,
  );

const cannotLock = (path: string, error: Error): Diagnostic =>
  errorDiagnostic(
    "state-lock-failed",
    "Failed to lock state",
    `The lock file ${path} could not be created: ${systemErrorSentence(error)}`,
  );

function heldLock(path: string, info: Partial<LockInfo> | undefined): Diagnostic {
  return lockedProblem(
    lockLines(info, `The lock file ${path} exists, but does not identify the lock holder.`),
    `If you are sure that the process is no longer running, ${info?.ID === undefined ? "" : `run conn3x force-unlock ${info.ID} or `}delete ${path}.`,
  );
}
