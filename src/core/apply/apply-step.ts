/**
 * @module Applies a step to its host: converge from the observed state, read again, and record the result.
 */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { hostOf, isElsewhere } from "../../host/login/index.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { ownershipOf, settingsOfOthers } from "../../revision/ownership.ts";
import { fieldsOf } from "../../revision/proposal.ts";
import { wasSkipped } from "../../revision/skip.ts";
import { type PlainObject, plainEntries } from "../../values/plain.ts";
import { isNull, isUnknown, nullValue, objectValue, type Value } from "../../values/value.ts";
import { isWhollyKnown } from "../../values/walk.ts";
import { resultOf, settled } from "../concurrency.ts";
import { type Context, diagnosticOf, sessionFor } from "../context.ts";
import { recordAppliedMembers } from "../members/track-members.ts";
import { plainField, plainObject, withPlain } from "../objects.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import { type AnyStep, isOurs } from "../read/ours.ts";
import { decodePlanned, encodePlanned } from "../stored/planned-data.ts";
import {
  decodePrivate,
  encodePrivate,
  isAnotherMachine,
  noPrivateData,
  type PrivateData,
} from "../stored/private-data.ts";
import { hashesOfApplied, setsWriteOnly, withWriteOnly } from "../stored/write-only.ts";
import { complete, failed, idOf, sshOf, withNotes } from "./applied.ts";
import { applyLock, lockKey } from "./apply-lock.ts";
import { expectAsPlanned } from "./as-planned.ts";
import { claimedIn, withAdvice } from "./claims.ts";
import {
  type After,
  converge,
  isMaking,
  othersIn,
  readAgain,
  readFirst,
  storedOf,
  type Work,
} from "./converge.ts";
import { applyDiagnostic, hasTouchedHost, mayGoOn } from "./host-safety.ts";

export async function applyStep(
  context: Context,
  kind: AnyStep,
  request: ApplyRequest,
): Promise<ApplyResponse> {
  try {
    const work = workOn(context, kind, request);
    const applying = applyLock(context, work.session, kind, work.want, () => applyLocked(work));
    return await applying.catch((error: unknown) => failedStep(work, error));
  } catch (error) {
    return failed(request, diagnosticOf(error));
  }
}

/** @throws Failure when the host's address is not known */
export function workOn(context: Context, kind: AnyStep, request: ApplyRequest): Work {
  const notes: Diagnostic[] = [];
  const progress = {
    done: 0,
    stopping: context.stopping,
    isQuiet: request.sensitive === true || setsWriteOnly(kind, request.config),
    instance: request.instance,
    note: (warning: Diagnostic) => notes.push(warning),
  };
  const session = sessionFor(context, sshOf(request.planned));
  return { context, session, kind, want: wanted(kind, request), request, progress, notes };
}

/** Whether an existing instance is to be at another address. */
export function hasMoved(kind: AnyStep, request: ApplyRequest): boolean {
  const { readAt } = decodePrivate(kind.schema, request.plannedPrivate);
  return !isMaking(request) && isElsewhere(sshOf(request.prior), sshOf(request.planned), readAt);
}

/** The host before a step's operations. */
interface Before {
  readonly found: ReadResult<unknown>;
  readonly machine: string | undefined;
  /** Whether the instance has moved to a machine where its object is yet to be made. */
  readonly anew?: boolean;
}

async function applyLocked(work: Work): Promise<ApplyResponse> {
  const { context, session, kind, want, request } = work;
  const changes = context.renewals.changes(hostOf(session));
  const moved = hasMoved(kind, request);
  const [found, machine] = await Promise.all([
    readFirst(work),
    context.machines.idOf(session),
    moved ? undefined : expectAsPlanned(context, kind, session, request),
  ]);
  const anew = moved && isNotThere(privateAfter(kind, request), machine, found);
  if (moved && !anew) await expectAsPlanned(context, kind, session, request);
  reportBegin(work, { found, machine, anew });
  const here = onThisMachine(request, anew);
  const outcome = await settled(converge({ ...work, request: here }, found));
  const started =
    outcome.status === "fulfilled"
      ? kind.starts?.(want, found, outcome.value.facts, storedOf(kind, here))
      : undefined;
  if (started !== undefined) context.renewals.started(hostOf(session), started, changes);
  return respond(work, { found, machine, anew }, outcome);
}

