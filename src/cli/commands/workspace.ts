/** @module Implements the subcommands of `conn3x workspace`. */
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
  const { diagnostics, isNew } = await engine.selectWorkspace(createRequest(context), name, mode);
  const exitCode = reportStateResult(terminal, { diagnostics });
  if (exitCode === 0)
    terminal.out(`${isNew ? "Created and selected" : "Selected"} the workspace "${name}".\n`);
  return exitCode;
}

/** Runs `conn3x workspace delete`. */
export async function runWorkspaceDelete(
  context: CommandContext<LockOption | BooleanOptionSpec<"force">>,
): Promise<ExitCode> {
  const { terminal, engine, options, args } = context;
  const [name = ""] = args;
  const diagnostics = await engine.deleteWorkspace(createRequest(context), name, options.flag("force"));
  const exitCode = reportStateResult(terminal, { diagnostics });
  if (exitCode === 0) terminal.out(`Deleted the workspace "${name}".\n`);
  return exitCode;
}

const createRequest = (context: CommandContext<LockOption>) => ({
  ...createBackendRequest(context),
  lockTimeout: getLockTimeout(context.options),
});
