/** @module The interface through which clients and workers share data in the state backend. */
import type { StateBackend } from "../../engine/state/state-backend.ts";

/**
 * The data of one workspace of a sharded configuration: the states of its shards, and the objects that runs exchange.
 * Everything is encrypted like the state. Every asynchronous method except `close` throws a `BackendError` on failure.
 */
export interface FleetStorage extends AsyncDisposable {
  /** The location in messages, without credentials. */
  readonly name: string;
  /** The user's workspace. */
  readonly workspace: string;
  readonly objects: ObjectStore;
  /** Opens the state of a shard for reading without a lease. The caller must close it. */
  openState(shard: string): StateBackend;
  /**
   * Takes the lease on a shard. If an earlier attempt of the same run still has it, waits until that lease has expired.
   * Throws `state-locked` if another run has reserved the shard, and `shard-reservation-lost` if `resume` is set and the
   * run no longer has the reservation.
   */
  acquireLease(shard: string, request: LeaseRequest): Promise<ShardLease>;
  /**
   * Ends all reservations of a run, or only that of one shard, and fences their lease holders.
   * @returns the IDs of the shards that the run had reserved
   */
  releaseReservations(run: string, shard?: string): Promise<readonly string[]>;
  close(): Promise<void>;
}

export interface LeaseRequest {
  /** The ID of the run or command. It is also the ID for `conn3x force-unlock`. */
  readonly run: string;
  /** The operation that the error of a competing run names, such as `OperationTypeApply`. */
  readonly operation: string;
  /** The user that the error of a competing run names. Defaults to `USER@MACHINE` of this process. */
  readonly user?: string | undefined;
  /** Whether the run must already have reserved the shard. Otherwise, the lease reserves it. */
  readonly resume: boolean;
  /** The time to wait for the reservation of another run, in milliseconds. */
  readonly lockTimeout: number;
  /**
   * Whether the holder keeps an expired lease until another process takes it over. Only a holder that changes no host
   * may do so, because the backend fences all of its writes. The default is false.
   */
  readonly outlivesExpiry?: boolean;
  /** Stops the wait. */
  readonly signal?: AbortSignal | undefined;
}

/** The exclusive right to write the state of one shard. It is renewed in the background until it is released. */
export interface ShardLease {
  /** The fencing token, which is higher than that of every earlier lease on the shard. */
  readonly token: number;
  /** Identifies the shard among those of all backends and workspaces. It is the `scope` of the fence on hosts. */
  readonly scope: string;
  /**
   * The shard's state and journal. The backend rejects every write once a later lease exists. Its `lock` succeeds
   * immediately and its `close` leaves the lease in place. It keeps nothing in local files.
   */
  readonly backend: StateBackend;
  /** Is aborted when the lease has been taken over, or could not be renewed before it expired. */
  readonly lost: AbortSignal;
  /** Renews the lease immediately, so that `lost` reflects a takeover that has just happened. */
  renew(): Promise<void>;
  /** Ends the lease. With `keep`, the shard stays reserved for the run, so that only its later activities can lease it. */
  release(reservation: "keep" | "end"): Promise<void>;
}

/** Stores strings under keys such as `runs/3f9a1c2b7d10/plans/dmz-1`. A key consists of `[A-Za-z0-9._/-]`. */
export interface ObjectStore {
  /** Returns an object, or undefined if it does not exist. */
  read(key: string): Promise<StoredObject | undefined>;
  /**
   * Creates or atomically replaces an object.
   * @param expected the version that the object must have, or null if it must not exist
   * @returns false if the object does not have the expected version
   */
  write(key: string, text: string, expected?: string | null): Promise<boolean>;
  /** Returns the keys that begin with a prefix, in ascending order. */
  list(prefix: string): Promise<readonly string[]>;
  /** Deletes objects. Missing objects are ignored. */
  remove(keys: readonly string[]): Promise<void>;
}

export interface StoredObject {
  readonly text: string;
  /** An opaque value that changes with every write. */
  readonly version: string;
}
