/** @module Reads the status of runs from Temporal. This needs no worker. */

import { BackendError } from "../../engine/state/state-backend.ts";
import type { RunMemo, WorkflowStatus } from "./message-shapes.ts";
import { isRunMemo } from "./message-shapes.ts";
import type { TemporalClient } from "./temporal-client.ts";
import type { PendingWork } from "./unserved-zones.ts";
import { workflowIdPrefix, workflowType } from "./workflow-contract.ts";

export interface RunDescription extends RunMemo {
  readonly status: WorkflowStatus;
  /** Whether the workflow was ended from outside, so that its shards may still be reserved. */
  readonly isTerminated: boolean;
}

/** `PENDING_ACTIVITY_STATE_SCHEDULED` and `PENDING_WORKFLOW_TASK_STATE_SCHEDULED` in Temporal's API. */
const scheduledState = 1;

/**
 * Returns the status of a run and its pending work.
 * @throws BackendError with the code `run-not-found` if Temporal has no such run
 */
export async function describeWorkflow(
  temporal: TemporalClient,
  id: string,
): Promise<RunDescription & { readonly work: PendingWork }> {
  const found = await temporal
    .request((client) => client.workflow.getHandle(workflowIdPrefix + id).describe())
    .catch((error: Error) => {
      if (!(error.cause instanceof temporal.library.WorkflowNotFoundError)) throw error;
    });
  const description = found && toDescription(found);
  if (!found || description === undefined)
    throw new BackendError(
      "run-not-found",
      "Run not found",
      `The Temporal namespace "${temporal.namespace}" has no run with the ID ${id}. Use "conn3x runs list" to list the runs. Temporal deletes a finished run after the namespace's retention period.`,
    );
  const { pendingActivities, pendingWorkflowTask } = found.raw;
  const activities = (pendingActivities ?? []).map(({ activityId, state, attempt, lastFailure }) => ({
    id: activityId ?? "",
    isStarted: state !== scheduledState,
    attempt: attempt ?? 1,
    failureCode: lastFailure?.applicationFailureInfo?.type ?? undefined,
  }));
  const isWorkflowWaiting = pendingWorkflowTask?.state === scheduledState;
  return { ...description, work: { activities, isWorkflowWaiting, historyLength: found.historyLength } };
}

/** Returns the unfinished runs of a workspace and its `maxFinished` latest finished runs, the newest first. */
export async function listWorkflows(
  temporal: TemporalClient,
  workspace: string,
  maxFinished: number,
): Promise<readonly RunDescription[]> {
  const list = (condition: string, limit: number) =>
    temporal.request(async (client) => {
      const runs: RunDescription[] = [];
      for await (const workflow of client.workflow.list({
        query: `WorkflowType = "${workflowType}" AND ${condition}`,
      })) {
        const run = toDescription(workflow);
        if (run?.run.workspace === workspace && runs.push(run) >= limit) break;
      }
      return runs;
    }, 60_000);
  const open = await list('ExecutionStatus = "Running"', Infinity);
  const closed = await list(
    'ExecutionStatus != "Running" AND ExecutionStatus != "ContinuedAsNew"',
    maxFinished,
  );
  // The index that Temporal searches is updated later than the workflows, and not for every change of the memo.
  const current = await Promise.all(
    open.map(({ run }) => describeWorkflow(temporal, run.id).catch(ignoreMissingRun)),
  );
  const runs = new Map(
    [...closed, ...current.flat()].map((description) => [description.run.id, description]),
  );
  return [...runs.values()].sort((a, b) => b.startTime.localeCompare(a.startTime));
}

/** Skips a run that has been deleted, or whose memo has become invalid, since it was indexed. */
function ignoreMissingRun(error: unknown): readonly RunDescription[] {
  if (error instanceof BackendError && error.diagnostic.code === "run-not-found") return [];
  throw error;
}

function toDescription(workflow: {
  readonly workflowId: string;
  readonly memo?: unknown;
  readonly status: { readonly name: string };
}): RunDescription | undefined {
  const { memo } = workflow;
  // Anyone with access to Temporal can write the memo, and an approval must not be signed for another run.
  if (!isRunMemo(memo) || workflow.workflowId !== workflowIdPrefix + memo.run.id) return undefined;
  const { status = { phase: "planning", completedStages: 0 } } = memo;
  const isTerminated =
    status.phase !== "finished" && !["RUNNING", "CONTINUED_AS_NEW"].includes(workflow.status.name);
  return {
    ...memo,
    isTerminated,
    status: isTerminated ? { ...status, phase: "finished", result: "failed" } : status,
  };
}
