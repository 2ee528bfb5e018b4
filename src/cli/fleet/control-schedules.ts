/** @module Implements the `conn3x schedules` subcommands. */

import { errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import {
  BackendError,
  CheckStore,
  hasSameSelection,
  listScheduleNames,
  readFleetStatus,
  type ScheduleTiming,
  signSchedule,
  TemporalSchedule,
  workflowQueue,
} from "../../fleet/index.ts";
import { parseDuration } from "../../values/duration.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { BooleanOptionSpec } from "../command-line/option.ts";
import { selectProcedure } from "../configuration/procedures.ts";
import { getSelectionNames } from "../engine-requests.ts";
import { readHistoryPolicy } from "../history/describe-run.ts";
import { formatLocalTime, renderTable } from "../history/record-text.ts";
import { scheduleJson } from "../status/status-json.ts";
import { formatSelection, formatTiming } from "../status/status-text.ts";
import { checkCron } from "./check-cron.ts";
import { withDirectoryStorage, withTemporal } from "./fleet-directory.ts";
import type { ScheduleSetOption } from "./schedule-options.ts";

export async function runSchedulesSet(context: CommandContext<ScheduleSetOption>): Promise<ExitCode> {
  const { options, terminal, args } = context;
  const [name, every, cron] = [args[0]!, options.value("every"), options.value("cron")];
  const surveysHosts = options.flag("unmanaged");
  const detail =
    surveysHosts && options.value("procedure") !== undefined
      ? "Only a drift check can report unmanaged objects. Remove -unmanaged or -procedure."
      : checkTiming(every, cron);
  if (detail !== undefined) {
    terminal.report([errorDiagnostic("invalid-schedule", "Invalid schedule", detail)]);
    return 1;
  }
  const timing: ScheduleTiming = cron === undefined ? { every: parseDuration(every!)! } : { cron };
  const selection = getSelectionNames(options);
  return withDirectoryStorage(context, async (storage, directory) => {
    const procedure = options.value("procedure");
    const selected =
      procedure === undefined
        ? directory
        : { ...(await selectProcedure(directory, procedure)), root: directory };
    if (hasErrors(selected.diagnostics)) {
      terminal.report(selected.diagnostics);
      return 1;
    }
    const project = { ...selected, variableOptions: [], statePath: undefined };
    const { schedule, archive } = await signSchedule(
      { storage, project, signingKey: options.value("signing-key"), history: readHistoryPolicy(options) },
      { name, timing, selection, surveysHosts, queue: workflowQueue, created: new Date().toISOString() },
    );
    return withTemporal(
      context,
      async (temporal) => {
        const handle = new TemporalSchedule(temporal, storage.workspace, name);
        // Temporal comes first, because it validates the timing. It starts no check without the stored schedule.
        await handle.set(schedule, parseDuration(options.value("worker-timeout") ?? "2m")!);
        const store = new CheckStore(storage.objects, name);
        const previous = await store.read("schedule");
        if (
          previous &&
          (previous.procedure?.name !== procedure || !hasSameSelection(previous.selection, selection))
        )
          await store.remove("result", "progress", "notified");
        // The webhook may have been removed, and then no check would clear its failure.
        const progress = await store.read("progress");
        if (progress !== undefined) await store.write("progress", { ...progress, webhookFailure: undefined });
        await store.replaceSchedule(schedule, archive);
        if (procedure === undefined) await handle.trigger();
        terminal.out(
          procedure !== undefined
            ? `The schedule "${name}" runs the procedure "${procedure}" ${formatTiming(timing)}. To see its next time, run: conn3x schedules list\n`
            : `The schedule "${name}" checks for drift ${formatTiming(timing)}. Its first check starts now. To see the result, run: conn3x status\n`,
        );
        return 0;
      },
      directory,
    );
  });
}

/** Returns the problem with the values of `-every` and `-cron`, if there is one. */
function checkTiming(every: string | undefined, cron: string | undefined): string | undefined {
  if ((every === undefined) === (cron === undefined))
    return 'Set either -every, as in -every=1h, or -cron, as in -cron="0 6 * * *".';
  return cron === undefined ? undefined : checkCron(cron);
}

export const runSchedulesList = (context: CommandContext<BooleanOptionSpec<"json">>): Promise<ExitCode> =>
  withDirectoryStorage(context, (storage, directory) =>
    withTemporal(
      context,
      async (temporal) => {
        const { terminal, options } = context;
        const entries = [];
        for (const { name, schedule, progress, isOutdated } of await readFleetStatus(storage)) {
          const found = await new TemporalSchedule(temporal, storage.workspace, name).describe();
          const state = getScheduleState(found, isOutdated);
          const next = found?.isPaused ? undefined : found?.next?.toISOString();
          entries.push({ schedule, state, last: progress.lastCheck, next });
        }
        const json = entries.map(({ schedule, state, last, next }) => ({
          name: schedule.name,
          ...scheduleJson(schedule),
          ...{ state, last_check: last ?? null, next_check: next ?? null },
        }));
        const rows = entries.map(({ schedule, state, last, next }) => [
          ...[schedule.name, formatTiming(schedule.timing), state],
          ...[last, next].map((time) => (time === undefined ? "-" : formatLocalTime(time))),
          schedule.procedure?.name ?? "-",
          formatSelection(schedule) || "-",
        ]);
        if (options.flag("json")) terminal.json(`${JSON.stringify(json, undefined, 2)}\n`);
        else if (rows.length === 0) terminal.out(`The workspace "${storage.workspace}" has no schedules.\n`);
        else
          terminal.out(
            renderTable([
              ["NAME", "TIMES", "STATE", "LAST RUN", "NEXT RUN", "PROCEDURE", "SELECTION"],
              ...rows,
            ]),
          );
        return 0;
      },
      directory,
    ),
  );

function getScheduleState(
  found: Awaited<ReturnType<TemporalSchedule["describe"]>>,
  isOutdated: boolean,
): string {
  if (found === undefined) return "missing";
  if (found.isPaused) return "paused";
  if (found.next === undefined) return "never due";
  if (isOutdated) return "outdated";
  return found.isRunning ? "running" : "active";
}

export const runSchedulesTrigger = (context: CommandContext): Promise<ExitCode> =>
  withTemporal(context, async (temporal) => {
    const [name, workspace] = [context.args[0]!, context.engine.workspace()];
    if (!(await new TemporalSchedule(temporal, workspace, name).trigger()))
      throw notFoundError(name, workspace);
    context.terminal.out(
      `Requested a run of the schedule "${name}". To see the result, run: conn3x status\n`,
    );
    return 0;
  });

export const runSchedulesDelete = (context: CommandContext): Promise<ExitCode> =>
  withDirectoryStorage(context, async ({ objects, workspace }, directory) => {
    const { terminal, args } = context;
    const name = args[0]!;
    const wasStored = (await listScheduleNames(objects)).includes(name);
    // The backend comes first, so that the bundle loses its validity even while Temporal is unavailable.
    await new CheckStore(objects, name).removeAll();
    const code = await withTemporal(
      context,
      async (temporal) => {
        const existed = await new TemporalSchedule(temporal, workspace, name).delete();
        if (!existed && !wasStored) throw notFoundError(name, workspace);
        return 0;
      },
      directory,
    );
    if (code === 0) terminal.out(`Deleted the schedule "${name}".\n`);
    else if (wasStored)
      terminal.err(
        `The schedule "${name}" no longer checks any host. Repeat this command to delete it from Temporal.\n`,
      );
    return code;
  });

const notFoundError = (name: string, workspace: string): BackendError =>
  new BackendError(
    "schedule-not-found",
    "Schedule not found",
    `Temporal has no schedule "${name}" for the workspace "${workspace}". Use "conn3x schedules list" to list the schedules, or "conn3x schedules set" to create one.`,
  );
