/** @module Gives a command exclusive access to the states of a sharded workspace. */
import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import type { StateFile } from "../../engine/index.ts";
import { editState } from "../../engine/state/edit.ts";
import { peekState } from "../../engine/state/read-without-lock.ts";
import type { StateBackend } from "../../engine/state/state-backend.ts";
import { BackendError } from "../../engine/state/state-backend.ts";
import type { StateStore } from "../../engine/state/store.ts";
import { rootShardId } from "../shard.ts";
import type { FleetStorage, ObjectStore, ShardLease } from "../storage/fleet-storage.ts";

/**
 * The ID under which commands reserve shards. All commands share it, so that a command takes over the reservations of a
 * killed one. They exclude each other through the lease on the root shard.
 */
const commandId = "state-command";

/** Ends a command with errors. {@link collectDiagnostics} turns it into a result. */
export class ShardCommandError extends Error {
  readonly diagnostics: readonly Diagnostic[];

  constructor(...diagnostics: readonly Diagnostic[]) {
    super("A command on the shards failed");
    this.diagnostics = diagnostics;
  }
}

/** Runs `work`, and returns either its result or the diagnostics of the expected error that it threw. */
export async function collectDiagnostics<Result>(
  work: () => Promise<Result>,
): Promise<{ readonly result?: Result; readonly diagnostics: readonly Diagnostic[] }> {
  try {
    return { result: await work(), diagnostics: [] };
  } catch (error) {
    if (error instanceof ShardCommandError) return { diagnostics: error.diagnostics };
    if (error instanceof BackendError) return { diagnostics: [error.diagnostic] };
    throw error;
  }
}

/** Reads the state of a shard, including the completed changes in its journal, without a lease. */
export async function readShardState(storage: FleetStorage, shard: string): Promise<StateFile> {
  const { file, problem } = await peekState(storage.openState(shard));
  if (file === undefined) throw new ShardCommandError(problem);
  return file;
}

export interface SessionTerms {
  /** The name of the command, for the error of a competing run. */
  readonly operation: string;
  /** The time to wait for a shard that a run has reserved, in milliseconds. */
  readonly lockTimeout: number;
}

/** The access of one command to the shards. Every method throws a `BackendError` or a {@link ShardCommandError}. */
export interface ShardSession {
  /** The storage for changes to the shard map, which it refuses once the session has lost its lease. */
  readonly storage: FleetStorage;
  /** Reserves shards until the session ends, so that a later step cannot fail because a run is using one of them. */
  reserve(shards: Iterable<string>): Promise<void>;
  /** Runs `work` while holding the lease on a shard. */
  withBackend<Result>(shard: string, work: (backend: StateBackend) => Promise<Result>): Promise<Result>;
  /**
   * Opens the state of a shard, runs `work` and saves the state.
   * @param providerSource the provider's address to record. By default, the state keeps its address.
   */
  edit<Result>(
    shard: string,
    work: (store: StateStore) => Result | Promise<Result>,
    providerSource?: string,
  ): Promise<Result>;
}

/**
 * Runs `work` while holding the lease on the root shard, which every run reserves too. The other shards are leased only
 * while they are accessed, so the number of connections does not grow with the fleet.
 */
export async function withShardSession<Result>(
  storage: FleetStorage,
  terms: SessionTerms,
  work: (session: ShardSession) => Promise<Result>,
): Promise<Result> {
  // Parsing or encrypting a large state blocks the event loop for longer than a lease lasts.
  const acquire = (shard: string) =>
    storage.acquireLease(shard, { ...terms, run: commandId, resume: false, outlivesExpiry: true });
  const root = await acquire(rootShardId);
  const withBackend: ShardSession["withBackend"] = async (shard, use) => {
    await requireLease(root);
    if (shard === rootShardId) return use(root.backend);
    const lease = await acquire(shard);
    return runAndRelease(
      () => use(lease.backend),
      () => lease.release("keep"),
    );
  };
  const session: ShardSession = {
    storage: { ...storage, objects: guardWrites(storage.objects, root) },
    withBackend,
    async reserve(shards) {
      for (const shard of new Set(shards)) await withBackend(shard, async () => undefined);
    },
    edit: (shard, use, providerSource) =>
      withBackend(shard, (path) => editOrThrow({ ...terms, path, providerSource }, use)),
  };
  return runAndRelease(
    () => work(session),
    () => endSession(storage, root),
  );
}

/** Stops a command that another one has taken over, because only the states are fenced, and not the shard map. */
async function requireLease(lease: ShardLease): Promise<void> {
  await lease.renew();
  if (!lease.lost.aborted) return;
  throw new BackendError(
    "shard-reservation-lost",
    "Lost the reservation of a shard",
    "Another command has taken over the lease on the root shard, or it was released with force-unlock. Run the command again.",
  );
}

const guardWrites = (objects: ObjectStore, lease: ShardLease): ObjectStore => ({
  ...objects,
  async write(...parameters) {
    await requireLease(lease);
    return objects.write(...parameters);
  },
  async remove(keys) {
    await requireLease(lease);
    await objects.remove(keys);
  },
});

async function endSession(storage: FleetStorage, root: ShardLease): Promise<void> {
  // After a takeover, the reservations belong to another command.
  const release = async (): Promise<void> => {
    await root.renew();
    if (!root.lost.aborted) await storage.releaseReservations(commandId);
  };
  await runAndRelease(release, () => root.release("end"));
}

/** Like `try` with `finally`, but an error of `release` does not hide the error of `work`. */
async function runAndRelease<Result>(
  work: () => Promise<Result>,
  release: () => Promise<void>,
): Promise<Result> {
  const result = await work().catch(async (error: unknown) => {
    await release().catch(() => undefined);
    throw error;
  });
  await release();
  return result;
}

async function editOrThrow<Result>(
  options: Parameters<typeof editState>[0],
  work: (store: StateStore) => Result | Promise<Result>,
): Promise<Result> {
  let outcome: Promise<Result> | undefined;
  const diagnostics = await editState({ ...options, acceptsSharded: true }, async (store) => {
    outcome = Promise.resolve(store).then(work);
    // The store must be closed after an error too.
    await outcome.catch(() => undefined);
    return [];
  });
  const result = await outcome;
  if (hasErrors(diagnostics)) throw new ShardCommandError(...diagnostics);
  return result as Result;
}
