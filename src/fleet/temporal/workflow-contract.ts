/**
 * @module The names and messages that the workflow of a run shares with clients and workers. Temporal stores them in
 * clear text. The workflow imports this file, so it must not import anything but types.
 */
import type {
  Approval,
  RunActivities,
  RunEvent,
  RunInput,
  RunProgress,
  RunReference,
  RunStatus,
} from "../run/protocol.ts";

export const workflowType = "conn3xRun";

/**
 * The task queue of all workflows, which every worker serves. Increase the number if a change to the workflow cannot
 * replay the recorded histories in the tests. Workers then never receive a history of an incompatible release.
 */
export const workflowQueue = "conn3x-runs-v1";

export const getZoneQueue = (zone: string): string => `conn3x-zone-${zone}`;

export const workflowIdPrefix = "conn3x-";

/**
 * The names of the update that approves a plan, and of the signals. The signal `pause` has a boolean argument.
 * `cancel` has the argument true if it comes from `conn3x runs cancel`, whose repetition abandons the `finally` steps.
 */
export const messageNames = {
  approve: "approve",
  pause: "pause",
  cancel: "cancel",
  recorded: "recorded",
} as const;

/** The time in milliseconds after which a run ends if it is not approved, or if no worker accepts an activity. */
export const maxWaitMs = 24 * 3_600_000;

/**
 * The default of {@link WorkflowInput.maxHistoryEvents}. Temporal permits 51,200 events, but a worker that takes over a
 * run must replay all of them.
 */
export const maxHistoryEvents = 2000;

export interface WorkflowInput extends RunInput {
  /** The signature with which a schedule approves its run. */
  readonly standingApproval?: string;
  /** The time to wait for an approval, in milliseconds. */
  readonly approvalTimeout: number;
  /** The number of history events after which the workflow continues as new, at the next stage. */
  readonly maxHistoryEvents: number;
  /** The progress of the previous workflow execution, after a continue-as-new. */
  readonly progress?: RunProgress;
}

/** The activities on the task queue of a zone. */
export interface ZoneActivities extends RunActivities {
  /** Rejects if the worker does not accept the approval. */
  verifyApproval(task: { readonly run: RunReference; readonly approval: Approval }): Promise<void>;
  /** Completes the history record of an apply, and renews the schedules, in place of its client. */
  finishRun(
    task: { readonly run: RunReference; readonly approval: Approval } & Pick<RunStatus, "result">,
  ): Promise<void>;
}

/** The activities on {@link workflowQueue}. */
export interface SharedActivities {
  /** Calls the webhook, if the worker has one. */
  reportRun(task: { readonly run: RunReference; readonly event: RunEvent }): Promise<void>;
  /** Ends the reservation of a shard whose zone has not done so. */
  releaseReservation(task: { readonly run: RunReference; readonly shard: string }): Promise<void>;
}

/** Returns the ID of an activity. It names the zone, so that clients can report a zone without a worker. */
export const formatActivityId = (zone: string, sequence: number): string => `${zone}/${sequence}`;

export const getActivityZone = (activityId: string): string | undefined =>
  /^(.+)\/\d+$/.exec(activityId)?.[1];
