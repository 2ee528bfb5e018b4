/** @module Applies a step to its host: reads the object, converges it, verifies it and records the result. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { getHostIdentity, hasEndpointChanged } from "../../host/login/index.ts";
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

/** Creates or updates the object of a step while holding the lock that its kind requires. */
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

/**
 * Collects the session, desired settings and progress tracking that are needed to apply one step.
 * @throws Failure if the host's address is unknown
 */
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

/** Checks whether an existing instance is planned with a different host address. */
export function hasMoved(kind: AnyStep, request: ApplyRequest): boolean {
  const { readAt } = decodePrivate(kind.schema, request.plannedPrivate);
  return !isMaking(request) && hasEndpointChanged(sshOf(request.prior), sshOf(request.planned), readAt);
}

/** The facts that were read from the host before a step's operations run. */
interface Before {
  readonly found: ReadResult<unknown>;
  readonly machine: string | undefined;
  /** Whether the instance has moved to a machine on which its object must be created again. */
  readonly anew?: boolean;
}

async function applyLocked(work: Work): Promise<ApplyResponse> {
  const { context, session, kind, want, request } = work;
  const changes = context.renewals.changes(getHostIdentity(session));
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
  if (started !== undefined) context.renewals.started(getHostIdentity(session), started, changes);
  return respond(work, { found, machine, anew }, outcome);
}

/** Discards the prior state from a request if the instance has moved to another machine. */
const onThisMachine = (request: ApplyRequest, anew = false): ApplyRequest =>
  anew ? { ...request, prior: nullValue(request.prior.type) } : request;

/** Builds the apply response of a step after its operations have succeeded or failed. */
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
    context.objects.wrote(getHostIdentity(session), kind, made);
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

/**
 * Builds the response for a failed step, including any partial change that must be recorded in the state.
 * @param before the initial state of the host, or undefined if the host could not be read
 */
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

/** Returns the planned private data, updated with the machine ID and the object's origin as read from the host. */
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

/**
 * Passes recovery data to the `onBegin` callback if the plan lacks information that the next run would need after a
 * crash.
 */
export function reportBegin(work: Work, before: Before): void {
  const { kind, request } = work;
  const { schema } = kind;
  const { onBegin, plannedPrivate, prior } = request;
  if (onBegin === undefined || !("on_remove" in schema.attributes)) return;
  const { existedBefore, holderMade = false, machine } = privateOf(work, before);
  if (isNull(prior)) {
    // Earlier steps may have created the object or its container since the plan read the host.
    const planned = decodePrivate(schema, plannedPrivate);
    if (planned.existedBefore !== existedBefore || (planned.holderMade ?? false) !== holderMade)
      onBegin(
        encodePlanned(schema, { ...planned, existedBefore, holderMade }, decodePlanned(plannedPrivate)),
      );
    return;
  }
  // If the update changes the ID, such as the port of a rule, the stored settings no longer identify the object.
  const { id } = work.want;
  if (typeof id !== "string" || id === plainObject(prior).id) return;
  const origin = { existedBefore, holderMade, ...(machine && { machine }) };
  onBegin(encodePlanned(schema, { ...noPrivateData, ...origin }, { creating: id }));
}

/**
 * Checks whether an instance whose address has changed is now on a different machine. Without both machine IDs, a
 * missing object counts as evidence of that.
 */
function isNotThere(data: PrivateData, machine: string | undefined, found: ReadResult<unknown>): boolean {
  const cannotKnow = data.machine === undefined || machine === undefined;
  return isAnotherMachine(data, machine) || (cannotKnow && found.state !== "present");
}

/**
 * Returns the response for a partly failed update. It marks the instance so that the next apply still changes the
 * revision and notifies handlers, even if the host is up to date by then.
 */
function unsettled(kind: AnyStep, request: ApplyRequest, failure: ApplyResponse): ApplyResponse {
  const data = decodePrivate(kind.schema, request.plannedPrivate);
  const planned = decodePlanned(request.plannedPrivate);
  return { ...failure, private: encodePlanned(kind.schema, { ...data, unsettled: true }, planned) };
}

/**
 * Returns the private data to store after an apply. Drift that only causes a warning stays recorded, because the next
 * plan would otherwise mistake it for a configuration change.
 */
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

/**
 * Checks whether a read found the instance's object. An unreadable object counts as existing, so that it is not deleted
 * later.
 */
const existed = (kind: AnyStep, found: ReadResult<unknown>, want: PlainObject): boolean =>
  found.state === "present" ? isOurs(kind, found.facts, want) : found.state === "unreadable";

/** Checks whether a failed create has left an object behind. Returns true if the host cannot be queried. */
async function isThere(work: Work): Promise<boolean> {
  try {
    return existed(work.kind, await readAgain(work, work.want), work.want);
  } catch {
    return true;
  }
}

/**
 * Returns the desired settings of a step: the planned values, with null for unknown values, plus the write-only and
 * advisory values from the configuration.
 */
function wanted(kind: AnyStep, { planned, config }: ApplyRequest): PlainObject {
  const known = plainEntries(fieldsOf(planned)!, (value, name) =>
    isWhollyKnown(value) ? plainField(value, name) : null,
  );
  return withAdvice(kind, withWriteOnly(kind.schema, known, config), config);
}

/** Returns the planned object with its unknown values replaced by the values observed after the apply. */
function result(kind: AnyStep, planned: Value, { observed, outcome }: After): Value {
  const plain = plainObject(planned);
  const filled = plainEntries(fieldsOf(planned)!, (value, name) => {
    if (name === "id") return idOf(kind, plain);
    if (!isUnknown(value) || name === "revision") return plain[name]!;
    return (kind.schema.attributes[name]?.observed ? observed[name] : outcome?.attributes[name]) ?? null;
  });
  return withPlain(kind.schema, planned, filled);
}

/** Returns the revision to store: the prior revision if the apply did not change the host, and otherwise a new one. */
function revision(context: Context, { prior }: ApplyRequest, { outcome }: After): string {
  const before = isNull(prior) || wasSkipped(fieldsOf(prior)) ? null : plainObject(prior).revision;
  return outcome?.changed === false && typeof before === "string" ? before : context.mint();
}

/**
 * Returns the response for a partly failed create. The object is recorded in the state so that it can be removed later.
 */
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
