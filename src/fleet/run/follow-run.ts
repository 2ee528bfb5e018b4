/** @module Presents a sharded run to the CLI as if it were a run of the embedded engine. */

import { isDeepStrictEqual } from "node:util";
import type { ProviderSchema } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import type { ApplyOutcome, EventSink, Plan, Project, RunAwaitingApply } from "../../engine/index.ts";
import { summarizeProcedureMaintenance } from "../../engine/maintenance/procedure-maintenance.ts";
import { BackendError } from "../../engine/state/state-backend.ts";
import { adaptOptimization } from "../../platform/v8/flags.ts";
import {
  hasUnfinishedStage,
  initialCheckpoint,
  mergeDiagnostics,
  mergeOutcomes,
  mergePlans,
  type ShardPlan,
} from "../shard-engine/index.ts";
import { createFleetMaintenanceStore, readAllDrainedHosts } from "../storage/fleet-maintenance-store.ts";
import type { FleetStorage } from "../storage/fleet-storage.ts";
import { retryDuringOutages } from "../storage/retry-during-outages.ts";
import { openScratchState } from "../storage/scratch-state.ts";
import { compactPlan } from "./compact-plan.ts";
import { createEventReader, type RunPhase } from "./event-log.ts";
import type { ObservedRunStatus, RunHandle } from "./run-handle.ts";
import { type FleetPlan, getScratchPrefix, RunRecords } from "./run-records.ts";
import type { FleetRunRequest } from "./run-request.ts";

export interface FollowRunOptions {
  readonly handle: RunHandle;
  readonly storage: FleetStorage;
  readonly request: FleetRunRequest;
  readonly project: Pick<Project, "configuration" | "variables" | "root">;
  /** The resource types. The default is those of the built-in provider. */
  readonly schema?: ProviderSchema;
  readonly events: EventSink;
  /** Cancels the run. */
  readonly signal?: AbortSignal | undefined;
  /** Stops waiting for the run. */
  readonly forceSignal?: AbortSignal | undefined;
  /** Is called if this client has followed the apply to its end. It may throw a `BackendError`. */
  readonly onApplyFinished?: (status: ObservedRunStatus) => Promise<void>;
}

/** The plan of a run as a client has read it. */
interface ReadPlan extends Pick<FleetPlan, "combined"> {
  readonly digest: string;
  readonly plan: Plan;
  /** The plans of the shards, in the order of the request. */
  readonly parts: readonly Plan[];
}

/**
 * Forwards the events of a run until its plan is complete. Applying the result approves the plan, and closing it without
 * an apply cancels the run. The handle and the storage stay open. Expected errors are returned as diagnostics.
 */
export async function followRun(options: FollowRunOptions): Promise<RunAwaitingApply> {
  const { handle, storage, request, project, signal } = options;
  const records = new RunRecords(
    retryDuringOutages(storage.objects, signal),
    request.id,
    project.configuration,
  );
  const cancel = () => void handle.cancel().catch(() => undefined);
  if (signal?.aborted) cancel();
  signal?.addEventListener("abort", cancel, { once: true });
  const waitFor = (phase: RunPhase, isReached: (status: ObservedRunStatus) => boolean) =>
    waitForStatus(options, createEventReader(records, phase, options.events), isReached);
  /** Whether the run has an approval or is waiting for somebody else's, so that it must outlive this client. */
  let isSubmitted = false;
  const close = async (): Promise<readonly Diagnostic[]> => {
    signal?.removeEventListener("abort", cancel);
    if (isSubmitted) return [];
    const ended = await catchBackendError(async () => {
      // Polling starts at once, because it reports an outage that delays the cancellation.
      const [, status] = await Promise.all([
        request.operation === "apply" && handle.cancel(),
        waitForStatus(options, async () => {}, hasFinished),
      ]);
      return status.diagnostics;
    });
    return [ended].flat().filter(({ severity }) => severity === "error");
  };
  const planned = await catchBackendError(async () => {
    const status = await waitFor("plan", ({ phase }) => phase !== "planning");
    return status.plan === undefined
      ? readPlanErrors(records, request, status)
      : readPlan(records, request, status.plan);
  });
  if (!("plan" in planned)) {
    const apply = () => Promise.reject(new Error("Cannot apply because planning did not produce a plan"));
    return { plan: undefined, ...("code" in planned ? { diagnostics: [planned] } : planned), apply, close };
  }
  const apply = async (): Promise<ApplyOutcome> => {
    isSubmitted = true;
    let mayBeRunning = false;
    const ended = await catchBackendError(async () => {
      if (!signal?.aborted) await handle.approve(planned.digest).catch(ignoreEarlierApproval);
      mayBeRunning = true;
      const status = await waitFor("apply", hasFinished);
      mayBeRunning = !hasFinished(status);
      // A failure here does not affect the apply. A worker repeats the work, or the status reports it.
      if (hasFinished(status)) await catchBackendError(async () => options.onApplyFinished?.(status));
      return explainEnd(request, status, signal);
    });
    return readOutcome(records, options, planned, [ended].flat(), mayBeRunning);
  };
  return { plan: planned.plan, diagnostics: planned.plan.diagnostics, apply, close };
}

