/** @module Selects the backend that the embedded engine uses for a configuration. */
import type { Configuration } from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { quoted } from "../../../diagnostics/quoted.ts";
import { fileBackend } from "../file-backend.ts";
import type { StateBackend } from "../state-backend.ts";
import { isOwnBackend } from "./backends.ts";
import { configuredBackend, refusedBackend } from "./configured-backend.ts";
import { hasSettingsBlock, stateRestriction } from "./state-restrictions.ts";
import { otherWorkspace } from "./workspace.ts";

/**
 * Returns the backend for the default workspace of the current directory. If it cannot be used, the result is a
 * placeholder on which every operation fails with the reason.
 *
 * @param statePath a state file to use instead of the configured backend and workspace
 */
export async function usableBackend(
  configuration: Pick<Configuration, "backend" | "incomplete" | "foreign" | "diagnostics">,
  environment: NodeJS.ProcessEnv,
  statePath?: string,
): Promise<StateBackend> {
  const restriction = stateRestriction(configuration, environment);
  if (restriction !== undefined) return refusedBackend(restriction);
  if (statePath !== undefined) return fileBackend(statePath);
  const problem = otherWorkspace(environment) ?? backendOfOthers(configuration);
  if (problem !== undefined) return refusedBackend(problem);
  const { usable, problems } = await configuredBackend(configuration, environment);
  return usable ?? refusedBackend(problems[0]!);
}

/**
 * Returns an error if only an external engine supports the backend. Falling back to a local file would use the wrong
 * state.
 */
function backendOfOthers({
  backend,
  foreign,
}: Pick<Configuration, "backend" | "foreign">): Diagnostic | undefined {
  const isCloud = hasSettingsBlock({ foreign }, "cloud");
  const isElsewhere = backend !== undefined && !isOwnBackend(backend.type);
  if (!isCloud && !isElsewhere) return undefined;
  const name = isElsewhere ? `the ${quoted(backend.type)} backend` : "the cloud block";
  return errorDiagnostic(
    "external-engine-required",
    "External engine required",
    `The embedded engine does not support ${name}, so it cannot read the state. Use -engine=tofu, or use a local state file with -state=PATH.`,
  );
}
