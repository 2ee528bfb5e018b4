/**
 * @module Sends the operations of several steps, and the reads that verify them, in one round trip.
 */

import { setImmediate as nextTurn } from "node:timers/promises";
import {
  HostError,
  PipelineAbortedError,
  type ReadOnlySession,
  type RequestPipeline,
} from "../../host/ssh/index.ts";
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
import { listStores, prepareSave, type SaveSender, savesFiles } from "../restore/index.ts";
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
    const saves: Saves = hasWaited ? new Map() : await prepareSaves(writes);
    const pipeline = hasWaited ? undefined : await openPipeline(writer, operations);
    if (pipeline) return reportResults(members, await sendWrites(writer, pipeline, writes, saves), report);
    for (const _ of members) await report(undefined);
  });
}

/** The requests that save old versions (rule C24), each under the write that it must precede. */
type Saves = ReadonlyMap<MergedFileWrite, SaveSender>;

/** Prepares one request for each run of adjacent writes that save their files for the same handlers. */
async function prepareSaves(writes: readonly MergedFileWrite[]): Promise<Saves> {
  const joinStores = ({ members: [{ work }] }: MergedFileWrite): string =>
    savesFiles(work.kind, work.request.planned) ? listStores(work.request.planned).join() : "";
  const saves = new Map<MergedFileWrite, SaveSender>();
  for (const run of adjacentGroups(writes, ([first], next) => joinStores(first) === joinStores(next))) {
    if (joinStores(run[0]) === "") continue;
    const send = await prepareSave(run.flatMap(({ members }) => members));
    if (send !== undefined) saves.set(run[0], send);
  }
  return saves;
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
  saves: Saves,
): Promise<PendingResults> {
  const results = new Map<BatchedStep, Promise<PromiseSettledResult<ConvergeResult>>>();
  for (const group of groupForVerification(writes)) {
    const parts = adjacentGroups(group, (_, write) => !saves.has(write));
    const queued = parts.flatMap((part) => queueWrites(writer, next, part, saves.get(part[0])));
    for (const [i, performed] of queued.entries()) {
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

/**
 * Queues some writes behind the request that saves their old versions, if there is one. If that request fails, the host
 * skips the writes. Their steps are then applied alone, so the step that cannot save reports the error.
 */
function queueWrites(
  writer: HostWriter,
  pipeline: RequestPipeline,
  writes: readonly MergedFileWrite[],
  sendSave: SaveSender | undefined,
): readonly Promise<readonly CommandResponse[]>[] {
  const saved = sendSave && settle(sendSave(pipeline));
  const jobs = writes.map(({ members: [first], operations }) => ({
    operations,
    progress: first.work.progress,
  }));
  const queued = queueOperations(writer, jobs, pipeline);
  return saved === undefined ? queued : queued.map((performed) => performed.finally(() => saved));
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