/** Lets the author follow a run that another person has approved while the prompt was open. */
function ignoreEarlierApproval(error: unknown): void {
  if (!(error instanceof BackendError) || error.diagnostic.code !== "run-not-awaiting-approval") throw error;
}

const hasFinished = ({ phase }: ObservedRunStatus): boolean => phase === "finished";

async function catchBackendError<Result>(work: () => Promise<Result>): Promise<Result | Diagnostic> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof BackendError) return error.diagnostic;
    throw error;
  }
}

async function waitForStatus(
  { handle, events, forceSignal }: FollowRunOptions,
  readEvents: () => Promise<void>,
  isReached: (status: ObservedRunStatus) => boolean,
): Promise<ObservedRunStatus> {
  let reported: readonly Diagnostic[] = [];
  for (;;) {
    const status = await handle.poll();
    // The workers survive an outage of the backend, so the client waits for them too.
    await catchBackendError(readEvents);
    if (isReached(status) || forceSignal?.aborted) return status;
    for (const diagnostic of status.diagnostics) {
      if (!reported.some((earlier) => isDeepStrictEqual(earlier, diagnostic)))
        events({ kind: "diagnostic", diagnostic, at: performance.now() });
    }
    reported = status.diagnostics;
  }
}

async function readPlan(records: RunRecords, request: FleetRunRequest, digest: string): Promise<ReadPlan> {
  const { combined, diagnostics, shards } = await records.readPlan(digest);
  const parts: Plan[] = [];
  const decode = (text: string): Plan => records.decode<ShardPlan>(text).plan!;
  for (const { id } of request.shards) {
    const part = compactPlan(await records.readBlobText(shards.get(id)!.plan), decode);
    adaptOptimization(part.changes.length * request.shards.length);
    parts.push(part);
  }
  return { digest, combined, parts, plan: mergePlans(parts, combined, diagnostics) };
}

async function readPlanErrors(
  records: RunRecords,
  request: FleetRunRequest,
  status: ObservedRunStatus,
): Promise<Pick<RunAwaitingApply, "diagnostics" | "failedHosts">> {
  const found = [...status.diagnostics];
  const planned = await Promise.all(
    request.shards.map(async ({ id }) => (await records.read("planned", id))?.record),
  );
  const failed = planned.flatMap((shard) => (shard?.hasFailed ? shard : []));
  // If one shard fails without needing any import, the errors of the others may be due to their missing imports.
  const certain = failed.filter(({ needs }) => needs.imports.length === 0);
  for (const shard of planned.filter((one) => one !== undefined)) {
    const { diagnostics } = await records.readBlob(shard.plan);
    if (certain.length === 0 || !shard.hasFailed || certain.includes(shard)) found.push(...diagnostics);
  }
  for (const round of await records.list("errors"))
    found.push(...(await records.read("errors", round))!.record);
  if (!hasErrors(found)) found.push(cancelledError(request));
  for (const round of await records.list("exclusions"))
    found.unshift(...(await records.read("exclusions", round))!.record.errors);
  const failedHosts = failed.flatMap((shard) => shard.failedHosts ?? []);
  const hasOthers = request.shards.some(({ hosts }) => hosts.some((host) => !failedHosts.includes(host)));
  return { diagnostics: mergeDiagnostics(found), failedHosts: hasOthers ? failedHosts : [] };
}

