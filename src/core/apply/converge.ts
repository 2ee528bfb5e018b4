/**
 * @module Brings one object from what was found to what is wanted, and reads it again.
 */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { hostOf } from "../../host/login/index.ts";
import type { Session } from "../../host/ssh/index.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import type { OperationOutcome } from "../../resources/framework/kind.ts";
import type { CommandResponse, Operation } from "../../resources/framework/operation.ts";
import { settingsOfOthers } from "../../revision/ownership.ts";
import { fieldsOf } from "../../revision/proposal.ts";
import { wasSkipped } from "../../revision/skip.ts";
import type { PlainObject } from "../../values/plain.ts";
import { hideValues, showValues } from "../../values/schema/schema.ts";
import { isNull } from "../../values/value.ts";
import type { Context } from "../context.ts";
import { withDeclaredMembers, withoutSharedMembers } from "../members/track-members.ts";
import { expectAdoptable } from "../objects/adoption.ts";
import { plainObject } from "../objects.ts";
import type { ApplyRequest } from "../provider.ts";
import { type AnyStep, exactNames } from "../read/ours.ts";
import { decodePlanned } from "../stored/planned-data.ts";
import { decodePrivate } from "../stored/private-data.ts";
import { lockKey } from "./apply-lock.ts";
import { beginWriting } from "./as-planned.ts";
import { changingOf } from "./changing.ts";
import { goingOf, withClaims } from "./claims.ts";
import { type LeftRunning, outwaitLeftRunning } from "./left-running.ts";
import { type Progress, perform } from "./perform.ts";
import { verified } from "./verified.ts";

/** Whether the state says that the object is not on the host yet. */
export const isMaking = ({ prior }: ApplyRequest): boolean => isNull(prior) || wasSkipped(fieldsOf(prior));

/** Settings of an existing object whose value on the host is kept. */
export const othersIn = (kind: AnyStep, { planned, prior }: ApplyRequest): ReadonlySet<string> =>
  settingsOfOthers(kind.schema, fieldsOf(planned)!, fieldsOf(prior)!);

/** The apply of one step on its host. */
export interface Work {
  readonly context: Context;
  readonly session: Session;
  readonly kind: AnyStep;
  readonly want: PlainObject;
  readonly request: ApplyRequest;
  readonly progress: Progress & LeftRunning;
  /** Warnings for whoever asked. */
  readonly notes: Diagnostic[];
}

/** The object on the host when everything is done. */
export interface After {
  readonly facts: unknown;
  readonly exact: ReadonlyMap<string, string>;
  readonly observed: PlainObject;
  readonly outcome: OperationOutcome | undefined;
  readonly idle?: boolean;
}

export const storedOf = (kind: AnyStep, request: ApplyRequest): PlainObject | undefined =>
  isMaking(request)
    ? undefined
    : withClaims(kind, plainObject(request.prior), decodePrivate(kind.schema, request.plannedPrivate));

export async function converge(work: Work, before: ReadResult<unknown>): Promise<After> {
  const first = await decideOperations(work, before);
  const isLate = await outwaitLeftRunning(work.session, first.operations, work.progress);
  const { found, want, operations } = isLate ? await decideOperations(work, await readFirst(work)) : first;
  if (operations.length === 0 && found.state === "present" && work.kind.program === undefined)
    return asFound(work, want, found.facts);
  const { answers, after } = await carryOut(work, want, operations);
  return afterOperations(work, want, answers, after);
}

export const readFirst = ({ context, session, kind, want }: Work): Promise<ReadResult<unknown>> =>
  context.facts.read(session, kind, want, "act");

export const readAgain = (
  { context, session, kind }: Work,
  want: PlainObject,
): Promise<ReadResult<unknown>> => context.facts.read(session, kind, want, "verify");

