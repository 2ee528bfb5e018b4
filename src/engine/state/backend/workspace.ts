/**
 * @module Detects the selected OpenTofu workspace. The embedded engine supports only the default workspace. If it used
 * the default state while another workspace was selected, it would plan to recreate that workspace's objects.
 * Source: OpenTofu's documentation of workspaces, `TF_WORKSPACE` and `TF_DATA_DIR`.
 */

import { join } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { readRegularSync } from "../../../platform/files/read-regular.ts";
import { defaultWorkspace } from "../../../values/urn.ts";

/** Returns an error if a workspace other than the default is selected in the directory. */
export function checkDefaultWorkspace(
  environment: NodeJS.ProcessEnv,
  directory = ".",
): Diagnostic | undefined {
  const { TF_WORKSPACE: fromEnvironment = "", TF_DATA_DIR: dataDirectory = "" } = environment;
  const file = join(directory, dataDirectory === "" ? ".terraform" : dataDirectory, "environment");
  const name = fromEnvironment === "" ? readWorkspaceFile(file) : fromEnvironment;
  if (name === "" || name === "default") return undefined;
  const chosen = fromEnvironment === "" ? file : "TF_WORKSPACE";
  return errorDiagnostic(
    "workspace-requires-external-engine",
    `Workspace "${name}" requires an external engine`,
    `${chosen} selects this workspace, but the embedded engine supports only the default workspace. No changes were made. Use -engine=tofu or, if the workspace has a local state file, -state=terraform.tfstate.d/${name}/terraform.tfstate.`,
  );
}

/** Returns the workspace that `tofu workspace show` prints in the current directory. */
export function selectedWorkspace(environment: NodeJS.ProcessEnv): string {
  const file = join(environment.TF_DATA_DIR || ".terraform", "environment");
  return environment.TF_WORKSPACE || readWorkspaceFile(file) || defaultWorkspace;
}

function readWorkspaceFile(file: string): string {
  try {
    return readRegularSync(file).toString("utf8").trim();
  } catch {
    return "";
  }
}
