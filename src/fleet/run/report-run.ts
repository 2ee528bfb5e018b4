/** @module The activity that reports a failed run or a waiting approval to the webhook. */
import { getApplyOperation } from "../../engine/history/index.ts";
import { BackendError } from "../../engine/state/state-backend.ts";
import type { ObjectStore } from "../storage/fleet-storage.ts";
import { readBundledRequest } from "../trust/bundle.ts";
import { postRunEvent } from "../webhook.ts";
import type { RunEvent, RunReference } from "./protocol.ts";

const descriptions = {
  failed: "has failed. To see the cause, run: conn3x runs attach",
  expired: "has ended, because it was not approved in time. To see its plan, run: conn3x runs attach",
  awaiting_approval: "is waiting for approval. To review it, run: conn3x runs approve",
} as const;

/**
 * Sends one message. It names only a run whose bundle is in the backend, and contains no text from hosts.
 * @throws BackendError if the message was not delivered, so that Temporal repeats the activity, or TrustError
 */
export async function reportRun(
  url: URL,
  objects: ObjectStore,
  run: RunReference,
  event: RunEvent,
): Promise<void> {
  const { workspace, user, mode, procedure, schedule = null } = await readBundledRequest(objects, run);
  const operation = getApplyOperation({ mode, ...(procedure !== undefined && { procedure }) });
  const failure = await postRunEvent(
    url,
    event === "awaiting_approval" ? "approval_waiting" : "run_failed",
    { workspace, id: run.id, operation, user, schedule },
    `${descriptions[event]} ${run.id}`,
  );
  if (failure !== undefined)
    throw new BackendError(
      "webhook-failed",
      "Failed to call the webhook",
      `The webhook did not accept a message about run ${run.id}, because ${failure}. Check the URL on the workers.`,
    );
}
