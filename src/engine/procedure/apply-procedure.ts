/** @module Runs a procedure in one process. */
import type { ApplyOptions } from "../apply/apply-context.ts";
import { applyPlan } from "../apply/apply-plan.ts";
import type { ApplyOutcome } from "../apply-outcome.ts";
import {
  type ProcedureMaintenanceStore,
  summarizeProcedureMaintenance,
} from "../maintenance/procedure-maintenance.ts";
import { MaintenanceTracker } from "./maintenance-tracker.ts";
import { type CleanupOptions, ProcedureRun } from "./procedure-run.ts";

/**
 * Applies the plan of a procedure. Host errors are reported in the outcome and never reject the promise.
 *
 * @param cleanup the provider for the `finally` steps of an interrupted run. Without it, an interrupt skips them.
 * @param store the record of the hosts in maintenance. Without it, the outcome lists only the hosts that this run drained.
 */
export async function applyProcedure(
  options: ApplyOptions,
  cleanup: CleanupOptions | undefined,
  store: ProcedureMaintenanceStore | undefined,
): Promise<ApplyOutcome> {
  const procedure = options.loaded.configuration.procedure!;
  const maintenance = new MaintenanceTracker((await store?.read()) ?? [], store);
  const departures = await maintenance.endDeparted(options.loaded);
  const run = new ProcedureRun(options.decided.others, cleanup, maintenance);
  // A step batch would apply several steps before the result of the first one is known.
  const { stepBatches: _, ...provider } = options.provider;
  const { pendingHandlers: __, ...outcome } = await applyPlan({ ...options, ...run.hooks, provider });
  return {
    ...outcome,
    diagnostics: outcome.diagnostics.concat(maintenance.problem ?? [], departures),
    inMaintenance: summarizeProcedureMaintenance(maintenance.hosts, procedure),
  };
}
