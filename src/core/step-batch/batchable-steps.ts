/** @module Selects the steps that can be applied in one step batch, and determines their operations. */

import { getFacts, type ReadResult } from "../../resources/framework/fact-query.ts";
import { toConfigRequest, toObjectRequest } from "../../resources/framework/hook-requests.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import { listSecrets } from "../../resources/framework/secrets/step-secrets.ts";
import {
  type BatchStep,
  type PreparedBatchStep,
  resolveLockKey,
} from "../../resources/framework/step-batch.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { isWithin } from "../../values/host-path.ts";
import { getFields } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { Value } from "../../values/value.ts";
import { lockKey } from "../apply/apply-lock.ts";
import { decideOperations, isOnlyRecorded } from "../apply/converge.ts";
import { type DecodedStep, decodeStep } from "../apply/decoded-step.ts";
import { hasMoved } from "../apply/moved-instance.ts";
import { type StartedStep, startStep } from "../apply/started-step.ts";
import type { HostChange } from "../change/host-change.ts";
import { requestCopies } from "../copies/request-copies.ts";
import { hasPendingRollback, isGuardedObject } from "../guards/abandoned-change.ts";
import { findChangeToProtect } from "../guards/change-to-protect.ts";
import type { GuardedChange, GuardedStep } from "../guards/find-guarded-change.ts";
import {
  findServicesOfObject,
  hasOwnRollback,
  isNetworkObject,
  repeatsPathChecks,
} from "../guards/kind-safeguards.ts";
import { isFullySaved } from "../guards/protect-change.ts";
import { hasUndeclaredSecrets } from "../hosts/undeclared-secrets.ts";
import { hasLaterEdits } from "../later-edits/conceal-edits.ts";
import { prepareForPipeline } from "../operations/pipeline-operations.ts";
import { getHostRecord } from "../ownership/step-scope.ts";
import { findRefusal } from "../path-rule/check-paths.ts";
import { isGuarded } from "../path-rule/list-declared-paths.ts";
import type { ApplyRequest } from "../provider.ts";
import { InstanceFailure, type ProviderContext } from "../provider-context.ts";
import { findRestoredMarker, listOverwrittenStores, listStores, savesFiles } from "../restore/index.ts";
import type { QueueKey } from "./batch-queue.ts";
import { predictInBatch } from "./predict-in-batch.ts";

/** A step or a removal in a batch, together with its operations. */
export interface BatchMember<Work = GuardedStep & HostChange> extends PreparedBatchStep {
  readonly work: Work;
  /** The guarded objects that the operations change. */
  readonly guarded: GuardedChange | undefined;
}

export type BatchedStep = BatchMember<StartedStep>;

/**
 * Returns a value that is equal for the steps that can save their files with one request, or undefined if the step cannot
 * be batched. They all save before the first one writes. That resets the marker of a restored change even
 * if the batch fails before its step, so such a step shares a batch only for a common file.
 */
function getSavingScope(step: GuardedStep, object: PlainObject, instance: Value): string | undefined {
  // Only a step that is applied alone starts the timer of a network file.
  if (findServicesOfObject(instance).length > 0) return undefined;
  if (!savesFiles(step.kind, instance)) return "";
  if (isNetworkObject(instance)) return undefined;
  const mayBeRestored =
    !step.context.machines.isIdentified(step.session) || findRestoredMarker(step, instance) !== undefined;
  const isTransaction = step.kind.execution!.batch!.merge !== undefined;
  const file = mayBeRestored || isTransaction ? lockKey(step, object) : "";
  return `${file} ${listStores(instance)}`;
}

/**
 * Checks whether a step can share a batch with steps of another saving scope. Only a pipeline saves in the order of its
 * steps. The markers of an earlier run can require deletions, which would precede the whole batch.
 */
const canMixScopes = ({ context: { machines }, session, kind }: GuardedStep): boolean =>
  kind.execution!.batch!.merge === undefined &&
  machines.isIdentified(session) &&
  machines.getRestoreMarkers(session).length === 0;

