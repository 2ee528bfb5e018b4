/** @module Removes instances from the state of OpenTofu or Terraform before a batch of hosts is planned. */

import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { PlannedChange } from "../../plan.ts";
import type { EngineSession } from "../program/engine-session.ts";
import { stripErrorFormatting } from "../program/stderr-parser.ts";

/** The number of addresses per command, which keeps the arguments far below the limit of the operating system. */
const addressesPerCommand = 500;

/**
 * Removes instances from the state with the engine's `state rm` command.
 *
 * @returns an error if the command fails, and otherwise undefined
 */
export async function removeFromState(
  { engine, file }: Pick<EngineSession, "engine" | "file">,
  { lockTimeout, statePath }: { readonly lockTimeout: number; readonly statePath?: string | undefined },
  changes: readonly PlannedChange[],
): Promise<Diagnostic | undefined> {
  const addresses = changes.map(({ address }) => address);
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
      "rollout-state-update-failed",
      "Failed to update the state during the rollout",
      `"${engine.program.path} state rm" exited with status ${status}, so no further host was taken out of service or changed.\n\n${stripErrorFormatting(stderr)}`.trim(),
    );
  }
  return undefined;
}
