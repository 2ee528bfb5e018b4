/**
 * @module Applies adjacent steps on one host as a step batch. One round trip reads all objects, and a second one
 * changes and verifies them. Each step gets the same response as if it were applied alone.
 */

import { getHostIdentity } from "../../host/login/index.ts";
import { lockKey } from "../apply/apply-lock.ts";
import { failedStep, reportBegin, respond } from "../apply/apply-step.ts";
import { beginWriting } from "../apply/as-planned.ts";
import { readFirst, type Work } from "../apply/converge.ts";
import { settled } from "../concurrency.ts";
import type { Context } from "../context.ts";
import type { ApplyRequest, SeriesListener } from "../provider.ts";
import { candidates, decideMembers, type Member } from "./members.ts";
import { type Outcome, pipeline } from "./pipeline.ts";
import { transaction } from "./transaction.ts";

/**
 * Applies as many requests from the start of the list as can be batched, and reports their responses to the listener.
 */
export async function applySeries(
  context: Context,
  requests: readonly ApplyRequest[],
  listener: SeriesListener,
): Promise<void> {
  const works = candidates(context, requests);
  if (works.length < 2) return;
  const keys = works.flatMap(({ session, kind, want }) => lockKey(context, session, kind, want) ?? []);
  await context.turns.take(keys, () => applyLocked(works, listener));
}

async function applyLocked(works: readonly Work[], listener: SeriesListener): Promise<void> {
  const first = works[0]!;
  const { context, session, kind } = first;
  const [read, machine] = await Promise.all([
    settled(Promise.all(works.map(readFirst))),
    context.machines.idOf(session),
  ]);
  if (read.status === "rejected") {
    if (await listener.begin(1)) listener.ended(0, await failedStep(first, read.reason));
    return;
  }
  const members = await decideMembers(works, read.value);
  const changing = members.filter(({ operations }) => operations.length > 0).length;
  const merges = kind.batch!.merge !== undefined && changing > 0;
  if (members.length === 0 || (merges && changing === 1) || !(await listener.begin(members.length))) return;
  for (const { work, found } of members) reportBegin(work, { found, machine });
  const carryOut = () => report(members, (merges ? transaction : pipeline)(members), machine, listener);
  if (changing === 0) return carryOut();
  beginWriting(context, session);
  await context.renewals.during(getHostIdentity(session), undefined, carryOut);
}

async function report(
  members: readonly Member[],
  outcomes: AsyncIterable<Outcome>,
  machine: string | undefined,
  listener: SeriesListener,
): Promise<void> {
  let i = 0;
  for await (const outcome of outcomes) {
    const { work, found } = members[i]!;
    listener.ended(i++, outcome && (await respond(work, { found, machine }, outcome)));
  }
}
