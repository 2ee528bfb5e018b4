/**
 * @module Defines the interface of state backends, which store the state in a file, on an HTTP server or in a database.
 * With every backend, each change is first saved to a journal.
 */
import {
  type Diagnostic,
  type DiagnosticCodeAndSummary,
  errorDiagnostic,
} from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import type { LazyTextChunk, Utf8Chunks } from "./encode-text.ts";
import type { JournalStorage } from "./journal/journal-storage.ts";
import type { StateFileLockResult, StateLockParameters } from "./lock.ts";
import type { ReadStateContentResult } from "./read-state-file.ts";

/** A backend that stores one state, such as a local file or an HTTP server. */
export interface StateBackend extends AsyncDisposable {
  /** The name of the backend in messages: its file path, or its URL without credentials. */
  readonly name: string;
  /** The journal, which records each change until it is saved to the state. */
  readonly journal: JournalStorage;
  /** The minimum delay in milliseconds before changes in the journal are saved to the state. */
  readonly foldInterval: number;
  /** The size in bytes of the largest state that can be stored and read again. */
  readonly maxBytes: number;
  /** Whether the state is stored on a server instead of in a local file. */
  readonly isRemote: boolean;
  /** Whether the state belongs to a shard. Any machine may continue the run, so nothing is kept in local files. */
  readonly isShard?: boolean | undefined;
  /** The warnings that `init` shows about unsafe settings, such as an unencrypted connection. */
  readonly cautions?: readonly Diagnostic[] | undefined;
  /** The workspaces that are stored in the same location. It is absent if the backend supports only one state. */
  readonly workspaces?: WorkspaceCatalog | undefined;
  /** Acquires the state lock and prepares the backend for writing. */
  lock(terms: StateLockParameters): Promise<StateFileLockResult>;
  /**
   * Releases a lock that another process left behind.
   *
   * @returns an error if the lock was not released
   */
  forceUnlock(id: string): Promise<Diagnostic | undefined>;
  /** Reads the stored state. Throws a `BackendError` or a file system error on failure. */
  read(): Promise<ReadStateContentResult>;
  /** Returns the clear text of a state file that may be encrypted. Only an encrypted backend has this method. */
  decrypt?(content: Buffer, name: string): Promise<Buffer>;
  /** Returns a hexadecimal hash of a state's content, or `none` for a missing or empty state. */
  computeHash(content: Buffer | undefined): string;
  /** Encodes a serialised state for writing, and computes its size and hash. Throws a `BackendError` if it is too large. */
  encode(parts: Iterable<LazyTextChunk>): Utf8Chunks;
  /** Returns the hash of the currently stored state. Throws the same errors as {@link read}. */
  readCurrentHash(): Promise<string>;
  /**
   * Backs up the stored state. Does nothing for remote backends. Throws the same errors as {@link read}.
   * @param content the stored state in another encoding, to back up instead of the stored bytes
   */
  backUp(content?: Utf8Chunks): Promise<void>;
  /** Replaces the stored state. Throws the same errors as {@link read}. */
  write(content: Utf8Chunks): Promise<void>;
  /** Closes any open connections. The caller must release the lock first. */
  close(): Promise<void>;
}

/** Lists and deletes workspaces. Both methods throw a `BackendError` or a file system error on failure. */
export interface WorkspaceCatalog {
  /**
   * Returns the names of all workspaces in any order, possibly repeated. They include a workspace that has only a journal,
   * because its first run was killed. The default workspace may be omitted.
   */
  list(): Promise<readonly string[]>;
  /** Deletes the workspace whose state this backend stores. The caller must hold the state lock. */
  deleteCurrent(): Promise<void>;
}

/** The size limit of a remote state in bytes. It is that of a value in PostgreSQL, and applies to every server. */
export const maxRemoteStateBytes = 1e9;

/** The size limit of a response in bytes, which stops a server that sends endless data. */
export const maxStateResponseBytes = 2 ** 30;

/** A backend, or the path of a state file. */
export type StateLocation = StateBackend | string;

/** Thrown when a backend cannot be read or written. */
export class BackendError extends Error {
  readonly diagnostic: Diagnostic;

  constructor(code: string, summary: string, detail: string) {
    super(detail);
    this.name = "BackendError";
    this.diagnostic = errorDiagnostic(code, summary, detail);
  }
}

/** Throws a diagnostic as a `BackendError`. */
export function throwBackendError({ code, summary, detail }: Diagnostic): never {
  throw new BackendError(code, summary, detail);
}

/** Returns the error for a state that exceeds a limit. Both sizes are in bytes. */
export const stateTooLargeError = (name: string, size: number, limit: number): Diagnostic =>
  errorDiagnostic(
    "state-too-large",
    "State is too large",
    `The state needs about ${Math.ceil(size / 2 ** 20)} MiB, but the limit for ${name} is ${Math.floor(limit / 2 ** 20)} MiB. Divide the hosts among more workspaces or shards, or split long circuits into shorter ones.`,
  );

/** Throws a `BackendError` if a state of this size in bytes could not be read again. */
export function requireStorableSize(name: string, size: number, limit: number): void {
  if (size > limit) throwBackendError(stateTooLargeError(name, size, limit));
}

/** Converts a `BackendError` or a system error to a diagnostic, and rethrows any other error. */
export function diagnosticFromBackendError(
  error: unknown,
  code: string,
  summary: string,
  name: string,
): Diagnostic {
  if (error instanceof BackendError) return error.diagnostic;
  if ((error as NodeJS.ErrnoException).code === undefined) throw error;
  return errorDiagnostic(code, summary, `${name}: ${systemErrorSentence(error)}`);
}

/** The error code and summary to report for each type of failed request to a remote backend. */
export const requestFailures = {
  read: { code: "state-read-failed", summary: "Failed to read state" },
  write: { code: "state-write-failed", summary: "Failed to save state" },
  lock: { code: "state-lock-failed", summary: "Failed to lock state" },
  release: { code: "state-unlock-failed", summary: "Error releasing the state lock" },
  forceUnlock: { code: "state-unlock-failed", summary: "Failed to unlock state" },
} as const satisfies Record<string, DiagnosticCodeAndSummary>;
