/** @module Opens the record of the hosts that procedures have left in maintenance. */
import type { Configuration } from "../../compiler/index.ts";
import type { ProcedureMaintenanceStore, Project } from "../../engine/index.ts";
import type { CommandContext } from "../command.ts";
import { locateHistory } from "./describe-run.ts";

/**
 * Returns the store, or undefined if there is none. The history's code is loaded only if there are procedures.
 *
 * @param root the root module, if the project's configuration is that of a procedure
 */
export async function openMaintenanceStore(
  context: Pick<CommandContext, "engine">,
  project: Project,
  root: Configuration = project.configuration,
): Promise<ProcedureMaintenanceStore | undefined> {
  if (!root.procedures?.length) return undefined;
  const { createMaintenanceStore } = await import("../../engine/history/index.ts");
  return createMaintenanceStore(locateHistory(context, project), root);
}
