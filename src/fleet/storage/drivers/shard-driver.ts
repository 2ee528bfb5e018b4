/**
 * @module The interfaces between the storage of a sharded configuration and the backends. A {@link ShardServer} stores
 * bytes in one type of backend. A {@link ShardDriver} adds encryption and journals. `src/fleet/storage` adds waiting and
 * the renewal of leases. Every asynchronous method except `close` throws a `BackendError` on failure.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { LockConflict } from "../../../engine/state/backend/state-server.ts";
import type { SegmentStore } from "../../../engine/state/journal/segment-store.ts";
import type { LockInfo } from "../../../engine/state/lock-info.ts";
import type { StateBackend } from "../../../engine/state/state-backend.ts";

/** The workspaces of a sharded configuration. */
export interface ShardLayout {
  /** The user's workspace. */
  readonly workspace: string;
  /** Returns the workspace that holds a shard's state. */
  getStateWorkspace(shard: string): string;
}

/** One request for a lease. The same object is passed to every attempt. */
export interface LeaseClaim {
  readonly run: string;
  readonly operation: string;
  readonly user?: string | undefined;
  /** Whether the run must already have reserved the shard. */
  readonly resume: boolean;
  /** The time in milliseconds after which the lease expires unless it is renewed. */
  readonly duration: number;
  /** Is called when a write is rejected because the lease has been taken over. */
  onTakeover(): void;
}

export interface GrantedLease<State> {
  readonly kind: "granted";
  readonly token: number;
  readonly scope: string;
  readonly state: State;
  /** The result of `performance.now()` before the request that started the lease's current period. */
  readonly start: number;
  /** Starts a new period. Returns false if the lease has been taken over. */
  renew(): Promise<boolean>;
  /** Ends the lease. It has no effect on a later lease. It must not be called during a renewal. */
  release(reservation: "keep" | "end"): Promise<void>;
}

export type LeaseAttempt<State, Conflict> =
  | GrantedLease<State>
  /** Another attempt of the same run has the lease, or the lease has just changed. */
  | { readonly kind: "busy" }
  /** The claim resumes a reservation that the run does not have. */
  | { readonly kind: "unreserved" }
  /** Another run has the reservation or the state lock. `isReserved` is set if the claim's run has the reservation. */
  | { readonly kind: "locked"; readonly conflict: Conflict; readonly isReserved: boolean };

/** Stores versioned values by key. `ObjectStore` in `src/fleet/storage` describes the methods. */
export interface VersionedStore<Content> {
  read(key: string): Promise<{ readonly content: Content; readonly version: string } | undefined>;
  /** Returns the new version, or undefined if the object does not have the expected version. */
  write(key: string, content: Content, expected?: string | null): Promise<string | undefined>;
  list(prefix: string): Promise<readonly string[]>;
  remove(keys: readonly string[]): Promise<void>;
}

/** The stored state and journal of one shard. */
export interface ShardState {
  readonly name: string;
  readonly segments: SegmentStore;
  read(): Promise<Buffer | undefined>;
  /** Replaces the state. It fails without the lease, and if the state has changed since it was last read or written. */
  write(content: Buffer): Promise<void>;
  /** Deletes the state. It fails without the lease. */
  delete(): Promise<void>;
}

interface ShardStorage {
  /** The location in messages, without credentials. */
  readonly name: string;
  /** Ends the reservations of a run and fences their lease holders. Returns the IDs of the shards. */
  releaseReservations(run: string, shard?: string): Promise<readonly string[]>;
  close(): Promise<void>;
}

export interface ShardServer extends ShardStorage {
  readonly objects: VersionedStore<Buffer>;
  listWorkspaces(): Promise<readonly string[]>;
  /** Opens a state without a lease, for reading. */
  openState(shard: string): ShardState;
  /** @param info the description of the reservation, if the attempt creates it */
  tryAcquire(
    shard: string,
    claim: LeaseClaim,
    info: LockInfo,
  ): Promise<LeaseAttempt<ShardState, LockConflict>>;
}

export interface ShardDriver extends ShardStorage {
  readonly objects: VersionedStore<string>;
  /** Opens a state without a lease, for reading. */
  openState(shard: string): StateBackend;
  tryAcquire(shard: string, claim: LeaseClaim): Promise<LeaseAttempt<StateBackend, Diagnostic>>;
}
