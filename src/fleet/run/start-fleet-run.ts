/** @module Starts the runs of a configuration with a `fleet` block, on its workers or in this process. */

import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { createFailedRun } from "../../engine/embedded/run.ts";
import { type Engine, type RunAwaitingApply, selectedWorkspace } from "../../engine/index.ts";
import { describeProcedureMaintenance } from "../../engine/maintenance/procedure-maintenance.ts";
import { planHasChanges } from "../../engine/plan.ts";
import { defaultParallelism } from "../../engine/run-options.ts";
import { BackendError } from "../../engine/state/state-backend.ts";
import { createRunAttribution } from "../../host/ssh/index.ts";
import { finishApply, prepareRenewals } from "../schedule/renew-schedules.ts";
import { readRunOnceHosts } from "../shards/read-run-once-hosts.ts";
import { selectShards } from "../shards/select-shards.ts";
import { createFleetMaintenanceStore } from "../storage/fleet-maintenance-store.ts";
import type { FleetStorage } from "../storage/fleet-storage.ts";
import { openFleetStorage } from "../storage/open-fleet-storage.ts";
import { reserveShards } from "./activity-context.ts";
import { followRun } from "./follow-run.ts";
import { startLocalRun } from "./local-run.ts";
import type { RunStatus } from "./protocol.ts";
import type { RunHandle } from "./run-handle.ts";
import type { FleetRunRequest } from "./run-request.ts";
import { addToIndex, registerRun, removeRun } from "./run-retention.ts";

type RunRequest = Parameters<Engine["startRun"]>[0];

/** Implements `Engine.startRun`. */
export function startFleetRun(request: RunRequest): Promise<RunAwaitingApply> {
  const refusal = checkRunType(request);
  return refusal === undefined ? start(request, false) : Promise.resolve(createFailedRun([refusal]));
}

/** Implements `Engine.detectDrift`. Like an ordinary drift check, it neither locks nor writes any state. */
export const detectFleetDrift: Engine["detectDrift"] = async (request) => {
  const settings = {
    mode: "refresh-only",
    refresh: true,
    replace: [],
    lockTimeout: 0,
    operation: "OperationTypePlan",
  } as const;
  const run = await start({ ...request, ...settings, events: () => {} }, true);
  return { plan: run.plan, diagnostics: [...run.diagnostics, ...(await run.close())] };
};

function checkRunType({ saves }: RunRequest): Diagnostic | undefined {
  if (!saves) return undefined;
  return errorDiagnostic(
    "unsupported-in-fleet",
    "Unsupported in a sharded configuration",
    'The plan of a sharded configuration is stored in the backend, so it cannot be saved with -out. To review a plan before it is applied, start "conn3x apply". Another person can then approve it with "conn3x runs approve".',
  );
}

async function start(options: RunRequest, isDriftCheck: boolean): Promise<RunAwaitingApply> {
  let storage: FleetStorage | undefined;
  try {
    storage = await openFleetStorage(options.project, selectedWorkspace(process.env));
    const isReadOnly = options.operation === "OperationTypePlan";
    const { shards, diagnostics } = await selectShards(
      storage,
      options.project,
      options.selection,
      isReadOnly,
    );
    if (!hasErrors(diagnostics)) {
      const drained = isDriftCheck
        ? await createFleetMaintenanceStore(storage.objects, options.project).read()
        : [];
      const run = await startOnShards(options, storage, {
        ...describeRun(options),
        shards,
        ...(isDriftCheck && { isDriftCheck }),
      });
      const warnings = run.plan ? describeProcedureMaintenance(drained, run.plan) : [];
      return { ...run, diagnostics: [...diagnostics, ...run.diagnostics, ...warnings] };
    }
    await storage.close();
    return createFailedRun(diagnostics);
  } catch (error) {
    await storage?.close();
    if (error instanceof BackendError) return createFailedRun([error.diagnostic]);
    throw error;
  }
}