function explainEnd(
  request: FleetRunRequest,
  status: ObservedRunStatus,
  signal: AbortSignal | undefined,
): readonly Diagnostic[] {
  if (!hasFinished(status)) return [stillRunningError(request)];
  const isCancelledElsewhere =
    status.result === "cancelled" && !signal?.aborted && !hasErrors(status.diagnostics);
  return isCancelledElsewhere ? [...status.diagnostics, cancelledError(request)] : status.diagnostics;
}

async function readOutcome(
  records: RunRecords,
  { request, project, schema, storage }: FollowRunOptions,
  { plan, parts, combined }: ReadPlan,
  diagnostics: readonly Diagnostic[],
  mayBeRunning: boolean,
): Promise<ApplyOutcome> {
  const { procedure } = request;
  const { objects } = storage;
  const problems = [...diagnostics];
  const shards = [];
  let isUnknown = mayBeRunning;
  for (const [i, { id }] of request.shards.entries()) {
    const stored = await catchBackendError(() => records.read("checkpoints", id));
    if (stored !== undefined && "code" in stored) {
      problems.push(stored, unknownResultsError(request));
      isUnknown = true;
    }
    const checkpoint = stored && "record" in stored ? stored.record : initialCheckpoint;
    shards.push({ plan: parts[i]!, checkpoint });
    if (isUnknown || checkpoint.stage >= (combined.schedule.lastStageOf.get(id) ?? -1)) continue;
    const openState = () =>
      procedure === undefined
        ? storage.openState(id)
        : openScratchState(objects, getScratchPrefix(request.id, id));
    if (
      await catchBackendError(async () => hasUnfinishedStage(await openState(), request.id, checkpoint.stage))
    )
      problems.push(unfinishedStageError(request, id));
  }
  const outcome = mergeOutcomes(shards, { plan, schedule: combined.schedule }, project, schema);
  // A client that attaches to the run may not have the declaration of the procedure.
  const readDrained = () =>
    project.root ? createFleetMaintenanceStore(objects, project).read() : readAllDrainedHosts(objects);
  const drained = procedure === undefined ? [] : await catchBackendError(readDrained);
  if ("code" in drained) problems.push(drained);
  return {
    ...outcome,
    ...(isUnknown && { isUnknown }),
    ...(procedure !== undefined &&
      !("code" in drained) && { inMaintenance: summarizeProcedureMaintenance(drained, procedure) }),
    diagnostics: [...outcome.diagnostics, ...mergeDiagnostics(problems)],
  };
}

const cancelledError = ({ id }: FleetRunRequest): Diagnostic =>
  errorDiagnostic(
    "run-cancelled",
    "Run was cancelled",
    `The run ${id} was cancelled before it finished. Start a new run to continue.`,
  );

const stillRunningError = ({ id }: FleetRunRequest): Diagnostic =>
  errorDiagnostic(
    "run-still-active",
    "Run has not ended yet",
    `The run ${id} has been cancelled, but some operations were still running, so its result is unknown. Run "conn3x plan" to see what remains.`,
  );

const unfinishedStageError = ({ procedure }: FleetRunRequest, shard: string): Diagnostic =>
  errorDiagnostic(
    "run-results-incomplete",
    "Results of the run are incomplete",
    `The shard ${shard} has started changes whose results were not reported, so the summary shows them as not applied. ${procedure === undefined ? 'The state records those that finished. Run "conn3x plan" to see what remains. A command in that plan may already have run, in part or completely.' : "Its commands may have run, in part or completely. Check its hosts before you run the procedure again."}`,
  );

const unknownResultsError = ({ id }: FleetRunRequest): Diagnostic =>
  errorDiagnostic(
    "run-results-incomplete",
    "Results of the run are incomplete",
    `The results of the run ${id} could not be read, so its changes may have been applied. When the backend is available again, run "conn3x plan" to see what remains.`,
  );
