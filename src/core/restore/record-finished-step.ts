/** @module Records the results of the steps that end together, as those of a step batch do, with one request (rule C24). */
import { setImmediate as nextTurn } from "node:timers/promises";
import { type FinishedStep, finishSteps, selectLines } from "../../host/shell/restore/restore-store.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { sendStoreRequest } from "./restoring-handlers.ts";

interface UnsentRequest {
  readonly steps: FinishedStep[];
  readonly output: Promise<string>;
}

/** The requests that further steps can still join, by session and by the names of the handlers' directories. */
const unsent = new WeakMap<ReadOnlySession, Map<string, UnsentRequest>>();

/**
 * Records the new versions of a step's files in the directories of some handlers, and updates its markers.
 *
 * @returns whether the host has confirmed the state `reverted`
 * @throws InstanceFailure or HostError if the host cannot be updated
 */
export async function recordFinishedStep(
  session: ReadOnlySession,
  stores: readonly string[],
  finished: FinishedStep,
): Promise<boolean> {
  if (stores.length === 0) return false;
  const requests = unsent.getOrInsertComputed(session, () => new Map());
  const request = requests.getOrInsertComputed(stores.join(), (key) => {
    const steps: FinishedStep[] = [];
    const output = nextTurn().then(() => {
      requests.delete(key);
      return sendStoreRequest(
        session,
        "record the new version for its handler",
        finishSteps({ stores }, steps),
      );
    });
    return { steps, output };
  });
  request.steps.push(finished);
  return selectLines(await request.output, "reverted").includes(finished.step);
}
