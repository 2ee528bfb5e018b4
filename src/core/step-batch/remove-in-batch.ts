/** @module Removes the objects of several instances of one kind with one read and one change of their host. */

import {
  beginRemoval,
  buildRemovalOperations,
  type Removal,
  type RemovalResult,
  readRemoval,
  removeAlone,
  rollBackBeforeRemoval,
  withRemovalLocks,
} from "../apply/remove-object.ts";
import { isEditConflict } from "../apply/repeat-on-conflict.ts";
import { settle } from "../concurrency.ts";
import { listCovers } from "../covers/list-covers.ts";
import { decodePlanned } from "../stored/planned-private-data.ts";
import { type BatchOutcomes, createBatchQueue } from "./batch-queue.ts";
import {
  type BatchMember,
  copiesInTrial,
  findQueueKey,
  fitIntoBatch,
  toBatchStep,
} from "./batchable-steps.ts";
import { mergeAdjacentPuts } from "./merge-writes.ts";
import { predictInBatch } from "./predict-in-batch.ts";
import { mergeOperations, performMerged } from "./transaction.ts";

type Member = BatchMember & Pick<ReturnType<typeof beginRemoval>, "finish">;

/** Returns the depth of the directories that an object covers, or 0. It is busy while another covers a directory inside it. */
const getCoverDepth = ({ kind, request }: Removal): number =>
  Math.max(0, ...listCovers(kind.type, request.prior).map((key) => key.length));

const enqueue = createBatchQueue(
  (removals: readonly Removal[]) => withRemovalLocks(removals, () => removeAsBatch(removals)),
  (a, b) => getCoverDepth(b) - getCoverDepth(a),
);

/** Removes an object, together with those of the concurrent removals that would wait for the same lock. */
export async function removeInBatch(removal: Removal): Promise<RemovalResult> {
  const { kind, prior, request } = removal;
  const { merge, mergesRemovals } = kind.execution?.batch ?? {};
  // Whether a successor must be added depends on the earlier removals.
  const hasSuccessors =
    kind.removal?.findSuccessors !== undefined &&
    Boolean(decodePlanned(request.plannedPrivate).shown?.length);
  const mergesOnlyWrites = merge !== undefined && !mergesRemovals;
  const isAlone = hasSuccessors || kind.program !== undefined || mergesOnlyWrites;
  const key = isAlone ? undefined : await findQueueKey(removal, prior, request.prior, true);
  return enqueue(key, removal, () => removeAlone(removal));
}

async function removeAsBatch(removals: readonly Removal[]): Promise<BatchOutcomes<RemovalResult>> {
  // A removal that is applied alone reports the error.
  const members = await decideMembers(removals).catch(() => []);
  const changing = members.flatMap((member) => (member?.operations.length ? member : []));
  const merged = mergeOperations(changing);
  const operations = mergeAdjacentPuts(merged ?? changing.flatMap((member) => member.operations));
  const performing = changing.length === 0 ? undefined : performMerged(changing, operations);
  const performed = await settle(Promise.resolve(performing));
  const result = performed.status === "fulfilled" ? performed.value : undefined;
  const { failure, failed, responses = [] } = result ?? {};
  return Promise.all(
    members.map((member) => {
      if (member === undefined) return settle(Promise.resolve([]));
      if (performed.status === "rejected") return settle(member.finish(Promise.reject(performed.reason)));
      const own = responses.filter((_, i) => member.operations.includes(operations[i]!));
      if (failure === undefined) return settle(member.finish(Promise.resolve(own)));
      // A script may have deleted its object before it failed, so a repetition would hide the error.
      const isCause = !merged && failed?.do === "script" && member.operations.includes(failed);
      return isCause && !isEditConflict(failure) ? settle(member.finish(Promise.reject(failure))) : undefined;
    }),
  );
}

/** Returns the leading removals that can share a batch. An undefined member leaves its object on the host. */
async function decideMembers(removals: readonly Removal[]): Promise<readonly (Member | undefined)[]> {
  await rollBackBeforeRemoval(removals);
  const reads = await Promise.all(removals.map(readRemoval));
  const members: (Member | undefined)[] = [];
  const changing: Member[] = [];
  for (const [i, work] of removals.entries()) {
    if (work.context.stopping.aborted) break;
    const read = reads[i];
    const { kind, prior } = work;
    if (read === undefined) {
      members.push(undefined);
      continue;
    }
    const step = { ...toBatchStep(work, prior, read.found), isRemoval: true };
    const found = predictInBatch(kind, step, changing);
    if (found === undefined) break;
    const operations = await buildRemovalOperations(work, { ...read, found });
    const fitted = await fitIntoBatch(work, prior, operations, changing);
    if (fitted === undefined || copiesInTrial(work, operations)) break;
    const isSeparate = !fitted.guarded && !kind.execution!.batch!.merge;
    const member = { ...step, ...fitted, ...beginRemoval(work, fitted.operations, isSeparate), found, work };
    members.push(member);
    if (member.operations.length > 0) changing.push(member);
  }
  return members;
}
