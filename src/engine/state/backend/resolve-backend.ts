/** @module Selects the backend that the embedded engine uses for a configuration. */
import type { Configuration } from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { quoted } from "../../../diagnostics/quote-names.ts";
import { fileBackend } from "../file-backend.ts";
import type { StateBackend } from "../state-backend.ts";
import { isSupportedBackend } from "./backends.ts";
import { resolveConfiguredBackend } from "./configured-backend.ts";
import { createFailingBackend } from "./failing-backend.ts";
import { checkStateRestrictions, hasCloudBlock } from "./state-restrictions.ts";
import { checkSelectedWorkspace } from "./workspace.ts";

/**
 * Returns the state backend for a workspace in the current directory. If the backend is unusable, returns a
 * placeholder whose operations all fail with an error that explains why.
 * @param statePath a state file to use instead of the configured backend and workspace
 * @param workspace a valid workspace name. Defaults to the selected workspace.
 */
export async function resolveBackend(
  configuration: Pick<Configuration, "backend" | "incomplete" | "unsupportedBlocks" | "diagnostics">,
  environment: NodeJS.ProcessEnv,
  statePath?: string,
  workspace?: string,
): Promise<StateBackend> {
  const restriction = checkStateRestrictions(configuration);
  if (restriction !== undefined) return createFailingBackend(restriction);
  if (statePath !== undefined) return fileBackend(statePath);
  const problem =
    (workspace === undefined ? checkSelectedWorkspace(environment) : undefined) ??
    checkBackendSupport(configuration);
  if (problem !== undefined) return createFailingBackend(problem);
  const { usable, problems } = await resolveConfiguredBackend(configuration, environment, workspace);
  return usable ?? createFailingBackend(problems[0]!);
}

/**
 * Returns an error if the configured backend requires OpenTofu or Terraform because the embedded engine does not
 * support it. Falling back to a local file would use the wrong state.
 */
function checkBackendSupport({
  backend,
  unsupportedBlocks,
}: Pick<Configuration, "backend" | "unsupportedBlocks">): Diagnostic | undefined {
  const isCloud = hasCloudBlock({ unsupportedBlocks });
  const isElsewhere = backend !== undefined && !isSupportedBackend(backend.type);
  if (!isCloud && !isElsewhere) return undefined;
  const name = isElsewhere ? `the ${quoted(backend.type)} backend` : "the cloud block";
  return errorDiagnostic(
    "external-engine-required",
    "External engine required",
    `The embedded engine does not support ${name}, so it cannot read the state. Use -engine=tofu, or use a local state file with -state=PATH.`,
  );
}
