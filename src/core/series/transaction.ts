/**
 * @module Applies several steps with one merged set of operations. A failure cannot be attributed to a single step, so
 * the steps that are not in the desired state afterwards are applied one by one until the first of them fails.
 */

import type { ReadResult } from "../../resources/framework/fact-query.ts";
import {
  type After,
  afterOperations,
  converge,
  decideOperations,
  readAgain,
  readFirst,
  type Work,
} from "../apply/converge.ts";
import { outwaitLeftRunning } from "../apply/left-running.ts";
import { perform } from "../apply/perform.ts";
import { settled } from "../concurrency.ts";
import { Failure } from "../context.ts";
import type { Member } from "./members.ts";
import type { Outcome } from "./pipeline.ts";

/**
 * Applies the steps of a batch as one transaction, and yields the outcome of each step in order. At least two steps
 * must have operations.
 */
export async function* transaction(members: readonly Member[]): AsyncIterable<Outcome> {
  const merged = await settled(performMerged(members.filter(({ operations }) => operations.length > 0)));
  // The connection was lost or the run was interrupted, so the result of every step is unknown.
  if (merged.status === "rejected") return yield* members.map(() => merged);
  const read = await settled(Promise.all(members.map(({ work, want }) => readAgain(work, want))));
  // Fail every step here too. If a step counted as not started, its change would not be recorded and would notify no
  // handler.
  if (read.status === "rejected") return yield* members.map(() => read);
  const done = await Promise.all(
    members.map((member, i) => ifDone(member, read.value[i]!).catch(() => undefined)),
  );
  // The transaction can fail although every step converged, for example because of an unrelated package. The first
  // changing step reports that failure, as it would if applied alone.
  const unexplained = done.includes(undefined) ? undefined : merged.value;
  let hasFailed = false;
  for (const [i, { work, operations }] of members.entries()) {
    const value = done[i];
    let outcome: Outcome;
    if (hasFailed) outcome = operations.length > 0 && value ? { status: "fulfilled", value } : undefined;
    else if (unexplained && operations.length > 0) outcome = { status: "rejected", reason: unexplained };
    else if (value) outcome = { status: "fulfilled", value };
    else if (!work.context.stopping.aborted) outcome = await settled(applyAlone(work));
    hasFailed ||= outcome?.status !== "fulfilled";
    yield outcome;
  }
}

/** Runs the merged operations of several steps. Returns the failure if an operation fails on the host. */
async function performMerged(members: readonly Member[]): Promise<Failure | undefined> {
  const { session, kind, progress } = members[0]!.work;
  const operations = kind.batch!.merge!(members);
  await outwaitLeftRunning(session, operations, progress);
  try {
    await perform(session, operations, progress);
    return undefined;
  } catch (error) {
    if (error instanceof Failure) return error;
    throw error;
  } finally {
    for (const { work } of members) work.progress.done++;
  }
}

/** Returns the verified result of a step, or undefined if the step still needs operations. */
async function ifDone({ work, want }: Member, after: ReadResult<unknown>): Promise<After | undefined> {
  const { operations } = await decideOperations(work, after);
  return operations.length === 0 ? afterOperations(work, want, [], after) : undefined;
}

const applyAlone = async (work: Work): Promise<After> => converge(work, await readFirst(work));