/** Returns the key of the queue in which a change waits for its batch, or undefined if it cannot be batched. */
export async function findQueueKey(
  step: GuardedStep,
  object: PlainObject,
  instance: Value,
  isRemoval = false,
): Promise<QueueKey | undefined> {
  const group = step.kind.execution?.batch?.group({ ...toConfigRequest(step.kind, object), isRemoval });
  const saving = group && getSavingScope(step, object, instance);
  if (saving === undefined) return undefined;
  // All guarded changes of a host wait for one lock. The change itself reports a failed query.
  const isGuarded = await isGuardedObject(step, object).catch(() => false);
  const name = JSON.stringify([step.kind.type, group, saving]);
  if (!isGuarded && step.kind.execution!.batch!.spansLocks) return { name };
  const lock = isGuarded ? "" : lockKey(step, object);
  return lock === undefined ? undefined : { name, lock };
}

/**
 * Returns the leading steps of the list that may be batched together. This is a preliminary selection that does not
 * read the host.
 */
export function selectCandidates(
  context: ProviderContext,
  requests: readonly ApplyRequest[],
): readonly DecodedStep[] {
  const steps: DecodedStep[] = [];
  let batchScope: string | undefined;
  let isMixed = false;
  let allCanMix = true;
  for (const request of requests) {
    const work = toCandidate(context, request);
    if (work === undefined) break;
    const [first = work] = steps;
    if (work.session !== first.session) break;
    const scope = getSavingScope(work, work.desired, work.request.planned);
    batchScope ??= scope;
    if (scope === undefined) break;
    isMixed ||= scope !== batchScope;
    allCanMix &&= canMixScopes(work);
    if (isMixed && !allCanMix) break;
    steps.push(work);
  }
  return steps;
}

function toCandidate(context: ProviderContext, request: ApplyRequest): DecodedStep | undefined {
  const kind = context.kinds.get(request.type)!;
  if (kind.role !== "step" || wasSkipped(getFields(request.planned))) return undefined;
  // The later edits of a delivered file must be applied before the next step.
  if (hasLaterEdits(request.prior, request.planned)) return undefined;
  // Do not batch steps that are read over a separate SSH channel. The read that verifies a change could run before the
  // change itself.
  if (kind.read.query.ownChannel !== undefined) return undefined;
  // Do not merge a sensitive step into a shared transaction, because the other steps' error messages could leak its
  // values.
  const isTransaction = kind.execution!.batch!.merge !== undefined;
  if (isTransaction && hasUndeclaredSecrets(kind.schema, request)) return undefined;
  // A step that moves to another object must roll back the new one if it cannot remove the old one.
  const oldId = getFields(request.prior)?.get("id")?.data;
  const newId = getFields(request.planned)?.get("id")?.data;
  const changesId = Boolean(oldId) && oldId !== newId;
  if (isTransaction && changesId && !hasOwnRollback(kind)) return undefined;
  try {
    const step = decodeStep(context, kind, request);
    // Only a step that is applied alone continues a deferred removal.
    if (getHostRecord(step).deferredRemovals.size > 0) return undefined;
    if (listOverwrittenStores(step, request.planned).length > 0) return undefined;
    return hasMoved(step) || isOnlyRecorded(step) || step.plannedData.isHeld ? undefined : step;
  } catch (error) {
    if (error instanceof InstanceFailure) return undefined;
    throw error;
  }
}

/**
 * Reads the objects of the steps and determines their operations, up to the first step that cannot be batched.
 * @throws HostError if the host cannot be queried
 */
export async function decideMembers(candidates: readonly DecodedStep[]): Promise<readonly BatchedStep[]> {
  const isGuardedAt = await Promise.all(candidates.map((step) => isGuardedObject(step, step.desired)));
  // This query precedes the reads, so a rollback cannot end unnoticed after them.
  const [mayRollBack, steps] = await Promise.all([
    !isGuardedAt.includes(true) || hasPendingRollback(candidates[0]!.session),
    Promise.all(candidates.map(startStep)),
  ]);
  const members: BatchedStep[] = [];
  const changing: BatchedStep[] = [];
  const scopes = new Map(
    steps.map((work) => [work, getSavingScope(work, work.desired, work.request.planned)]),
  );
  for (const [i, work] of steps.entries()) {
    // Only a step that is applied alone recovers from the unconfirmed change of a killed run.
    const { begun } = work.plannedData;
    if (isGuardedAt[i] && (mayRollBack || begun)) break;
    if (begun && hasOwnRollback(work.kind)) break;
    // If determining the operations fails, the step is applied alone later and reports the error then.
    const member = await decideMember(work, changing).catch(() => undefined);
    if (member === undefined) break;
    const ofOtherScopes = changing.filter((other) => scopes.get(other.work) !== scopes.get(work));
    if (ofOtherScopes.some((other) => mustFollowRecord(member, other))) break;
    members.push(member);
    if (member.operations.length > 0) changing.push(member);
  }
  return members;
}

