/** @module Implements `conn3x runs list`, `pause`, `resume` and `cancel`, which need only Temporal. */
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import {
  describeWorkflow,
  listWorkflows,
  messageNames,
  type RunDescription,
  workflowIdPrefix,
} from "../../fleet/index.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { BooleanOptionSpec, SingleValueOptionSpec } from "../command-line/option.ts";
import { formatLocalTime, renderTable } from "../history/record-text.ts";
import { withTemporal } from "./fleet-directory.ts";

export const runRunsList = (
  context: CommandContext<BooleanOptionSpec<"json"> | SingleValueOptionSpec<"last">>,
): Promise<ExitCode> =>
  withTemporal(context, async (temporal) => {
    const { terminal, options, engine } = context;
    const runs = (await listWorkflows(temporal, engine.workspace(), Number(options.value("last") ?? 20))).map(
      summarizeRun,
    );
    const rows = runs.map(({ id, started, operation, status, stages, completed_stages, zones }) => [
      id,
      formatLocalTime(started),
      operation,
      status.replace("_", " "),
      stages === null ? "-" : `${completed_stages}/${stages}`,
      zones.join(", "),
    ]);
    if (options.flag("json")) terminal.json(`${JSON.stringify(runs, undefined, 2)}\n`);
    else if (runs.length === 0)
      terminal.out(`The workspace "${engine.workspace()}" has no runs on workers.\n`);
    else terminal.out(renderTable([["ID", "STARTED", "OPERATION", "STATUS", "STAGES", "ZONES"], ...rows]));
    return 0;
  });

const summarizeRun = ({ run, startTime, operation, command, zones, status }: RunDescription) => ({
  id: run.id,
  started: startTime,
  operation: command ?? operation,
  status: command === "drift" && status.result === "planned" ? "checked" : getStatusName(status),
  stages: operation === "plan" ? null : (status.stages ?? null),
  completed_stages: status.completedStages,
  zones,
});

function getStatusName({
  phase,
  result,
  isExpired,
  isCancelled,
  isPaused,
}: RunDescription["status"]): string {
  if (phase === "finished") return isExpired ? "expired" : (result ?? phase);
  if (isCancelled) return "cancelling";
  return isPaused ? "paused" : phase;
}

export const runRunsPause = (context: CommandContext): Promise<ExitCode> =>
  signalRun(context, [messageNames.pause, true], "pauses after its current stage");

export const runRunsResume = (context: CommandContext): Promise<ExitCode> =>
  signalRun(context, [messageNames.pause, false], "continues");

export const runRunsCancel = (context: CommandContext): Promise<ExitCode> =>
  signalRun(context, [messageNames.cancel, true], "ends after its running operations have finished");

const signalRun = (
  context: CommandContext,
  [name, ...args]: readonly [string, ...unknown[]],
  effect: string,
): Promise<ExitCode> =>
  withTemporal(context, async (temporal) => {
    const {
      terminal,
      args: [id = ""],
    } = context;
    const { status } = await describeWorkflow(temporal, id);
    if (status.phase === "finished") {
      const detail = `The run ${id} has ended with the status "${getStatusName(status)}". Use "conn3x runs attach ${id}" to show its result.`;
      terminal.report([errorDiagnostic("run-already-ended", "Run has already ended", detail)]);
      return 1;
    }
    await temporal.request((client) =>
      client.workflow.getHandle(workflowIdPrefix + id).signal(name, ...args),
    );
    const stillWaits = name === messageNames.pause && status.phase === "awaiting_approval";
    terminal.out(
      stillWaits
        ? `The run ${id} is ${args[0] ? "paused" : "not paused"}, and still waits for approval. Use "conn3x runs approve ${id}".\n`
        : `The run ${id} ${effect}.\n`,
    );
    return 0;
  });
