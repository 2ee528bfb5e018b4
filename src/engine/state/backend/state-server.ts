/**
 * @module Defines the interface that each remote state backend implements. {@link createRemoteBackend} adds the common
 * features: a journal of unsaved changes, a local lock file, and detection of changes to the stored state.
 */

import { dirname } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { makeDirectory } from "../../../platform/files/make-directory.ts";
import { journalPath, remoteStatePrefix } from "../../../platform/files/state-paths.ts";
import { computeShortHash } from "../../../values/sha256.ts";
import { defaultWorkspace } from "../../../values/urn.ts";
import { encodeToBuffer } from "../encode-text.ts";
import { createFileJournalStorage } from "../journal/file-journal-storage.ts";
import { RemoteJournalStorage } from "../journal/remote-journal-storage.ts";
import type { SegmentStore } from "../journal/segment-store.ts";
import {
  forceUnlockFile,
  lockState,
  type StateFileLock,
  type StateFileLockResult,
  type StateLockParameters,
} from "../lock.ts";
import { createLockInfo, type LockInfo, stateLockedError } from "../lock-info.ts";
import {
  diagnosticFromBackendError,
  maxRemoteStateBytes,
  requireStorableSize,
  type StateBackend,
  type WorkspaceCatalog,
} from "../state-backend.ts";
import { contentHash } from "../state-content.ts";

/** The operations that a remote state store must provide. */
export interface StateServer {
  /** The warnings that `init` shows about unsafe settings, such as an unencrypted connection. */
  readonly cautions?: readonly Diagnostic[] | undefined;
  /** The server's address without credentials, for messages. */
  readonly name: string;
  /** The workspace whose state the server accesses. Defaults to the default workspace. */
  readonly workspace?: string;
  /** The workspaces on the server. It is absent if the server supports only one state. */
  readonly workspaces?: WorkspaceCatalog | undefined;
  /** The storage for the workspace's journal. Without it, the journal is a local file. */
  readonly segments?: SegmentStore | undefined;
  /**
   * Returns the state as JSON, or undefined if no state is stored.
   * @throws BackendError
   */
  read(): Promise<Buffer | undefined>;
  /**
   * Replaces the stored state.
   * @throws BackendError
   */
  write(content: Buffer): Promise<void>;
  /**
   * Acquires the state lock, or returns a description of its current holder.
   * @throws BackendError
   */
  lock(info: LockInfo): Promise<RemoteLockResult>;
  /**
   * Releases a lock that another process left behind. Returns an error diagnostic if that is not possible.
   * @throws BackendError
   */
  forceUnlock(id: string): Promise<Diagnostic | undefined>;
  /** Closes any open connections. */
  close(): Promise<void>;
}

export type RemoteLockResult =
  | { readonly release: () => Promise<void>; readonly held?: undefined }
  | { readonly release?: undefined; readonly held: LockConflict };

/** Describes a state lock that another process holds. */
export interface LockConflict {
  /** The server's description of the lock. */
  readonly lines: readonly string[];
  /** A sentence that explains how to release the lock if its holder has exited. */
  readonly remedy: string;
}

/**
 * The directory that holds the local lock file and the journal of unsaved changes when the state is stored remotely. It
 * is relative to the configuration directory.
 */
export const localDirectory = ".conn3x";

/** The interval between uploads of the state during a run, in milliseconds. OpenTofu uses the same interval. */
export const foldInterval = 20_000;

/** The delay between attempts to acquire a held lock, in milliseconds. */
const retryInterval = 1000;

/**
 * Creates a state backend for a remote server, and adds a local lock file and a journal of unsaved changes.
 * @param type the backend type, such as `http`
 * @param identity a string that uniquely identifies the state, such as its URL. Its hash is used in the journal's file
 *   name.
 */
export function createRemoteBackend(type: string, identity: string, server: StateServer): StateBackend {
  const id = computeShortHash(identity);
  /** The base path from which the journal and local lock paths are derived. No file is created at this path. */
  const localPath = `${localDirectory}/${remoteStatePrefix(type, server.workspace ?? defaultWorkspace)}${id}`;
  const { name, segments } = server;
  const remoteJournal = segments && new RemoteJournalStorage(segments, localPath);
  return {
    name,
    journal: remoteJournal ?? createFileJournalStorage(journalPath(localPath)),
    foldInterval,
    maxBytes: maxRemoteStateBytes,
    isRemote: true,
    cautions: server.cautions,
    workspaces: server.workspaces,
    async lock(terms) {
      const locked = await acquireLocks(localPath, server, terms);
      if (locked.lock !== undefined) await remoteJournal?.removeStaleCopy();
      return locked;
    },
    async forceUnlock(id) {
      try {
        return (await forceUnlockFile(localPath, id)) === undefined
          ? undefined
          : await server.forceUnlock(id);
      } catch (error) {
        return diagnosticFromBackendError(error, "state-unlock-failed", "Failed to unlock state", name);
      }
    },
    async read() {
      return { content: await server.read() };
    },
    computeHash: contentHash,
    encode(parts) {
      const content = encodeToBuffer(parts);
      requireStorableSize(name, content.length, maxRemoteStateBytes);
      return { bytes: [content], size: content.length, hash: contentHash(content) };
    },
    readCurrentHash: async () => contentHash(await server.read()),
    backUp: async () => undefined,
    write: ({ bytes }) => server.write(Buffer.concat([...bytes])),
    close: () => server.close(),
    [Symbol.asyncDispose]() {
      return this.close();
    },
  };
}

/**
 * Acquires the local lock file and then the state lock on the server. The local lock stops two runs from writing to the
 * same journal file.
 */
async function acquireLocks(
  localPath: string,
  server: StateServer,
  terms: StateLockParameters,
): Promise<StateFileLockResult> {
  try {
    makeDirectory(dirname(localPath));
  } catch (error) {
    return {
      problem: diagnosticFromBackendError(
        error,
        "state-lock-failed",
        "Failed to lock state",
        dirname(localPath),
      ),
    };
  }
  const localLock = await lockState({ ...terms, statePath: localPath });
  if (localLock.lock === undefined) return localLock;
  const locked = await acquireServerLock(server, terms, localLock.lock);
  if (locked.lock === undefined) await localLock.lock.release();
  return locked;
}

async function acquireServerLock(
  server: StateServer,
  terms: StateLockParameters,
  localLock: StateFileLock,
): Promise<StateFileLockResult> {
  const info = createLockInfo(terms.operation, server.name);
  const until = Date.now() + terms.timeout;
  try {
    for (;;) {
      const { release, held } = await server.lock(info);
      if (release !== undefined)
        return { lock: { info, release: () => releaseLocks(server, release, localLock) } };
      if (Date.now() >= until) return { problem: stateLockedError(held.lines, held.remedy) };
      await delay(Math.min(retryInterval, Math.max(1, until - Date.now())));
    }
  } catch (error) {
    return {
      problem: diagnosticFromBackendError(error, "state-lock-failed", "Failed to lock state", server.name),
    };
  }
}

async function releaseLocks(
  { name }: StateServer,
  release: () => Promise<void>,
  localLock: StateFileLock,
): Promise<readonly Diagnostic[]> {
  try {
    await release();
    return [];
  } catch (error) {
    return [diagnosticFromBackendError(error, "state-unlock-failed", "Error releasing the state lock", name)];
  } finally {
    await localLock.release();
  }
}
