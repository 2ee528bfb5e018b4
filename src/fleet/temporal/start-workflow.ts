/** @module Starts the workflow of a run. */

import type { RunInput } from "../run/protocol.ts";
import { listZones } from "../shard.ts";
import type { RunMemo } from "./message-shapes.ts";
import type { TemporalClient } from "./temporal-client.ts";
import {
  maxHistoryEvents,
  maxWaitMs,
  type WorkflowInput,
  workflowIdPrefix,
  workflowQueue,
  workflowType,
} from "./workflow-contract.ts";

/**
 * Starts a workflow, which waits for a worker if there is none.
 * @returns the memo of the workflow
 * @throws BackendError
 */
export async function startWorkflow(
  temporal: TemporalClient,
  input: RunInput & Partial<WorkflowInput>,
  command?: RunMemo["command"],
): Promise<RunMemo> {
  const { run, operation, shards } = input;
  const zones = listZones(shards);
  const memo = {
    run,
    operation,
    ...(command && { command }),
    zones,
    startTime: new Date().toISOString(),
  } satisfies RunMemo;
  await temporal.request((client) =>
    client.workflow.start(workflowType, {
      workflowId: workflowIdPrefix + run.id,
      workflowIdReusePolicy: "REJECT_DUPLICATE",
      taskQueue: workflowQueue,
      args: [{ approvalTimeout: maxWaitMs, maxHistoryEvents, ...input } satisfies WorkflowInput],
      memo,
    }),
  );
  return memo;
}