/** What was made on the other machine is none of this one's. */
const onThisMachine = (request: ApplyRequest, anew = false): ApplyRequest =>
  anew ? { ...request, prior: nullValue(request.prior.type) } : request;

/** The response of a step whose operations are over. */
export async function respond(
  work: Work,
  before: Before,
  outcome: PromiseSettledResult<After>,
): Promise<ApplyResponse> {
  const { context, session, kind, want, request, notes } = work;
  try {
    const after = resultOf(outcome);
    const [here, data] = [onThisMachine(request, before.anew), privateOf(work, before)];
    const state = complete(result(kind, request.planned, after), () => revision(context, here, after));
    const made = plainObject(state);
    context.objects.wrote(hostOf(session), kind, made);
    if (!isMaking(here)) context.changedLocks.add(lockKey(context, session, kind, want));
    const theirs = isMaking(here) ? new Set<string>() : othersIn(kind, here);
    const secrets = await hashesOfApplied(context.hashes, kind, { want, facts: after.facts }, data, theirs);
    const claimed = claimedIn(kind, request.config, storedOf(kind, request), made);
    const recorded = recordAppliedMembers(work, here, { before: before.found, state }, data);
    return {
      state,
      private: encodePrivate(kind.schema, { ...recorded, secrets, claimed, exact: after.exact }),
      diagnostics: notes,
      ...(after.idle && { idle: true }),
    };
  } catch (error) {
    return failedStep(work, error, before);
  }
}

/** @param before undefined where the host could not be read */
export async function failedStep(work: Work, error: unknown, before?: Before): Promise<ApplyResponse> {
  const { context, kind, request, progress, notes } = work;
  const failure = withNotes(notes, failed(request, applyDiagnostic(kind, error, progress)));
  if (!hasTouchedHost(kind, error, progress)) return failure;
  if (!isMaking(onThisMachine(request, before?.anew))) return unsettled(kind, request, failure);
  const data = privateOf(work, before);
  return data.existedBefore === false && (mayGoOn(error) || (await isThere(work)))
    ? partial(context, kind, request, data, failure)
    : failure;
}

/** The planned private data, with what was found on the host. */
function privateOf({ kind, request, want }: Work, before: Before | undefined): PrivateData {
  const planned = privateAfter(kind, request);
  if (before === undefined) return planned;
  const { found, machine, anew = false } = before;
  const data = { ...(anew ? noPrivateData : planned), ...(machine && { machine }) };
  if (!anew && !isMaking(request)) return data;
  const { takesOver } = request;
  const { begun = false } = decodePlanned(request.plannedPrivate);
  const isMade =
    begun || (takesOver !== undefined && decodePrivate(kind.schema, takesOver).existedBefore === false);
  const holderMade = (begun && planned.holderMade === true) || kind.createsContainer?.(found) === true;
  return { ...data, holderMade, existedBefore: (anew || !isMade) && existed(kind, found, want) };
}

/** Reports what the next run has to know if this one is killed, and cannot know from the plan. */
export function reportBegin(work: Work, before: Before): void {
  const { kind, request } = work;
  const { schema } = kind;
  const { onBegin, plannedPrivate, prior } = request;
  if (onBegin === undefined || !("on_remove" in schema.attributes)) return;
  const { existedBefore, holderMade = false, machine } = privateOf(work, before);
  if (isNull(prior)) {
    // The plan saw the host before the earlier steps, which may have brought the object or its container since.
    const planned = decodePrivate(schema, plannedPrivate);
    if (planned.existedBefore !== existedBefore || (planned.holderMade ?? false) !== holderMade)
      onBegin(
        encodePlanned(schema, { ...planned, existedBefore, holderMade }, decodePlanned(plannedPrivate)),
      );
    return;
  }
  // Under another id (a rule's new port) the stored settings will not find the object.
  const { id } = work.want;
  if (typeof id !== "string" || id === plainObject(prior).id) return;
  const origin = { existedBefore, holderMade, ...(machine && { machine }) };
  onBegin(encodePlanned(schema, { ...noPrivateData, ...origin }, { creating: id }));
}

