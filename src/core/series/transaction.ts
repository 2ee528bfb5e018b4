/**
 * @module Does the work of several steps with merged operations. Those do not say whose fault a failure is: the steps that are
 * not as wanted afterwards are applied one by one, up to the first that fails.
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

/** Yields one outcome for each member, in order. At least two of them have operations. */
export async function* transaction(members: readonly Member[]): AsyncIterable<Outcome> {
  const merged = await settled(performMerged(members.filter(({ operations }) => operations.length > 0)));
  // The host is lost, or the run was stopped: it is not known what is done.
  if (merged.status === "rejected") return yield* members.map(() => merged);
  const read = await settled(Promise.all(members.map(({ work, want }) => readAgain(work, want))));
  // Likewise: none may count as not begun, or its change would go unrecorded and notify no handler.
  if (read.status === "rejected") return yield* members.map(() => read);
  const done = await Promise.all(
    members.map((member, i) => ifDone(member, read.value[i]!).catch(() => undefined)),
  );
  // Such as that of a package which no step names. It would have met the first step.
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

/** @returns why the operations failed on the host, if they did */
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

/** Undefined where something is left to do. */
async function ifDone({ work, want }: Member, after: ReadResult<unknown>): Promise<After | undefined> {
  const { operations } = await decideOperations(work, after);
  return operations.length === 0 ? afterOperations(work, want, [], after) : undefined;
}

const applyAlone = async (work: Work): Promise<After> => converge(work, await readFirst(work));