/**
 * Checks whether a step must wait for the end of the batch of an earlier step with another saving scope. The new versions
 * are recorded only then, so a restore would not notice that the later step has changed the same files.
 */
function mustFollowRecord(step: BatchedStep, earlier: BatchedStep): boolean {
  // Guarded changes form a transaction.
  if (earlier.guarded) return true;
  const path = resolveLockKey(step);
  const earlierPath = resolveLockKey(earlier);
  const areFiles = path.startsWith("/") && earlierPath.startsWith("/");
  if (!areFiles || path === earlierPath || isWithin(earlierPath, path)) return true;
  const isInside = isWithin(path, earlierPath);
  return isInside && savesFiles(earlier.work.kind, earlier.work.request.planned);
}

/** Returns a step or a removal as the batch hooks of its kind receive it. */
export function toBatchStep(
  { kind, request }: GuardedStep & HostChange,
  desired: PlainObject,
  found: ReadResult<unknown>,
): BatchStep {
  const key = kind.occupies.lock?.(toObjectRequest(kind, desired)) ?? "";
  return { type: kind.type, name: request.instance?.member, key, desired, found };
}

async function decideMember(
  work: StartedStep,
  earlier: readonly BatchedStep[],
): Promise<BatchedStep | undefined> {
  const step = toBatchStep(work, work.desired, work.found);
  const found = predictInBatch(work.kind, step, earlier);
  if (found === undefined) return undefined;
  const { paths } = work.pathCheck;
  // An earlier step that writes the same file may also give it another mode.
  const followsWrite = getFacts(found) !== getFacts(work.found);
  if (followsWrite && listSecrets(work.kind, work.desired).length > 0) return undefined;
  if (findRefusal(paths) !== undefined) return undefined;
  // An earlier step of the batch may open up a path. Guarded operations notice that, and so does a repeated check.
  const checksPathsAgain = paths.every(isGuarded) || repeatsPathChecks(work.kind);
  if (earlier.length > 0 && !checksPathsAgain) return undefined;
  const decided = await decideOperations(work, found, paths);
  const fitted = await fitIntoBatch(work, decided.desired, decided.operations, earlier);
  if (fitted === undefined) return undefined;
  if (fitted.operations.length === 0 && found.state !== "present") return undefined;
  await requestCopies(work, decided);
  if (copiesInTrial(work, fitted.operations)) return undefined;
  return { ...step, ...decided, ...fitted, work };
}

/** Checks whether an unconfirmed change must copy a file first. A merged script cannot do that for single steps. */
export const copiesInTrial = ({ progress }: HostChange, operations: readonly Operation[]): boolean =>
  Boolean(progress.pendingCopies?.size) && operations.some((one) => one.do === "trial");

/** Returns the operations as a batch runs them after those of `earlier`, or undefined if they must run alone. */
export async function fitIntoBatch(
  work: GuardedStep,
  object: PlainObject,
  decided: readonly Operation[],
  earlier: readonly BatchMember[],
): Promise<Pick<BatchMember, "operations" | "guarded"> | undefined> {
  const guarded = await findChangeToProtect(work, object, decided);
  // The test of a guarded change includes a new login.
  const needed = decided.filter((one) => {
    if (one.do !== "renew_logins") return true;
    return guarded === undefined && !affectsNoLogin(work, one.user);
  });
  // A rollback must undo the whole batch, so guarded changes share a batch only with each other. A slow script may
  // change more than the saved files, such as a home directory.
  const isUndone = (one: Operation) => one.do === "put" || (one.do === "script" && !one.dedicatedChannel);
  if (guarded && !(isFullySaved(guarded) && needed.every(isUndone))) return undefined;
  const differsInProtection = (other: BatchMember) => Boolean(other.guarded) !== Boolean(guarded);
  if (needed.length > 0 && earlier.some(differsInProtection)) return undefined;
  // A transaction would apply the later steps before it reports the refusal.
  if (needed.some((one) => one.do === "refuse")) return undefined;
  const canMerge = work.kind.execution!.batch!.merge !== undefined;
  const operations = await prepareForPipeline(needed);
  if (operations !== undefined) return { operations, guarded };
  return canMerge ? { operations: needed, guarded } : undefined;
}

const affectsNoLogin = ({ session }: GuardedStep, user: string | undefined): boolean =>
  user !== undefined && !session.access.all().some((access) => access.actsAs(user));