function describeRun(options: RunRequest): Omit<FleetRunRequest, "shards"> {
  const { mode, refresh, replace, selection, lockTimeout, parallelism = defaultParallelism } = options;
  const { procedure } = options.project.configuration;
  return {
    ...(options.connections.sessions.attribution ?? createRunAttribution()),
    ...{ mode, refresh, replace, selection, lockTimeout, parallelism },
    workspace: selectedWorkspace(process.env),
    operation: options.operation === "OperationTypePlan" ? "plan" : "apply",
    planTime: new Date().toISOString(),
    history: options.fleet?.readHistoryPolicy?.(),
    ...(procedure !== undefined && { procedure }),
    ...(options.adopts && { adopts: true }),
    ...(options.includesFrozen && { includesFrozen: true }),
    ...(options.survey && { survey: options.survey }),
    ...(options.keepsGoing && { keepsGoing: true }),
    ...(options.fleet?.confirmsCanary && { confirmsCanary: true }),
  };
}

/** Starts the run and waits for its plan. Closing the result closes the storage. */
async function startOnShards(
  options: RunRequest,
  storage: FleetStorage,
  described: FleetRunRequest,
): Promise<RunAwaitingApply> {
  let request = described;
  const { project, events, connections, fleet = {} } = options;
  const { signal, forceSignal } = connections;
  const { objects } = storage;
  const started = new Date(request.planTime);
  const isLocal = fleet.isLocal === true || project.configuration.fleet!.temporal === undefined;
  let handle: RunHandle;
  let renewalWarnings: readonly Diagnostic[] = [];
  try {
    if (request.isDriftCheck) await addToIndex(objects, request.id, started);
    else {
      await reserveShards(storage, request, signal);
      await registerRun(objects, request.id, started);
    }
    // The reservation of the root shard keeps other runs from changing these hosts.
    request = { ...request, runOnceHosts: await readRunOnceHosts(storage, project) };
    // The scheduled checks compare the hosts with the circuits, which a procedure does not apply.
    if (request.operation === "apply" && request.procedure === undefined)
      renewalWarnings = await prepareRenewals(
        { storage, project, signingKey: fleet.signingKey, history: request.history },
        request.id,
      );
    handle = isLocal
      ? startLocalRun({
          project,
          request,
          storage,
          events,
          forceSignal,
          poolOptions: fleet.poolOptions ?? {},
        })
      : await startOnWorkers(options, storage, request);
  } catch (error) {
    await storage.releaseReservations(request.id).catch(() => undefined);
    throw error;
  }
  let isFinished = false;
  const onApplyFinished = async ({ result }: RunStatus): Promise<void> => {
    await finishApply(objects, request, result);
    isFinished = true;
  };
  const run = await followRun({
    handle,
    storage,
    request,
    project,
    events,
    signal,
    forceSignal,
    onApplyFinished,
  });
  return {
    ...run,
    async apply() {
      const outcome = await run.apply();
      const warnings = planHasChanges(run.plan!) ? renewalWarnings : [];
      return { ...outcome, diagnostics: [...outcome.diagnostics, ...warnings] };
    },
    async close() {
      const problems = await run.close();
      if (isFinished) await handle.confirmRecorded?.().catch(() => undefined);
      await handle.close();
      // Objects that cannot be deleted now expire later.
      if (isLocal) await removeRun(objects, request.id, started).catch(() => undefined);
      await storage.close();
      return problems;
    },
  };
}

async function startOnWorkers(
  { project, fleet = {} }: RunRequest,
  storage: FleetStorage,
  request: FleetRunRequest,
): Promise<RunHandle> {
  const { startWorkflowRun } = await import("../temporal/start-workflow-run.ts");
  const handle = await startWorkflowRun({ project, request, storage, signingKey: fleet.signingKey });
  fleet.onSubmitted?.(request.id);
  return handle;
}
