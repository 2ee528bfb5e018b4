/** @module Describes a command for its record in the history. */
import type { HistoryLocation, RunDescription } from "../../engine/history/index.ts";
import { readHistorySettings } from "../../plugins/settings-file.ts";
import { type HostSourceOption, hasCommandLineHosts } from "../ad-hoc/host-source-options.ts";
import type { CommandContext } from "../command.ts";
import type { reason } from "../command-line/shared-options.ts";

/** Returns the inputs that determine where a command's history is stored. */
export const locateHistory = (
  { engine }: Pick<CommandContext, "engine">,
  project: HistoryLocation["project"],
): HistoryLocation => ({ project, engine, settings: readHistorySettings(".") });

/** Returns the settings with which workers record runs, or undefined if the history is disabled or not in the backend. */
export function readHistoryPolicy(
  options: CommandContext["options"],
): { readonly retentionDays: number | undefined; readonly reason: string | undefined } | undefined {
  const { enabled = true, directory, retention_days: retentionDays } = readHistorySettings(".");
  return enabled && !process.env.CONN3X_HISTORY_DIR && directory === undefined
    ? { retentionDays, reason: readReason(options) }
    : undefined;
}

/** Returns the description of the current command that `startRecording` requires. */
export const describeRun = <Run extends Pick<RunDescription, "id" | "approval">>(
  context: Pick<CommandContext, "engine" | "commandLine" | "options">,
  project: HistoryLocation["project"],
  run: Run,
): Run & HistoryLocation & Pick<RunDescription, "command" | "reason"> => ({
  ...locateHistory(context, project),
  ...(isWithoutHistory(context.options) && { settings: { enabled: false } }),
  ...run,
  command: context.commandLine.map(formatArgument),
  reason: readReason(context.options),
});

/** Hosts from the command line belong to no project, so nothing must be left in the working directory. */
function isWithoutHistory(options: CommandContext["options"]): boolean {
  const declared = options.declaring<HostSourceOption>("inventory");
  return declared !== undefined && hasCommandLineHosts(declared);
}

const readReason = (options: CommandContext["options"]): string | undefined =>
  options.declaring<typeof reason>("reason")?.value("reason");

/** Converts a normalized argument back to OpenTofu's syntax, and hides the value of a variable. */
const formatArgument = (argument: string): string =>
  argument.replace(/^--var=([\w-]+=)?.*$/s, "--var=$1(hidden)").replace(/^--([\w-]+)(?:=true$)?/, "-$1");
