/**
 * @module Sends the operations of several steps, and the reads that verify them, in one round trip.
 */

import { setImmediate as nextTurn } from "node:timers/promises";
import { HostError, PipelineAbortedError, type ReadOnlySession } from "../../host/ssh/index.ts";
import { getFacts } from "../../resources/framework/fact-query.ts";
import type { CommandResponse } from "../../resources/framework/operation.ts";
import { adjacentGroups } from "../../values/adjacent-groups.ts";
import { type ConvergeResult, readAfterApply, unchangedResult, verifiedResult } from "../apply/converge.ts";
import type { OutcomeReporter } from "../apply/execute-steps.ts";
import { isEditConflict } from "../apply/repeat-on-conflict.ts";
import { changeHost } from "../change/change-host.ts";
import { settle } from "../concurrency.ts";
import type { HostWriter } from "../operations/host-writer.ts";
import { queueOperations } from "../operations/perform-operations.ts";
import { type OpenPipeline, openPipeline } from "../operations/pipeline-operations.ts";
import { waitForEarlierCommands } from "../operations/still-running-commands.ts";
import { saveOldVersions } from "../restore/index.ts";
import type { BatchedStep } from "./batchable-steps.ts";
import { type MergedFileWrite, planWrites } from "./merge-writes.ts";

/** Applies the steps of a batch as a pipeline, and reports the outcome of each step in order as the responses arrive. */
export async function applyAsPipeline(
  members: readonly BatchedStep[],
  report: OutcomeReporter,
): Promise<void> {
  const writes = await planWrites(members);
  const changing = writes.flatMap((write) => write.members.map(({ work }) => work));
  if (changing.length === 0) return reportResults(members, new Map(), report);
  const operations = writes.flatMap((write) => write.operations);
  const hasWaited = await waitForEarlierCommands(changing[0]!.session, operations, changing[0]!.progress);
  return changeHost(changing, async (writer) => {
    if (!hasWaited) await saveOldVersions(writes.flatMap((write) => write.members));
    const pipeline = hasWaited ? undefined : await openPipeline(writer, operations);
    if (pipeline) return reportResults(members, await sendWrites(writer, pipeline, writes), report);
    for (const _ of members) await report(undefined);
  });
}

type PendingResults = ReadonlyMap<BatchedStep, Promise<PromiseSettledResult<ConvergeResult>>>;

async function reportResults(
  members: readonly BatchedStep[],
  results: PendingResults,
  report: OutcomeReporter,
): Promise<void> {
  let isBroken = false;
  for (const member of members) {
    const { work, desired, found } = member;
    const result = await results.get(member);
    if (result !== undefined) {
      isBroken ||= result.status === "rejected";
      const error: unknown = result.status === "rejected" ? result.reason : undefined;
      const isSkipped = error instanceof PipelineAbortedError && work.progress.done === 0;
      // After a conflict, the step is applied alone, which reads its file again (rule P7).
      await report(isSkipped || isEditConflict(error) ? undefined : result);
    } else if (isBroken || found.state !== "present") await report(undefined);
    else
      await report(await settle(Promise.resolve().then(() => unchangedResult(work, desired, found.facts))));
  }
}

async function sendWrites(
  writer: HostWriter,
  { next, reader }: OpenPipeline,
  writes: readonly MergedFileWrite[],
): Promise<PendingResults> {
  const results = new Map<BatchedStep, Promise<PromiseSettledResult<ConvergeResult>>>();
  for (const group of groupForVerification(writes)) {
    const jobs = group.map(({ members: [first], operations }) => ({
      operations,
      progress: first.work.progress,
    }));
    for (const [i, performed] of queueOperations(writer, jobs, next).entries()) {
      const [first, ...others] = group[i]!.members;
      results.set(first, settle(verify(first, reader, performed)));
      for (const other of others)
        results.set(other, settle(verify(other, reader, awaitSharedWrite(other, performed))));
    }
    // Yield to the event loop so that the batched verification reads are queued before the next group of writes.
    await nextTurn();
  }
  return results;
}

async function verify(
  { work, desired }: BatchedStep,
  session: ReadOnlySession,
  performed: Promise<readonly CommandResponse[]>,
): Promise<ConvergeResult> {
  const after = readAfterApply({ ...work, session }, desired);
  await Promise.allSettled([performed, after]);
  return verifiedResult(work, desired, await performed, await after);
}

/**
 * Waits for the merged file write that contains this step's edit. If that write fails, the error is attributed to the
 * first step in the merge, and this step is reported as not started.
 */
async function awaitSharedWrite({ work }: BatchedStep, performed: Promise<readonly CommandResponse[]>) {
  const responses = await performed.catch((error: unknown) => {
    throw error instanceof HostError && error.started
      ? error
      : new PipelineAbortedError(work.session.login.host);
  });
  work.progress.done++;
  return responses;
}

/**
 * Groups writes so that each group can be verified with a single read. A step whose facts were predicted changes the
 * object of an earlier step. It starts a new group, so that the earlier step is verified first.
 */
const groupForVerification = (writes: readonly MergedFileWrite[]) =>
  adjacentGroups(writes, (_, { members: [{ found, work }] }) => getFacts(found) === getFacts(work.found));
