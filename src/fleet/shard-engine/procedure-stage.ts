/** @module Continues a procedure in one stage of one shard. */
import { type ApplyContext, type ApplyOptions, reportAll } from "../../engine/apply/apply-context.ts";
import type { HostInMaintenance } from "../../engine/apply-outcome.ts";
import type { ProcedureMaintenanceStore } from "../../engine/maintenance/procedure-maintenance.ts";
import { MaintenanceTracker } from "../../engine/procedure/maintenance-tracker.ts";
import {
  type CleanupOptions,
  type ProcedureLogEntry,
  ProcedureRun,
} from "../../engine/procedure/procedure-run.ts";
import type { StagePosition } from "./resume-apply.ts";
import type { StageJournal } from "./stage-journal.ts";
import type { StageSchedule } from "./stage-schedule.ts";

export interface ProcedureStageOptions {
  readonly cleanup: CleanupOptions | undefined;
  /** The hosts that are in maintenance when the stage starts. */
  readonly drained: readonly HostInMaintenance[];
  readonly store: ProcedureMaintenanceStore;
}

/** The run of a procedure, restored from the logs of earlier stages, earlier attempts and other shards. */
export class ProcedureStage {
  readonly run: ProcedureRun;
  readonly #maintenance: MaintenanceTracker;

  constructor(
    { cleanup, drained, store }: ProcedureStageOptions,
    instances: ApplyOptions["decided"]["others"],
    { stage, schedule, checkpoint, foreignEffects }: StagePosition,
    journal: StageJournal,
  ) {
    this.#maintenance = new MaintenanceTracker(drained, store);
    const members = schedule.members.map((subject) => ({ subject }));
    this.run = new ProcedureRun(instances, cleanup, this.#maintenance, members);
    const foreign = foreignEffects.flatMap((effects) => (effects.stage < stage ? effects.procedure : []));
    for (const entry of [...foreign, ...checkpoint.procedure, ...journal.list("procedure")])
      this.run.replay(entry);
  }

  /** Runs the steps that wait for the last host, and reports the problems with the record of the hosts in maintenance. */
  async finish(context: ApplyContext): Promise<void> {
    await context.afterLastTask!(context);
    const isRoot = context.shard!.ownsHost(undefined);
    const departures = isRoot ? await this.#maintenance.endDeparted(context.loaded) : [];
    reportAll({ ...context, events: () => {} }, departures.concat(this.#maintenance.problem ?? []));
  }
}

/** Returns the entries of a log that other shards need. One started host shows that the procedure has begun. */
export function selectSharedEntries(
  log: readonly ProcedureLogEntry[],
  { exported }: StageSchedule,
): readonly ProcedureLogEntry[] {
  const firstHost = log.find(({ kind }) => kind === "host_started");
  return log.filter(
    (entry) =>
      entry === firstHost ||
      entry.kind === "error_handling_failure" ||
      (entry.kind === "change" && exported.has(entry.resource)),
  );
}
