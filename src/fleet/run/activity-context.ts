/** @module The inputs that all activities of one run share. */
import type { EventSink, HostConnections, Project } from "../../engine/index.ts";
import { rootShardId, type Shard } from "../shard.ts";
import type { CleanupOptions, FleetRunSettings, ShardRunOptions } from "../shard-engine/index.ts";
import type { FleetStorage, ShardLease } from "../storage/fleet-storage.ts";
import { createEventWriter, type RunPhase } from "./event-log.ts";
import type { ImportReferences, RunRecords } from "./run-records.ts";
import type { FleetRunRequest } from "./run-request.ts";

/** The connections of one activity. */
export interface ActivityConnections extends Pick<HostConnections, "provider" | "sessions"> {
  /** The means to run the `finally` steps of a cancelled procedure. */
  readonly cleanup?: CleanupOptions;
  close(): Promise<void>;
}

export interface ActivityContext extends Pick<FleetRunSettings, "runCache"> {
  readonly project: Pick<Project, "configuration" | "variables" | "root">;
  readonly request: FleetRunRequest;
  readonly storage: FleetStorage;
  readonly records: RunRecords;
  /** The zones of the worker. With `-local`, all zones are allowed. */
  readonly zones?: readonly string[] | undefined;
  /** Is aborted when the run is cancelled. */
  readonly signal?: AbortSignal | undefined;
  /** Receives the events if the client runs in this process. Otherwise they are stored in the backend. */
  readonly events?: EventSink | undefined;
  /** Creates a provider. It changes hosts only while the lease is valid. */
  connect(lease?: ShardLease): ActivityConnections;
}

export const getRunSettings = ({ project, request, runCache }: ActivityContext): FleetRunSettings => ({
  ...request,
  project,
  runCache,
  planTime: new Date(request.planTime),
});

/** Returns a shard of the signed request, and refuses any other. */
export function getShard({ request }: ActivityContext, id: string): Shard {
  const shard = request.shards.find((one) => one.id === id);
  if (shard === undefined) throw new Error(`The shard ${id} is not part of the run`);
  return shard;
}

/**
 * Takes the lease on a shard, runs `work` and leaves the shard reserved. Only the client reserves shards, so that neither a
 * stale attempt nor a repeated workflow can revive a run that has ended.
 *
 * @param signal stops the wait for the lease of an earlier attempt
 */
export async function withLease<Result>(
  { storage, request }: ActivityContext,
  shard: string,
  work: (lease: ShardLease) => Promise<Result>,
  signal?: AbortSignal,
): Promise<Result> {
  const lease = await storage.acquireLease(shard, { ...getLeaseTerms(request), resume: true, signal });
  // A lease that cannot be released expires.
  return work(lease).finally(() => lease.release("keep").catch(() => undefined));
}

/**
 * Reserves the shards of a run. The root shard comes first, so that two runs cannot block each other.
 * @throws BackendError if another run has reserved a shard. The caller must then release the reservations.
 */
export async function reserveShards(
  storage: FleetStorage,
  request: FleetRunRequest,
  signal?: AbortSignal,
): Promise<void> {
  for (const { id } of request.shards) {
    const lease = await storage.acquireLease(id, { ...getLeaseTerms(request), resume: false, signal });
    await lease.release("keep");
  }
}

const getLeaseTerms = ({ id, operation, lockTimeout, user }: FleetRunRequest) => ({
  run: id,
  operation: operation === "plan" ? "OperationTypePlan" : "OperationTypeApply",
  lockTimeout,
  user,
});

/** Runs `work` with the options for planning or applying a shard, and closes the connections afterwards. */
export async function withShardOptions<Result>(
  context: ActivityContext,
  {
    shard,
    imports,
    phase,
    lease,
  }: {
    readonly shard: Shard;
    readonly imports: ImportReferences;
    readonly phase: RunPhase;
    readonly lease: ShardLease | undefined;
  },
  work: (options: ShardRunOptions & { readonly connections: ActivityConnections }) => Promise<Result>,
): Promise<Result> {
  const lists = await context.records.readImports(imports);
  const connections = context.connect(lease);
  const writer =
    context.events === undefined ? createEventWriter(context.records, phase, shard.id) : undefined;
  // Planning only reads, so a cancellation can end it at once.
  const stopReading = () => void connections.sessions.close();
  if (phase === "plan") context.signal?.addEventListener("abort", stopReading);
  try {
    return await work({
      ...getRunSettings(context),
      run: context.request.id,
      hosts: shard.id === rootShardId ? "root" : shard.hosts,
      imports: lists,
      zones: context.zones,
      connections,
      events: writer?.emit ?? context.events!,
      eventLog: writer,
    });
  } finally {
    context.signal?.removeEventListener("abort", stopReading);
    await connections.close();
    await writer?.close();
  }
}