/** Whether the host that an instance has moved to is not the one where it was made, as far as that is known. */
function isNotThere(data: PrivateData, machine: string | undefined, found: ReadResult<unknown>): boolean {
  const cannotKnow = data.machine === undefined || machine === undefined;
  return isAnotherMachine(data, machine) || (cannotKnow && found.state !== "present");
}

/** The answer of a partly failed update: the host may be as wanted next time, and dependents still have to see a change. */
function unsettled(kind: AnyStep, request: ApplyRequest, failure: ApplyResponse): ApplyResponse {
  const data = decodePrivate(kind.schema, request.plannedPrivate);
  const planned = decodePlanned(request.plannedPrivate);
  return { ...failure, private: encodePlanned(kind.schema, { ...data, unsettled: true }, planned) };
}

/** Keeps drift that is only a warning: it would count as an edit the next time. */
function privateAfter(kind: AnyStep, request: ApplyRequest): PrivateData {
  const {
    unsettled: _unsettled,
    imported: _imported,
    readAt: _readAt,
    ...data
  } = decodePrivate(kind.schema, request.plannedPrivate);
  const planned = fieldsOf(request.planned)!;
  const prior = fieldsOf(request.prior);
  if (prior === undefined || ownershipOf(planned).mode !== "warn") return { ...data, applied: new Map() };
  const left = settingsOfOthers(kind.schema, planned, prior);
  return { ...data, applied: new Map([...data.applied].filter(([name]) => left.has(name))) };
}

/** Whether the object existed before; true when that is unknown, so that it is not deleted later. */
const existed = (kind: AnyStep, found: ReadResult<unknown>, want: PlainObject): boolean =>
  found.state === "present" ? isOurs(kind, found.facts, want) : found.state === "unreadable";

/** Whether a failed create has left something; true when the host cannot be asked. */
async function isThere(work: Work): Promise<boolean> {
  try {
    return existed(work.kind, await readAgain(work, work.want), work.want);
  } catch {
    return true;
  }
}

/** The wanted settings: the plan without computed unknowns, with the write-only values. */
function wanted(kind: AnyStep, { planned, config }: ApplyRequest): PlainObject {
  const known = plainEntries(fieldsOf(planned)!, (value, name) =>
    isWhollyKnown(value) ? plainField(value, name) : null,
  );
  return withAdvice(kind, withWriteOnly(kind.schema, known, config), config);
}

/** The planned object with observed values for unknown ones. */
function result(kind: AnyStep, planned: Value, { observed, outcome }: After): Value {
  const plain = plainObject(planned);
  const filled = plainEntries(fieldsOf(planned)!, (value, name) => {
    if (name === "id") return idOf(kind, plain);
    if (!isUnknown(value) || name === "revision") return plain[name]!;
    return (kind.schema.attributes[name]?.observed ? observed[name] : outcome?.attributes[name]) ?? null;
  });
  return withPlain(kind.schema, planned, filled);
}

/** An apply that changed nothing on the host keeps the revision, if there is one. */
function revision(context: Context, { prior }: ApplyRequest, { outcome }: After): string {
  const before = isNull(prior) || wasSkipped(fieldsOf(prior)) ? null : plainObject(prior).revision;
  return outcome?.changed === false && typeof before === "string" ? before : context.mint();
}

/** The answer of a partly failed create: the object is recorded, so that it can be removed again. */
function partial(
  context: Context,
  kind: AnyStep,
  request: ApplyRequest,
  data: PrivateData,
  { diagnostics }: ApplyResponse,
): ApplyResponse {
  const entries = [...fieldsOf(request.planned)!].map(([name, value]) => [
    name,
    isWhollyKnown(value) || name === "revision" ? value : nullValue(value.type),
  ]);
  const object = objectValue(Object.fromEntries(entries));
  return {
    state: complete(object, context.mint),
    private: encodePrivate(kind.schema, data),
    diagnostics,
  };
}
