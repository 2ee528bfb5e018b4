/** @module Opens the record of the hosts that procedures have left in maintenance. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Plan, Project } from "../../engine/index.ts";
import type { CommandContext } from "../command.ts";
import { locateHistory } from "./describe-run.ts";

/** Returns the store in the history, or undefined if there is none. The history's code is loaded only if there are procedures. */
export async function openMaintenanceStore(context: Pick<CommandContext, "engine">, project: Project) {
  const root = (project.root ?? project).configuration;
  if (!root.procedures?.length) return undefined;
  const { createMaintenanceStore } = await import("../../engine/history/index.ts");
  return createMaintenanceStore(locateHistory(context, project), root);
}

/** Returns warnings for the hosts of a drift report that a procedure has left in maintenance. */
export async function readMaintenanceWarnings(
  context: Pick<CommandContext, "engine">,
  project: Project,
  plan: Plan,
): Promise<readonly Diagnostic[]> {
  const store = await openMaintenanceStore(context, project);
  if (store === undefined) return [];
  const { describeProcedureMaintenance } = await import("../../engine/history/index.ts");
  return describeProcedureMaintenance(await store.read(), plan);
}
