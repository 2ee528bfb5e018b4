/** @module Merges adjacent edits of the same file in a step batch, so that the file is written only once. */

import type { Operation, PutOperation } from "../../resources/framework/operation.ts";
import { adjacentGroups } from "../../values/adjacent-groups.ts";
import { decideOperations } from "../apply/converge.ts";
import { mergePendingCopies } from "../copies/pending-copies.ts";
import type { BatchedStep } from "./batchable-steps.ts";
import { predictInBatch } from "./predict-in-batch.ts";

export interface MergedFileWrite {
  /** The steps that share this write, in order. */
  readonly members: readonly [BatchedStep, ...BatchedStep[]];
  /** The operations that write the file, combining the edits of all merged steps. */
  readonly operations: readonly Operation[];
}

/**
 * Returns the writes to perform for a batch of steps, merging consecutive edits of the same file. Steps without changes
 * are omitted.
 */
export async function planWrites(members: readonly BatchedStep[]): Promise<readonly MergedFileWrite[]> {
  const changing = members.filter(({ operations }) => operations.length > 0);
  const runs = adjacentGroups(changing, (run, next) =>
    changesOnlyContent(getSinglePut(run[0]), getSinglePut(next)),
  );
  const writes = await Promise.all(
    runs.map(async (run) => (await mergeWrites(run)) ?? run.map(separateWrite)),
  );
  return writes.flat();
}

/** Replaces adjacent writes of one file with a single write of the last content. Nothing can verify the versions in between. */
export const mergeAdjacentPuts = (operations: readonly Operation[]): readonly Operation[] =>
  adjacentGroups(operations, ([first], next) => changesOnlyContent(asPut(first), asPut(next))).map((run) => {
    const [first] = run;
    const last = run.at(-1)!;
    return run.length > 1 && first.do === "put" && last.do === "put"
      ? { ...first, content: last.content }
      : first;
  });

const asPut = (operation: Operation): PutOperation | undefined =>
  operation.do === "put" ? operation : undefined;

const separateWrite = (member: BatchedStep): MergedFileWrite => ({
  members: [member],
  operations: member.operations,
});

const getSinglePut = ({ operations: [first, ...more] }: BatchedStep): PutOperation | undefined =>
  first?.do === "put" && more.length === 0 ? first : undefined;

/**
 * Checks whether two writes can be merged, because they target the same file and differ only in content. A write with a
 * backup cannot be merged, because the intermediate version to back up would never exist.
 */
const changesOnlyContent = (first: PutOperation | undefined, later: PutOperation | undefined): boolean =>
  first !== undefined &&
  later?.path === first.path &&
  later.follow === first.follow &&
  (later.mode ?? later.owner ?? later.group ?? later.backup) === undefined;

/**
 * Merges the edits of several steps into one write. Returns undefined if a later edit undoes an earlier one, because
 * each step is verified against the final content.
 */
async function mergeWrites(members: MergedFileWrite["members"]): Promise<MergedFileWrite | undefined> {
  if (members.length === 1) return undefined;
  const first = members[0];
  const last = members.at(-1)!;
  const isPreserved = async (member: BatchedStep): Promise<boolean> => {
    const found = predictInBatch(member.work.kind, member, [last]);
    return found !== undefined && (await decideOperations(member.work, found)).operations.length === 0;
  };
  // If an edit cannot be checked against the final content, the steps are written separately.
  const preserved = await Promise.all(
    members.slice(0, -1).map((member) => isPreserved(member).catch(() => false)),
  );
  if (preserved.includes(false)) return undefined;
  first.work.progress.pendingCopies = mergePendingCopies(
    members.map(({ work }) => work.progress.pendingCopies),
  );
  return { members, operations: [{ ...getSinglePut(first)!, content: getSinglePut(last)!.content }] };
}
