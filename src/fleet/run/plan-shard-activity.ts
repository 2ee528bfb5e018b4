/** @module The activity that plans one shard in one round. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { planHasChanges } from "../../engine/index.ts";
import { BackendError } from "../../engine/state/state-backend.ts";
import { rootShardId, type Shard } from "../shard.ts";
import { createFailedShardPlan, type PlanShardResult, planShard } from "../shard-engine/index.ts";
import { indexByHost, isStaleShard, readShardMap } from "../shards/shard-map.ts";
import type { ShardLease } from "../storage/fleet-storage.ts";
import { type ActivityContext, getShard, withLease, withShardOptions } from "./activity-context.ts";
import type { ShardPlanResult } from "./protocol.ts";
import type { PlannedShard } from "./run-records.ts";
import { isScheduledCheck } from "./run-request.ts";

/**
 * Plans a shard and stores the result. After the first round, it does so only if the shard's imports or the
 * failed hosts have changed. The first result that an attempt stores for a round is final.
 * @param onPlanned receives the plan while it is in memory
 * @throws BackendError if the lease was lost, in which case another attempt can succeed
 */
export async function runPlanShard(
  context: ActivityContext,
  id: string,
  round: number,
  onPlanned?: (plan: PlanShardResult["plan"]) => Promise<void>,
): Promise<ShardPlanResult> {
  const { records, request } = context;
  const shard = getShard(context, id);
  const stored = await records.read("planned", id);
  const previous = stored?.record;
  // This also keeps someone with access to Temporal from repeating the commands of a drift check, which has no reservation.
  if (previous !== undefined && previous.round >= round) {
    await onPlanned?.(await records.readBlob(previous.plan));
    return summarize(previous, context);
  }
  const imports = round === 0 ? new Map() : (await records.read("rounds", round))?.record.get(id);
  if (imports === undefined) return { status: "planned" };
  const failed = (request.keepsGoing && (await records.read("exclusions", round))?.record.hosts) || [];
  const plan = (lease: ShardLease | undefined) =>
    withShardOptions(context, { shard, imports, phase: "plan", lease }, async (options) => {
      const map = await readShardMap(context.storage);
      if (isStaleShard(map, shard)) return createFailedShardPlan([staleShardError(id)]);
      const assigned = indexByHost(map?.shards ?? []);
      const findOtherShard = (host: string) => {
        const owner = assigned.get(host)?.id;
        return owner === id ? undefined : owner;
      };
      const backend = lease?.backend ?? context.storage.openState(id);
      const isDriftCheck = request.isDriftCheck === true;
      const dataReads = previous?.dataReads ?? new Map();
      const result = await planShard({
        ...options,
        backend,
        isDriftCheck,
        dataReads,
        findOtherShard,
        failed,
      });
      // Without the lease, requests are not sent, so healthy hosts seem to have failed.
      lease?.lost.throwIfAborted();
      return result;
    });
  const refusal = checkShardZone(context, shard);
  const result = refusal
    ? createFailedShardPlan([refusal])
    : await (request.isDriftCheck ? plan(undefined) : withLease(context, id, plan, context.signal)).catch(
        reportLockConflict,
      );
  // The hosts of an abandoned check only seem to have failed, and another attempt may have stored the real result.
  if (isScheduledCheck(request) && context.signal?.aborted)
    throw new BackendError(
      "check-not-current",
      "Check is no longer valid",
      `Temporal has abandoned an attempt of this check, which also stopped the shard ${id}. Temporal repeats the shard unless the check has ended.`,
    );
  const { needs, dataReads, failedHosts = [] } = result;
  const planned: PlannedShard = {
    ...{ round, needs, imports, dataReads, failedHosts },
    hasFailed: result.plan.plan === undefined,
    plan: await records.writeBlob(result.plan),
    recording: needsApply(context, shard, result) ? await records.writeBlob(result.record!()) : undefined,
  };
  await onPlanned?.(result.plan);
  const isFirst = await records.write("planned", id, planned, stored?.version ?? null);
  return isFirst ? summarize(planned, context) : runPlanShard(context, id, round, onPlanned);
}

function summarize(
  { needs, hasFailed, failedHosts = [] }: PlannedShard,
  { request }: ActivityContext,
): ShardPlanResult {
  // An error may only be the consequence of a missing import.
  if (needs.imports.length > 0) return { status: "incomplete" };
  if (request.keepsGoing && failedHosts.length > 0) return { status: "incomplete" };
  return { status: hasFailed ? "failed" : "planned" };
}

function needsApply(
  { request }: ActivityContext,
  { id }: Shard,
  { plan: shardPlan, needs }: PlanShardResult,
): boolean {
  const { plan, savesState } = shardPlan;
  if (request.operation !== "apply" || plan === undefined) return false;
  return id === rootShardId || savesState || planHasChanges(plan) || needs.imports.length > 0;
}

/** Another attempt would not get the shard either. */
function reportLockConflict(error: unknown): PlanShardResult {
  if (
    error instanceof BackendError &&
    ["state-locked", "shard-reservation-lost"].includes(error.diagnostic.code)
  )
    return createFailedShardPlan([error.diagnostic]);
  throw error;
}

/** Refuses a shard that someone with access to Temporal has sent to the workers of another zone. */
export const checkShardZone = ({ zones }: ActivityContext, { id, zone }: Shard): Diagnostic | undefined =>
  zones === undefined || zones.includes(zone)
    ? undefined
    : errorDiagnostic(
        "host-outside-zone",
        "Host is outside the worker's zones",
        `The shard ${id} is in zone ${quoted(zone)}, but it was sent to a worker that serves only ${zones.map(quoted).join(", ")}. The worker has refused it. Check who else can start workflows in the Temporal namespace.`,
      );

const staleShardError = (id: string): Diagnostic =>
  errorDiagnostic(
    "shard-changed",
    "Shard has changed",
    `Hosts have been moved out of the shard ${id} since this run was started. No changes were made. Start the run again.`,
  );