export async function decideOperations(work: Work, found: ReadResult<unknown>) {
  const { context, session, kind, request } = work;
  const stored = storedOf(kind, request);
  const prior = stored && withoutSharedMembers(work, stored);
  const going = goingOf(context, hostOf(session), kind, decodePlanned(request.plannedPrivate));
  const changing = prior && (await changingOf(context.hashes, kind, request));
  const want = found.state === "present" ? withoutOthers(work, found.facts) : work.want;
  const operations = kind.operate(
    want,
    stored ? withDeclaredMembers(work, stored, found) : found,
    prior,
    changing,
    going,
  );
  // Without operations nothing is created: the object is meant to be absent.
  if (request.adopts && isMaking(request) && operations.length > 0 && !isPartOfChangedFile(work))
    expectAdoptable(kind, want, found);
  return { found, want, operations };
}

/**
 * Returns whether the object is a part of a file that an earlier update or removal of this run has changed. That step may have
 * deleted the part under another id, and failing would leave the host without it: without an authorized key, for example.
 * `makesHolder` identifies these kinds, and the lock stands for the file. That also includes a few kinds such as `alternatives`.
 */
function isPartOfChangedFile({ context, session, kind, want }: Work): boolean {
  const key = kind.createsContainer && lockKey(context, session, kind, want);
  return key !== undefined && context.changedLocks.has(key);
}

/** Where nothing was to be done, the kind itself has found everything as it is wanted. */
export function asFound({ kind, request }: Work, want: PlainObject, facts: unknown): After {
  const observed = kind.observe(facts, want);
  return {
    facts,
    observed,
    exact: exactNames(kind, facts, observed),
    outcome: kind.outcome?.(want, [], storedOf(kind, request)),
    idle: kind.outcome !== undefined,
  };
}

/** @throws Failure when the object is not as wanted */
export const afterOperations = (
  { kind, request, progress }: Work,
  want: PlainObject,
  answers: readonly CommandResponse[],
  after: ReadResult<unknown>,
): After => ({
  ...verified(kind, want, after, progress.isQuiet ? hideValues : showValues),
  outcome: kind.outcome?.(want, answers, storedOf(kind, request)),
});

/** A command of the user's that is waited for may do anything. */
const onlyLooks = (operation: Operation): boolean =>
  operation.do === "wait" && operation.question.type !== "command";

/** Does it, and reads again. Where the host answers in order, the question goes along with what is done. */
async function carryOut(
  work: Work,
  want: PlainObject,
  operations: readonly Operation[],
): Promise<{ readonly answers: readonly CommandResponse[]; readonly after: ReadResult<unknown> }> {
  const { context, session, kind, progress } = work;
  const read = () => readAgain(work, want);
  if (operations.length === 0) return { answers: [], after: await read() };
  let early: Promise<ReadResult<unknown>> | undefined;
  beginWriting(context, session);
  const act = () =>
    perform(session, operations, progress, () => {
      // A query on a channel of its own could overtake what is queued.
      if (kind.facts.ownChannel !== undefined) return;
      early = read();
      // Nobody waits for it where what is done fails.
      early.catch(() => undefined);
    });
  const answers = await (operations.every(onlyLooks)
    ? act()
    : context.renewals.during(hostOf(session), undefined, act));
  return { answers, after: await (early ?? read()) };
}

/** The wanted settings of an existing object: as observed where somebody else owns a setting. */
function withoutOthers({ kind, want, request }: Work, facts: unknown): PlainObject {
  if (isMaking(request)) return want;
  const theirs = othersIn(kind, request);
  if (theirs.size === 0) return want;
  const seen = kind.observe(facts, want);
  const left = (name: string) => (kind.inheritsHostValue?.includes(name) ? seen[name]! : null);
  const settings = Object.entries(want).map(([name, value]) => [name, theirs.has(name) ? left(name) : value]);
  return { ...Object.fromEntries(settings), drift: { ...(want.drift as PlainObject), ignore: [...theirs] } };
}
