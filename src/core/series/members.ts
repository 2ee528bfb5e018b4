/** @module Selects the steps that can be applied in one step batch, and determines their operations. */
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import type { PreparedBatchStep } from "../../resources/framework/step-batch.ts";
import { fieldsOf } from "../../revision/proposal.ts";
import { wasSkipped } from "../../revision/skip.ts";
import { hasMoved, workOn } from "../apply/apply-step.ts";
import { decideOperations, type Work } from "../apply/converge.ts";
import { type Context, Failure } from "../context.ts";
import type { ApplyRequest } from "../provider.ts";
import { chainable } from "./chain.ts";

/** A step in a step batch, together with its operations. */
export interface Member extends PreparedBatchStep {
  readonly work: Work;
}

/** Returns the steps from the start of the list that are eligible for one batch, judged without reading the host. */
export function candidates(context: Context, requests: readonly ApplyRequest[]): readonly Work[] {
  const works: Work[] = [];
  for (const request of requests) {
    const work = candidate(context, request);
    if (work === undefined || work.session !== (works[0] ?? work).session) break;
    works.push(work);
  }
  return works;
}

function candidate(context: Context, request: ApplyRequest): Work | undefined {
  const kind = context.kinds.get(request.type)!;
  if (kind.role !== "step" || wasSkipped(fieldsOf(request.planned)) || hasMoved(kind, request))
    return undefined;
  // A query on a separate channel could run before the operations that it verifies.
  if (kind.facts.ownChannel !== undefined) return undefined;
  // The messages of a merged transaction name the objects of all its steps, so they could reveal a sensitive value.
  if (request.sensitive === true && kind.batch!.merge !== undefined) return undefined;
  try {
    return workOn(context, kind, request);
  } catch (error) {
    if (error instanceof Failure) return undefined;
    throw error;
  }
}

/**
 * Determines the operations of each step, and stops at the first step that cannot join the batch.
 * @param found the facts for each step, read before any of the steps was applied
 */
export async function decideMembers(
  works: readonly Work[],
  found: readonly ReadResult<unknown>[],
): Promise<readonly Member[]> {
  const members: Member[] = [];
  for (const [i, work] of works.entries()) {
    const changing = members.filter(({ operations }) => operations.length > 0);
    // If determining the operations fails, the step is applied alone later and reports the error then.
    const member = await decideMember(work, found[i]!, changing).catch(() => undefined);
    if (member === undefined) break;
    members.push(member);
  }
  return members;
}

async function decideMember(
  work: Work,
  read: ReadResult<unknown>,
  earlier: readonly Member[],
): Promise<Member | undefined> {
  const { type, batch: series, exclusive } = work.kind;
  const key = exclusive?.(work.want) ?? "";
  const found = series!.predict({ type, key, want: work.want, found: read }, earlier);
  if (found === undefined) return undefined;
  const decided = await decideOperations(work, found);
  const operations = series!.merge ? decided.operations : await chainable(decided.operations);
  if (operations === undefined || (operations.length === 0 && found.state !== "present")) return undefined;
  return { ...decided, work, type, key, operations };
}
