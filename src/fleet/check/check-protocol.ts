/**
 * @module The messages between the workflow of a scheduled check and its activities. Temporal stores them in clear text.
 * The workflow imports this file, so it must not import anything but types.
 */
import type { CombinedPlanResult, RunReference, ShardPlanResult, ShardTask } from "../run/protocol.ts";
import type { ShardReference } from "../shard.ts";

export const checkWorkflowType = "conn3xCheck";

/** The time in milliseconds by which a procedure may start late. It may reboot hosts, so a missed time is not made up for. */
export const maxProcedureDelay = 900_000;

/** The argument that a Temporal schedule passes to each check. The rest of the schedule is in the backend. */
export interface CheckInput {
  readonly workspace: string;
  readonly schedule: string;
  /** The time in milliseconds for which a zone may accept no shard before its hosts count as failed. */
  readonly workerTimeout: number;
}

export interface StartedCheck {
  readonly run: RunReference;
  readonly shards: readonly ShardReference[];
  /** Set if the schedule has started a procedure, which continues as an ordinary run with this signature. */
  readonly standingApproval?: string;
}

/** The activities of a check that every worker serves. They do not load the bundle, and contact no host. */
export interface SharedCheckActivities {
  /**
   * Returns null if the schedule no longer exists, or if this time is skipped.
   * @param task `run.id` identifies the workflow execution, and `due` is its start in milliseconds since the epoch
   */
  startCheck(task: { readonly run: RunReference; readonly due?: number }): Promise<StartedCheck | null>;
  /** Stores the result and calls the webhook. */
  finishCheck(task: { readonly run: RunReference; readonly failures: ShardFailures }): Promise<void>;
}

/** The error code of each shard whose activity has failed or has found no worker. A failed procedure has one entry. */
export type ShardFailures = readonly (readonly [shard: string, code: string])[];

/** The activities of a check on the task queue of a zone. */
export interface ZoneCheckActivities {
  /** Checks a shard and stores its summary. `hasUnmatched` is set if a selection option matches nothing in the shard. */
  checkShard(
    task: ShardTask & { readonly round: number },
  ): Promise<ShardPlanResult & { readonly hasUnmatched: boolean }>;
  /** Passes values between the shards, and reports the options that match nothing in any of them. */
  combineChecks(task: {
    readonly run: RunReference;
    readonly round: number;
  }): Promise<Pick<CombinedPlanResult, "status">>;
}
