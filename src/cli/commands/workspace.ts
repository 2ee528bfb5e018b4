/** @module Implements the subcommands of `conn3x workspace`. */
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { didYouMean } from "../../diagnostics/suggestions.ts";
import { isValidWorkspaceName, saveSelectedWorkspace, workspaceNameRule } from "../../engine/index.ts";
import { defaultWorkspace } from "../../values/urn.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { BooleanOptionSpec } from "../command-line/option.ts";
import type { LockOption } from "../command-line/shared-options.ts";
import { createBackendRequest, getLockTimeout, reportStateResult } from "../engine-requests.ts";

/** Runs `conn3x workspace list`. The output has the same format as OpenTofu's. */
export async function runWorkspaceList(context: CommandContext<never>): Promise<ExitCode> {
  const { terminal, engine } = context;
  const { names, problem } = await engine.listWorkspaces({
    ...createBackendRequest(context),
    lockTimeout: 0,
  });
  if (problem !== undefined) return reportStateResult(terminal, { diagnostics: [problem] });
  const selected = engine.workspace();
  for (const name of names) terminal.out(`${name === selected ? "*" : " "} ${name}\n`);
  return 0;
}

/** Runs `conn3x workspace show`, which does not access the backend. */
export async function runWorkspaceShow({ terminal, engine }: CommandContext<never>): Promise<ExitCode> {
  terminal.out(`${engine.workspace()}\n`);
  return 0;
}

/** Runs `conn3x workspace new`, which fails if the workspace exists. */
export const runWorkspaceNew = (context: CommandContext<LockOption>): Promise<ExitCode> =>
  switchWorkspace(context, "create");

/** Runs `conn3x workspace select`, which fails if the workspace does not exist, unless `-or-create` is set. */
export const runWorkspaceSelect = (
  context: CommandContext<LockOption | BooleanOptionSpec<"or-create">>,
): Promise<ExitCode> =>
  switchWorkspace(context, context.options.flag("or-create") ? "select or create" : "select");

async function switchWorkspace(
  context: CommandContext<LockOption>,
  mode: "create" | "select" | "select or create",
): Promise<ExitCode> {
  const { terminal, engine, args } = context;
  const [name = ""] = args;
  const fail = (problem: Diagnostic) => reportStateResult(terminal, { diagnostics: [problem] });
  if (!isValidWorkspaceName(name)) return fail(invalidNameError(name));
  const { TF_WORKSPACE: override } = process.env;
  if (override && override !== name) return fail(overriddenError(override));
  const request = createRequest(context);
  // The default workspace always exists. It can be selected even if the backend cannot be reached.
  const { names, problem } =
    name === defaultWorkspace ? { names: [name] } : await engine.listWorkspaces(request);
  if (problem !== undefined) return fail(problem);
  const exists = names.includes(name);
  if (exists && mode === "create") return fail(existingWorkspaceError(name));
  if (!exists && mode === "select") return fail(missingWorkspaceError(name, names));
  const diagnostics = exists ? [] : await engine.createWorkspace(request, name);
  terminal.report(diagnostics);
  if (hasErrors(diagnostics)) return 1;
  const unsaved = await saveSelectedWorkspace(name, process.env);
  if (unsaved !== undefined) return fail(unsaved);
  terminal.out(`${exists ? "Selected" : "Created and selected"} the workspace "${name}".\n`);
  return 0;
}

/** Runs `conn3x workspace delete`. */
export async function runWorkspaceDelete(
  context: CommandContext<LockOption | BooleanOptionSpec<"force">>,
): Promise<ExitCode> {
  const { terminal, engine, options, args } = context;
  const [name = ""] = args;
  const fail = (problem: Diagnostic) => reportStateResult(terminal, { diagnostics: [problem] });
  if (name === defaultWorkspace) return fail(defaultWorkspaceError);
  const request = createRequest(context);
  const { names, problem } = await engine.listWorkspaces(request);
  if (problem !== undefined) return fail(problem);
  if (!names.includes(name)) return fail(missingWorkspaceError(name, names));
  if (name === engine.workspace()) return fail(selectedWorkspaceError(name));
  const diagnostics = await engine.deleteWorkspace(request, name, options.flag("force"));
  const exitCode = reportStateResult(terminal, { diagnostics });
  if (exitCode === 0) terminal.out(`Deleted the workspace "${name}".\n`);
  return exitCode;
}

const createRequest = (context: CommandContext<LockOption>) => ({
  ...createBackendRequest(context),
  lockTimeout: getLockTimeout(context.options),
});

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
