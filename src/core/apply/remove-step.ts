/**
 * @module Removes the object of an instance from its host.
 */
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getHostIdentity } from "../../host/login/index.ts";
import type { Session } from "../../host/ssh/index.ts";
import { keptResponse } from "../../resources/framework/operation.ts";
import { fieldsOf } from "../../revision/proposal.ts";
import { wasSkipped } from "../../revision/skip.ts";
import type { PlainObject } from "../../values/plain.ts";
import { type Context, sessionFor } from "../context.ts";
import { recordRemovedMembers, withDeclaredMembers, withRemovableMembers } from "../members/track-members.ts";
import { keptOnRemoval } from "../objects/removes-object.ts";
import { plainObject } from "../objects.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import type { AnyStep } from "../read/ours.ts";
import { decodePlanned } from "../stored/planned-data.ts";
import { decodePrivate, isAnotherMachine, lastApplied, type PrivateData } from "../stored/private-data.ts";
import { withIntact } from "../stored/write-only.ts";
import { failed, gone, sshOf, withNotes } from "./applied.ts";
import { applyLock, lockKey } from "./apply-lock.ts";
import { beginWriting, expectAsPlanned } from "./as-planned.ts";
import { goingOf, withClaims } from "./claims.ts";
import { applyDiagnostic } from "./host-safety.ts";
import { outwaitLeftRunning } from "./left-running.ts";
import { type Progress, perform } from "./perform.ts";
import { expectGone } from "./verified.ts";

/**
 * Removes a step from a host. By default, an object that Conn3x created is deleted and an adopted object is kept. The
 * `on_remove` setting overrides this.
 */
export async function removeStep(
  context: Context,
  kind: AnyStep,
  request: ApplyRequest,
): Promise<ApplyResponse> {
  if (wasSkipped(fieldsOf(request.prior))) return gone(request);
  if (request.keepsObject) return { ...gone(request), kept: true };
  const prior = plainObject(request.prior);
  const data = decodePrivate(kind.schema, request.plannedPrivate);
  if (keptOnRemoval(kind, prior, data) !== undefined) return gone(request);
  const notes: Diagnostic[] = [];
  const note = (warning: Diagnostic) => notes.push(warning);
  const progress = { done: 0, stopping: context.stopping, isQuiet: request.sensitive === true, note };
  try {
    const session = sessionFor(context, request.login ?? sshOf(request.prior));
    if (context.objects.isWrittenByAnother(getHostIdentity(session), kind, prior))
      return { ...gone(request), kept: true, diagnostics: [writtenByAnother(session, kind, prior)] };
    const [machine] = await Promise.all([
      context.machines.idOf(session),
      expectAsPlanned(context, kind, session, request),
    ]);
    // The original machine has been replaced, so the object no longer exists.
    if (isAnotherMachine(data, machine)) return gone(request);
    const removal = { kind, prior, data, request, session };
    const left = await applyLock(context, session, kind, prior, () => remove(context, removal, progress));
    return withNotes(
      notes,
      left === undefined ? gone(request) : { ...gone(request), kept: true, diagnostics: [left] },
    );
  } catch (error) {
    return withNotes(notes, failed(request, applyDiagnostic(kind, error, progress)));
  }
}

interface Removal {
  readonly kind: AnyStep;
  readonly prior: PlainObject;
  readonly data: PrivateData;
  readonly request: ApplyRequest;
  readonly session: Session;
}

/** Deletes an object while its lock is held. Returns a warning if the object had to stay on the host. */
async function remove(
  context: Context,
  { kind, prior, data, request, session }: Removal,
  progress: Progress & Required<Pick<Progress, "stopping" | "note">>,
): Promise<Diagnostic | undefined> {
  // Remove the object as it was last applied, regardless of later drift.
  const applied = plainObject(lastApplied(request.prior, data));
  const decide = async () => {
    const found = await context.facts.read(session, kind, prior, "act");
    const now =
      found.state === "present"
        ? await withIntact(context.hashes, kind, applied, found.facts, data)
        : applied;
    return kind.remove(
      withRemovableMembers({ context, session, kind }, withClaims(kind, now, data), data),
      withDeclaredMembers({ context, session, kind }, prior, found),
      data.holderMade,
      goingOf(context, getHostIdentity(session), kind, decodePlanned(request.plannedPrivate)),
    );
  };
  const first = await decide();
  // Check again, because the read may have revealed that another instance wrote the same object under an alias.
  if (context.objects.isWrittenByAnother(getHostIdentity(session), kind, prior))
    return writtenByAnother(session, kind, prior);
  const isLate = await outwaitLeftRunning(session, first, progress);
  const operations = isLate ? await decide() : first;
  if (operations.length > 0) beginWriting(context, session);
  const host = getHostIdentity(session);
  context.objects.left(host, kind, prior);
  if (operations.length > 0) context.changedLocks.add(lockKey(context, session, kind, prior));
  recordRemovedMembers({ context, session, kind }, prior);
  const answers = await context.renewals.during(host, undefined, () =>
    perform(session, operations, progress),
  );
  if (kind.program !== undefined)
    expectGone(kind, prior, await context.facts.read(session, kind, prior, "verify"));
  return answers.some(({ stdout }) => stdout.toString() === keptResponse)
    ? leftBehind(kind, prior)
    : undefined;
}

const writtenByAnother = ({ login }: Session, kind: AnyStep, prior: PlainObject): Diagnostic =>
  warningDiagnostic(
    "object-not-deleted",
    "Object was not deleted",
    `${kind.id.of(prior)} on ${login.host} was kept, because this run has just written it for another step or for this step's replacement. Only the old entry was removed from the state.`,
  );

const leftBehind = (kind: AnyStep, prior: PlainObject): Diagnostic =>
  warningDiagnostic(
    "incomplete-removal",
    "Object was not completely removed",
    `${kind.id.of(prior)} was kept on the host because it has content that Conn3x did not create. It is no longer managed. Delete it manually if you do not need it.`,
  );
