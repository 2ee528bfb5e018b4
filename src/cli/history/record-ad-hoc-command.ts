/** @module Records `conn3x run` in the history. */
import { type RecordedChange, startRecording } from "../../engine/history/index.ts";
import type { HostRunner } from "../ad-hoc/host-runner.ts";
import type { CommandContext } from "../command.ts";
import type { HostOutput } from "../render/host-output.ts";
import { describeRun } from "./describe-run.ts";

/** The name that the history and the system logs use in place of a step. */
export const adHocStep = "run";

/**
 * Starts the record of an ad hoc command.
 * @param listOutputs returns the output of each host so far
 * @returns `update`, which must be called when a host has finished, and `finish`, which reports any warnings
 */
export async function recordAdHocCommand(
  context: CommandContext,
  { project, attribution, signal, report }: HostRunner,
  listOutputs: () => readonly HostOutput[],
) {
  let isFinished = false;
  const listChanges = () => listOutputs().map((output) => toChange(output, isFinished));
  const run = describeRun({ ...context, commandLine: hideArguments(context) }, project, {
    id: attribution.id,
    operation: "run",
    approval: "none" as const,
  });
  const recording = await startRecording(run, listChanges);
  return {
    update: recording.update,
    async finish(hasFailed: boolean): Promise<void> {
      isFinished = true;
      report(await recording.finish(hasFailed ? (signal.aborted ? "interrupted" : "failed") : "succeeded"));
    },
  };
}

/** Returns the command line with only the name of the remote program, because its arguments may contain a password. */
function hideArguments({ commandLine, args }: CommandContext): readonly string[] {
  const separator = commandLine.indexOf("--");
  const options = commandLine
    .slice(0, separator === -1 ? undefined : separator)
    .filter((word) => word.startsWith("--"));
  const [first = "", ...rest] = args.join(" ").trim().split(/\s+/);
  const program = /^[\w./-]+$/.test(first) ? [first] : [];
  return [
    "run",
    ...options,
    "--",
    ...program,
    ...(program.length === 0 || rest.length > 0 ? ["(hidden)"] : []),
  ];
}

function toChange(
  { host, status, mayHaveBegun, skipped, duration }: HostOutput,
  isFinished: boolean,
): RecordedChange {
  const change = { step: adHocStep, host, action: "run", duration };
  if (status === 0) return { ...change, result: "succeeded" };
  if (status !== undefined)
    return { ...change, result: "failed", error: `The command failed with exit status ${status}` };
  if (mayHaveBegun === false)
    return { ...change, result: "failed", error: "The command could not be started" };
  return { ...change, result: skipped || (isFinished && !mayHaveBegun) ? "skipped" : "unknown" };
}
