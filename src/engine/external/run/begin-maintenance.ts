/**
 * @module Makes the `after` actions of a batch pending before the engine runs its `before` actions.
 *
 * OpenTofu and Terraform delete these instances first anyway, but save the state only every 20 seconds and at the end
 * of an apply. If the engine were killed in between, the state would not show that a host is drained, and applying the
 * old configuration would leave it out of service.
 */

import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { getActionPhase } from "../../../revision/maintenance-change.ts";
import type { PlannedChange } from "../../plan.ts";
import type { EngineSession } from "../program/engine-session.ts";
import { stripErrorFormatting } from "../program/stderr-parser.ts";

/** Checks whether a change deletes the stored instance of an `after` action, which begins a maintenance. */
export const beginsMaintenance = (change: PlannedChange): boolean =>
  (change.decision.action === "replace" || change.decision.action === "delete") &&
  getActionPhase(change) === "after";

/** The number of addresses per command, which keeps the arguments far below the limit of the operating system. */
const addressesPerCommand = 500;

/**
 * Removes the instances of `after` actions from the state with the engine's `state rm` command.
 *
 * @returns an error if the command fails, and otherwise undefined
 */
export async function beginMaintenance(
  { engine, file }: Pick<EngineSession, "engine" | "file">,
  { lockTimeout, statePath }: { readonly lockTimeout: number; readonly statePath?: string | undefined },
  actions: readonly PlannedChange[],
): Promise<Diagnostic | undefined> {
  const addresses = actions.map(({ address, movedFrom }) => movedFrom ?? address);
  const options = [
    `-lock-timeout=${lockTimeout}ms`,
    // Each command would otherwise leave a backup of the state in the working directory.
    `-backup=${file("state-backup")}`,
    ...(statePath === undefined ? [] : [`-state=${statePath}`]),
  ];
  for (let next = 0; next < addresses.length; next += addressesPerCommand) {
    const some = addresses.slice(next, next + addressesPerCommand);
    const { status, stderr } = await engine.query(["state", "rm", ...options, ...some]);
    if (status === 0) continue;
    return errorDiagnostic(
      "maintenance-not-recorded",
      "Failed to record the start of a maintenance",
      `"${engine.program.path} state rm" exited with status ${status}, so no further host was taken out of service or changed.\n\n${stripErrorFormatting(stderr)}`.trim(),
    );
  }
  return undefined;
}
