/** @module Detects the zones in which no worker accepts the activities of a run. */
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getActivityZone } from "./workflow-contract.ts";

/**
 * The time in milliseconds after which a zone is reported. Temporal's list of workers cannot be used instead, because
 * it keeps a lost worker for five minutes and omits a busy one.
 */
const patienceMs = 10_000;

/** The work of a run that Temporal has not completed. */
export interface PendingWork {
  readonly activities: readonly {
    readonly id: string;
    readonly isStarted: boolean;
    readonly attempt: number;
    /** The error code of the previous attempt, if it has failed with one. */
    readonly failureCode?: string | undefined;
  }[];
  /** Whether the workflow itself is waiting for a worker. */
  readonly isWorkflowWaiting: boolean;
  /** A value that changes whenever the workflow makes progress. */
  readonly historyLength: number;
}

/**
 * Creates a function that receives successive observations of a run, and returns the zones whose work has not moved
 * for ten seconds. While the workflow itself has no worker, these are all of `zones`.
 */
export function createUnservedZoneDetector(
  zones: readonly string[],
): (work: PendingWork, now: number) => readonly string[] {
  let waiting = new Map<string, { readonly state: string; readonly since: number }>();
  return (work, now) => {
    const states = work.isWorkflowWaiting
      ? zones.map((zone) => [zone, String(work.historyLength)] as const)
      : listWaitingZones(work);
    waiting = new Map(
      states.map(([zone, state]) => {
        const previous = waiting.get(zone);
        return [zone, previous?.state === state ? previous : { state, since: now }];
      }),
    );
    return [...waiting].flatMap(([zone, { since }]) => (now - since >= patienceMs ? [zone] : [])).sort();
  };
}

/** Returns the zones that have activities but run none, each with a string that identifies those activities. */
function listWaitingZones({ activities }: PendingWork): readonly (readonly [string, string])[] {
  const zones = new Set(activities.flatMap(({ id }) => getActivityZone(id) ?? []));
  return [...zones].flatMap((zone) => {
    const own = activities.filter(({ id }) => getActivityZone(id) === zone);
    const state = own
      .map(({ id, attempt }) => `${id}#${attempt}`)
      .sort()
      .join();
    return own.some(({ isStarted }) => isStarted) ? [] : [[zone, state] as const];
  });
}

export const createUnservedZoneWarning = (zone: string): Diagnostic =>
  warningDiagnostic(
    "zone-without-worker",
    "No worker available",
    `No worker of the zone "${zone}" has accepted the run. Either none is running, or all are busy with other runs. The run continues as soon as one is available. To start one, run "conn3x worker -zone ${zone} -allowed-signers FILE" on a machine that can reach the zone's hosts.`,
  );
