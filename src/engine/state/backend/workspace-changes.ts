/** @module Checks the requests to select or delete a workspace, so that every engine reports the same errors. */
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../../diagnostics/diagnostic.ts";
import { didYouMean } from "../../../diagnostics/suggestions.ts";
import { defaultWorkspace } from "../../../values/urn.ts";
import {
  checkNotShardWorkspace,
  isValidWorkspaceName,
  saveSelectedWorkspace,
  selectedWorkspace,
  workspaceNameRule,
} from "./workspace.ts";
import type { WorkspaceList } from "./workspace-operations.ts";

/** Whether the workspace must be new, must exist, or is created if it is missing. */
export type WorkspaceSelectionMode = "create" | "select" | "select or create";

export interface WorkspaceSelectionResult {
  readonly diagnostics: readonly Diagnostic[];
  /** Whether the workspace was created. */
  readonly isNew?: boolean;
}

/**
 * Selects a workspace for later commands in the current directory.
 * @param create creates the workspace in the backend
 */
export async function selectCheckedWorkspace(
  name: string,
  mode: WorkspaceSelectionMode,
  list: () => Promise<WorkspaceList>,
  create: () => Promise<readonly Diagnostic[]>,
): Promise<WorkspaceSelectionResult> {
  const fail = (problem: Diagnostic) => ({ diagnostics: [problem] });
  if (!isValidWorkspaceName(name)) return fail(invalidNameError(name));
  const reserved = checkNotShardWorkspace(name);
  if (reserved !== undefined) return fail(reserved);
  const { TF_WORKSPACE: override } = process.env;
  if (override && override !== name) return fail(overriddenError(override));
  // The default workspace always exists. It can be selected even if the backend cannot be reached.
  const { names, problem } = name === defaultWorkspace ? { names: [name] } : await list();
  if (problem !== undefined) return fail(problem);
  const isNew = !names.includes(name);
  if (!isNew && mode === "create") return fail(existingWorkspaceError(name));
  if (isNew && mode === "select") return fail(missingWorkspaceError(name, names));
  const diagnostics = isNew ? await create() : [];
  if (hasErrors(diagnostics)) return { diagnostics };
  const unsaved = await saveSelectedWorkspace(name, process.env);
  return { diagnostics: unsaved === undefined ? diagnostics : [...diagnostics, unsaved], isNew };
}

/**
 * Deletes a workspace if it exists and is neither the default workspace nor the selected one.
 * @param remove deletes the workspace in the backend
 */
export async function deleteCheckedWorkspace(
  name: string,
  list: () => Promise<WorkspaceList>,
  remove: () => Promise<readonly Diagnostic[]>,
): Promise<readonly Diagnostic[]> {
  if (name === defaultWorkspace) return [defaultWorkspaceError];
  const { names, problem } = await list();
  if (problem !== undefined) return [problem];
  if (!names.includes(name)) return [missingWorkspaceError(name, names)];
  return name === selectedWorkspace(process.env) ? [selectedWorkspaceError(name)] : remove();
}

const invalidNameError = (name: string): Diagnostic =>
  errorDiagnostic(
    "invalid-workspace-name",
    "Invalid workspace name",
    `${JSON.stringify(name)} is not a valid name. A name consists of ${workspaceNameRule}, and cannot be "." or "..".`,
  );

const overriddenError = (override: string): Diagnostic =>
  errorDiagnostic(
    "workspace-overridden",
    "TF_WORKSPACE overrides the selection",
    `The environment variable TF_WORKSPACE selects the workspace "${override}", so this command would have no effect on later commands. Unset the variable, and run the command again.`,
  );

const existingWorkspaceError = (name: string): Diagnostic =>
  errorDiagnostic(
    "workspace-exists",
    "Workspace already exists",
    `The workspace "${name}" already exists. To use it, run "conn3x workspace select ${name}".`,
  );

const missingWorkspaceError = (name: string, names: readonly string[]): Diagnostic =>
  errorDiagnostic(
    "workspace-not-found",
    "Workspace does not exist",
    `The backend has no workspace "${name}".${didYouMean(name, names)} Run "conn3x workspace list" to list the workspaces, or "conn3x workspace new NAME" to create one.`,
  );

const defaultWorkspaceError = errorDiagnostic(
  "workspace-not-deletable",
  "Cannot delete the default workspace",
  'The default workspace always exists. To remove its objects from the hosts, select it and run "conn3x destroy".',
);

const selectedWorkspaceError = (name: string): Diagnostic =>
  errorDiagnostic(
    "workspace-selected",
    "Cannot delete the selected workspace",
    `The workspace "${name}" is selected. ${process.env.TF_WORKSPACE ? "Unset TF_WORKSPACE" : 'Run "conn3x workspace select default"'}, and then run this command again.`,
  );
