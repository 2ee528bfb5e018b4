/** @module Reads the latest results of the drift checks from the backend, and determines whether they can be relied on. */
import { isDeepStrictEqual } from "node:util";
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { type ApplyMarker, isApplyRunning, readApplyMarker } from "../run/apply-marker.ts";
import type { Shard } from "../shard.ts";
import { indexByHost, readShards } from "../shards/shard-map.ts";
import type { FleetStorage } from "../storage/fleet-storage.ts";
import { workflowQueue } from "../temporal/workflow-contract.ts";
import {
  type CheckProgress,
  type CheckResult,
  CheckStore,
  readSchedules,
  type Schedule,
} from "./check-store.ts";

/** The status of one schedule. */
export interface CheckStatus {
  readonly name: string;
  readonly schedule: Schedule;
  /** It is undefined until the first check has ended. */
  readonly result: CheckResult | undefined;
  readonly progress: CheckProgress;
  /** Whether the schedule must be set again, because its bundle no longer matches the fleet. */
  readonly isOutdated: boolean;
  /** Whether an apply has made changes since the check started. */
  readonly isOlderThanApply: boolean;
  /** The errors of the check, and the reasons why its result may be misleading. */
  readonly diagnostics: readonly Diagnostic[];
}

/** The time in milliseconds that a check may take in addition to two intervals before it is overdue. */
const gracePeriod = 600_000;

/**
 * Returns the status of each schedule.
 * @throws BackendError
 */
export async function readFleetStatus(storage: FleetStorage): Promise<readonly CheckStatus[]> {
  const { objects } = storage;
  const schedules = await readSchedules(objects);
  const apply = await readApplyMarker(objects);
  const shards = indexByHost(schedules.length === 0 ? [] : await readShards(storage));
  const read = async (schedule: Schedule): Promise<CheckStatus> => {
    const { name } = schedule;
    const store = new CheckStore(objects, name);
    const [result, progress = {}] = await Promise.all([store.read("result"), store.read("progress")]);
    const outdated = checkOutdated(schedule, apply, shards);
    const isOlderThanApply =
      result !== undefined && (isApplyRunning(apply) || !isDeepStrictEqual(result.apply, apply));
    const diagnostics = [
      ...(result?.errors ?? []).map((error) => ({ ...error, severity: "error" }) as const),
      ...(outdated ? [outdated] : []),
      ...(isOlderThanApply ? [olderThanApplyWarning(apply, schedule)] : []),
      ...checkProgress(schedule, progress),
    ];
    return {
      name,
      schedule,
      result,
      progress,
      isOutdated: outdated !== undefined,
      isOlderThanApply,
      diagnostics,
    };
  };
  return Promise.all(schedules.map(read));
}

function checkOutdated(
  { name, afterApply, hosts, queue, procedure }: Schedule,
  apply: ApplyMarker | undefined,
  shards: ReadonlyMap<string, Shard>,
): Diagnostic | undefined {
  const warn = (cause: string) =>
    warningDiagnostic(
      "schedule-outdated",
      "Schedule is outdated",
      `${cause} To renew the schedule, run "conn3x schedules set ${name}" with its options in the applied configuration.`,
    );
  if (queue !== workflowQueue)
    return warn("This version of Conn3x cannot run the checks that Temporal starts.");
  const consequence =
    procedure === undefined
      ? "the checks can miss new hosts and steps, and report removed ones as drift"
      : "the procedure still runs with the hosts and settings from before it";
  if (apply !== undefined && apply.run !== afterApply && !isApplyRunning(apply))
    return warn(
      `The apply ${apply.run} ${apply.isFinished ? "did not renew the schedule" : "has not finished"}, so ${consequence}.`,
    );
  const moved = hosts.find(([host, zone]) => (shards.get(host)?.zone ?? zone) !== zone);
  return moved && warn(`The host ${moved[0]} has moved to another zone.`);
}

function olderThanApplyWarning(apply: ApplyMarker | undefined, schedule: Schedule): Diagnostic {
  const event = apply?.isFinished
    ? "has made changes since this check started"
    : "is running or was interrupted";
  const command = `conn3x schedules trigger ${schedule.name}`;
  return warningDiagnostic(
    "status-older-than-apply",
    "Result is older than the last apply",
    `The apply ${apply?.run} ${event}, so it may have reverted the drift. To check again, run "${command}".`,
  );
}

function checkProgress(
  { timing, created }: Schedule,
  { lastCheck, isSkipped, webhookFailure }: CheckProgress,
): readonly Diagnostic[] {
  const silence = Date.now() - Math.max(Date.parse(lastCheck ?? created), Date.parse(created));
  const warnings = [
    "every" in timing &&
      silence > 2 * timing.every + gracePeriod &&
      warningDiagnostic(
        "check-overdue",
        "Check is overdue",
        'No scheduled check has ended for more than two intervals. Check that Temporal and the workers are running, and that "conn3x schedules list" shows the next check.',
      ),
    isSkipped &&
      warningDiagnostic(
        "check-skipped",
        "Last check was skipped",
        "The last scheduled check overlapped an apply, or a change to the shards or the schedule. The next check runs as usual.",
      ),
    webhookFailure !== undefined &&
      warningDiagnostic("webhook-failed", "Failed to call the webhook", webhookFailure),
  ];
  return warnings.flatMap((warning) => warning || []);
}
