/** @module Records `conn3x drift` in the history, from which `conn3x status` reads it. */
import {
  type CheckSummary,
  recordCheck,
  summarizeDrift,
  toRecordedCheck,
} from "../../engine/history/index.ts";
import type { Plan, Project } from "../../engine/index.ts";
import { isExecutionForbidden } from "../../platform/process/start.ts";
import type { CommandContext } from "../command.ts";
import { getSelectionNames } from "../engine-requests.ts";
import { describeRun } from "./describe-run.ts";
import { openMaintenanceStore } from "./open-maintenance-store.ts";

/** Summarises the plan of a check, together with the hosts that procedures have left in maintenance. */
export const summarizeCheck = async (
  context: CommandContext,
  project: Project,
  plan: Plan,
): Promise<CheckSummary> => summarizeDrift(plan, (await readDrainedHosts(context, project)) ?? []);

/** Records a check, unless `-no-exec` or `-untrusted` indicates that its configuration has not been reviewed. */
export async function recordDrift(
  context: CommandContext,
  project: Project,
  { id, started, plan }: { readonly id: string; readonly started: Date; readonly plan: Plan },
): Promise<void> {
  if (isExecutionForbidden()) return;
  const summary = await summarizeCheck(context, project, plan);
  const check = toRecordedCheck(summary, getSelectionNames(context.options), plan.surveys !== undefined);
  const run = describeRun(context, project, { id, operation: "drift", approval: "none" as const });
  // A check needs only read access to the backend, and the status shows the age of the last recorded one.
  await recordCheck(run, started, check, plan.diagnostics).catch(() => undefined);
}

async function readDrainedHosts(context: CommandContext, project: Project) {
  if (project.configuration.fleet === undefined)
    return (await openMaintenanceStore(context, project))?.read();
  const { createFleetMaintenanceStore, withStorage } = await import("../../fleet/index.ts");
  return (await withStorage(project, ({ objects }) => createFleetMaintenanceStore(objects, project).read()))
    .result;
}
