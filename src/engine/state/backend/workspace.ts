/**
 * @module Reads and changes the selected workspace. Every engine uses the same selection.
 * Source: https://opentofu.org/docs/cli/workspaces/
 */

import { dirname, join } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../../diagnostics/system-error.ts";
import { makeDirectory } from "../../../platform/files/make-directory.ts";
import { readRegularSync } from "../../../platform/files/read-regular.ts";
import { replaceFile } from "../../../platform/files/replace-file.ts";
import { defaultWorkspace } from "../../../values/urn.ts";

/** Returns the workspace that `tofu workspace show` prints in the current directory. The name is not validated. */
export function selectedWorkspace(environment: NodeJS.ProcessEnv): string {
  return environment.TF_WORKSPACE || readSelection(getSelectionPath(environment)) || defaultWorkspace;
}

/** Selects a workspace for later commands in the current directory. Returns an error if the selection cannot be saved. */
export async function saveSelectedWorkspace(
  name: string,
  environment: NodeJS.ProcessEnv,
): Promise<Diagnostic | undefined> {
  const path = getSelectionPath(environment);
  try {
    makeDirectory(dirname(path));
    await replaceFile(path, name);
    return undefined;
  } catch (error) {
    const detail = `${path}: ${systemErrorSentence(error)} You can set TF_WORKSPACE=${name} instead.`;
    return errorDiagnostic("workspace-selection-failed", "Failed to select workspace", detail);
  }
}

/**
 * Checks that a name is valid as one segment of a URL path, which is OpenTofu's rule. `.` and `..` are rejected too,
 * because they would refer to the directory of another state.
 */
export const isValidWorkspaceName = (name: string): boolean =>
  /^[\w.~$&+:=@-]+$/.test(name) && name !== "." && name !== "..";

/** The rule of {@link isValidWorkspaceName}, for messages. */
export const workspaceNameRule = "letters, digits and the characters - _ . ~ $ & + : = @";

/** Checks whether a workspace holds the state of a shard, such as `default@shard-dmz-2`. */
export const isShardWorkspace = (name: string): boolean => /.@shard-[a-z0-9][a-z0-9-]*-\d+$/.test(name);

/** Returns an error if a workspace holds the state of a shard, which commands must not treat as a complete state. */
export const checkNotShardWorkspace = (name: string): Diagnostic | undefined =>
  isShardWorkspace(name)
    ? errorDiagnostic(
        "workspace-is-shard",
        "Workspace name is reserved for a shard",
        `Conn3x uses the workspace "${name}" for one shard of another workspace. Select "${name.slice(0, name.lastIndexOf("@shard-"))}" instead, and use -limit to choose hosts.`,
      )
    : undefined;

/** Returns an error if the selected workspace has an invalid name. */
export function checkSelectedWorkspace(environment: NodeJS.ProcessEnv): Diagnostic | undefined {
  const name = selectedWorkspace(environment);
  if (isValidWorkspaceName(name)) return checkNotShardWorkspace(name);
  // The name is not quoted, because the file could be a link to a file that contains a secret.
  const [source, advice] = environment.TF_WORKSPACE
    ? ["TF_WORKSPACE", "Correct or unset the variable."]
    : [getSelectionPath(environment), 'Run "conn3x workspace select default" to replace the selection.'];
  return errorDiagnostic(
    "invalid-workspace-name",
    "Invalid workspace name",
    `${source} selects a workspace with an invalid name. A name consists of ${workspaceNameRule}, and cannot be "." or "..". ${advice}`,
  );
}

const getSelectionPath = (environment: NodeJS.ProcessEnv): string =>
  join(environment.TF_DATA_DIR || ".terraform", "environment");

function readSelection(path: string): string {
  try {
    return readRegularSync(path).toString("utf8").trim();
  } catch {
    return "";
  }
}
