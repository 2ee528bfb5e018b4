/** @module Implements the subcommands of `conn3x state`. */
import { readFileSync } from "node:fs";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { formatState, listStoredInstances, selectInstances } from "../../engine/index.ts";
import { readRegularSync } from "../../platform/files/read-regular.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { BooleanOptionSpec } from "../command-line/option.ts";
import type { LockOption, StateOption } from "../command-line/shared-options.ts";
import { createStateRequest, getLockTimeout, reportStateResult } from "../engine-requests.ts";
import { recordStateEdit } from "../history/record-state-edit.ts";
import { showInstances } from "./show.ts";

type StateEditCommandOption = StateOption | LockOption | BooleanOptionSpec<"dry-run">;

/**
 * Runs `conn3x state list`, which prints the addresses of the matching resource instances. Without arguments, it lists
 * all instances.
 */
export async function runStateList(context: CommandContext<StateOption>): Promise<ExitCode> {
  const { terminal, args, engine } = context;
  const { file, problem } = await engine.readState(createStateRequest(context));
  if (file === undefined) {
    terminal.report([problem]);
    return 1;
  }
  const all = listStoredInstances(file);
  const { selected, problem: missing } =
    args.length === 0 ? { selected: all, problem: undefined } : selectInstances(all, args);
  if (missing !== undefined) {
    terminal.report([missing]);
    return 1;
  }
  for (const address of new Set(selected.map(({ address }) => address))) terminal.out(`${address}\n`);
  if (args.length === 0) for (const { address } of file.foreign) terminal.out(`${address}\n`);
  return 0;
}

/**
 * Runs `conn3x state show`, which prints the matching resource instances. As in OpenTofu, deposed objects are omitted.
 */
export async function runStateShow(context: CommandContext<StateOption>): Promise<ExitCode> {
  const { terminal, args, engine } = context;
  const { file, problem } = await engine.readState(createStateRequest(context));
  if (file === undefined) {
    terminal.report([problem]);
    return 1;
  }
  const current = listStoredInstances(file).filter(({ stored }) => stored.deposed === undefined);
  const { selected, problem: missing } = selectInstances(current, args);
  if (missing !== undefined) {
    terminal.report([missing]);
    return 1;
  }
  return showInstances(terminal, selected, { outputs: new Map() });
}

/** Prints the state as JSON. As in OpenTofu, the output is empty if there is no state. */
export async function runStatePull(context: CommandContext<StateOption>): Promise<ExitCode> {
  const { terminal, engine } = context;
  const { file, problem } = await engine.readState(createStateRequest(context));
  if (file === undefined) {
    terminal.report([problem]);
    return 1;
  }
  if (file.lineage !== "") terminal.data(formatState(file));
  return 0;
}

/** Replaces the state with the contents of a file or of standard input. */
export async function runStatePush(
  context: CommandContext<StateOption | LockOption | BooleanOptionSpec<"force">>,
): Promise<ExitCode> {
  const { terminal, options, args, engine } = context;
  const [path = ""] = args;
  let text: string;
  try {
    text = path === "-" ? readFileSync(0, "utf8") : readRegularSync(path, { pipes: true }).toString("utf8");
  } catch (error) {
    terminal.report([
      errorDiagnostic(
        "state-read-failed",
        "Failed to read state",
        `Could not read ${path}: ${systemErrorSentence(error)}`,
      ),
    ]);
    return 1;
  }
  const request = { ...createStateRequest(context), lockTimeout: getLockTimeout(options) };
  const exitCode = reportStateResult(terminal, await engine.pushState(request, text, options.flag("force")));
  if (exitCode === 0) await recordStateEdit(context, "state push", []);
  return exitCode;
}

/** Runs `conn3x state rm`, which removes resource instances from the state without changing anything on the hosts. */
export async function runStateRm(context: CommandContext<StateEditCommandOption>): Promise<ExitCode> {
  const { terminal, args, engine } = context;
  const request = createEditRequest(context);
  const { dryRun } = request;
  const { edits, ...result } = await engine.removeInstances(request, args);
  const exitCode = reportStateResult(terminal, result);
  if (exitCode === 0 && !dryRun)
    await recordStateEdit(context, "state rm", edits ?? args.map((address) => ({ address })));
  if (edits === undefined) return exitCode;
  for (const { address } of edits) terminal.out(`${dryRun ? "Would remove" : "Removed"} ${address}\n`);
  const count = `${edits.length} ${edits.length === 1 ? "instance" : "instances"}`;
  terminal.out(
    dryRun
      ? `Would remove ${count} from the state.\n`
      : `Removed ${count} from the state. No host was changed.\n`,
  );
  return exitCode;
}

/** Moves an instance, a resource or a module to another address. */
export async function runStateMv(context: CommandContext<StateEditCommandOption>): Promise<ExitCode> {
  const { terminal, args, engine } = context;
  const [source = "", destination = ""] = args;
  const request = createEditRequest(context);
  const { edits = [], ...result } = await engine.moveInstances(request, source, destination);
  const exitCode = reportStateResult(terminal, result);
  if (exitCode === 0 && !request.dryRun)
    await recordStateEdit(
      context,
      "state mv",
      edits.length > 0 ? edits : [{ address: source, movedTo: destination }],
    );
  for (const { address, movedTo } of edits)
    terminal.out(`${request.dryRun ? "Would move" : "Moved"} ${address} to ${movedTo}\n`);
  return exitCode;
}

const createEditRequest = (context: CommandContext<StateEditCommandOption>) => ({
  ...createStateRequest(context),
  lockTimeout: getLockTimeout(context.options),
  dryRun: context.options.flag("dry-run"),
});
