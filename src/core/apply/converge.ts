/** @module Brings a managed object, such as a file or package, into its desired state and verifies the result. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { addsFilePart, type Claim } from "../../model/claim.ts";
import { listDirectories, ownObject } from "../../model/created-keys.ts";
import { getFileKey, includesKey, type Key } from "../../model/key.ts";
import type { FileWrites, ReadResult } from "../../resources/framework/fact-query.ts";
import { getFacts } from "../../resources/framework/fact-query.ts";
import { withDefaults, withoutUndefined } from "../../resources/framework/hook-requests.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { CommandResponse, Operation } from "../../resources/framework/operation.ts";
import { metadataSettingNames } from "../../resources/framework/paths/settings.ts";
import { buildApplyOperations, observeObject } from "../../resources/framework/step-lifecycle.ts";
import { isSharedSecret } from "../../resources/framework/text/secret-form.ts";
import type { ChangeContext } from "../../revision/decide-instance-action.ts";
import type { IdleReason } from "../../revision/forecast.ts";
import { getFields } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { getRecordedResults } from "../../values/schema/attribute-flags.ts";
import { isObservable } from "../../values/schema/schema.ts";
import { findIgnoredOnAdoption, preserveIgnoredSettings } from "../adoption/ignored-settings.ts";
import {
  assertPlannedRecipient,
  isMissingObject,
  missingObjectError,
  plansAdoption,
} from "../adoption/verify-adopted-object.ts";
import { requestCopies } from "../copies/request-copies.ts";
import { assertKeepsUnseenFiles } from "../covers/pending-cover.ts";
import { protectStepSecrets } from "../exposure/protect-step-secrets.ts";
import { isSkippedInImage } from "../hosts/image-hosts.ts";
import { waitForEarlierCommands } from "../operations/still-running-commands.ts";
import { isImplicitDirectory } from "../ownership/created-directories.ts";
import { getUpdateOwnership, isWrittenByAnother, leavesPriorObject } from "../ownership/get-ownership.ts";
import { getHostRecord, listClaimsOnHost } from "../ownership/step-scope.ts";
import { type CheckedPath, checkPaths } from "../path-rule/check-paths.ts";
import { enforcePathRule } from "../path-rule/enforce-path-rule.ts";
import { InstanceFailure } from "../provider-context.ts";
import { belongsToInstance, exactNames } from "../read/step-facts.ts";
import type { EditedFileRecords } from "../stored/edited-file-records.ts";
import { createdObject, decodePrivate } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { lockKey } from "./apply-lock.ts";
import { changeObject } from "./change-object.ts";
import type { DecodedStep } from "./decoded-step.ts";
import { findPrefetched, getPrefetchDirectory } from "./prefetch-directory.ts";
import { repeatOnConflict } from "./repeat-on-conflict.ts";
import { getPlannedRemovals } from "./resource-hook-inputs.ts";
import { determineUpdateChanges } from "./update-causes.ts";
import { verifyObject } from "./verify-object.ts";

/** The state of a managed object, such as a file or package, after its step has been applied. */
export interface ConvergeResult {
  readonly facts: unknown;
  readonly exact: ReadonlyMap<string, string>;
  readonly observed: PlainObject;
  /** The result of `execution.result`. */
  readonly outcome: { readonly attributes: PlainObject; readonly changed: boolean } | undefined;
  /** Set if the step has performed no operation, and no other process has made its change since the step began. */
  readonly idle?: IdleReason | undefined;
  /** The number of steps whose changes were made together with this one, including itself. Defaults to 1. */
  readonly transactionSize?: number;
  /** The delivered files that later steps edit. */
  readonly editedFiles?: EditedFileRecords;
}

/**
 * Runs the operations that bring an object into the desired state, and verifies the result.
 * @param before the facts that were read before the apply
 * @throws InstanceFailure if an operation or the verification fails
 */
export async function converge(work: DecodedStep, before: ReadResult<unknown>): Promise<ConvergeResult> {
  if (isOnlyRecorded(work)) return recordedResult(work, before);
  return repeatOnConflict(work.context.stopping, async (isRepeated) =>
    isRepeated
      ? { ...(await convergeOnce(work, await readBeforeApply(work))), idle: undefined }
      : convergeOnce(work, before),
  );
}

async function convergeOnce(work: DecodedStep, before: ReadResult<unknown>): Promise<ConvergeResult> {
  const first = await decideOperations(work, before, work.pathCheck.paths);
  const hasWaited = await waitForEarlierCommands(work.session, first.operations, work.progress);
  const { found, desired, operations, changing } = hasWaited
    ? await decideOperations(work, await readBeforeApply(work), work.pathCheck.paths)
    : first;
  if (operations.length === 0 && found.state === "present" && work.kind.program === undefined) {
    const result = unchangedResult(work, desired, found.facts, changing);
    // The command that the step has waited for may have made the change, and has not notified the handlers.
    return hasWaited ? { ...result, idle: undefined } : result;
  }
  await requestCopies(work, { desired, found, operations });
  const { responses, after } = await performAndRead(
    work,
    desired,
    operations,
    getFileWrites(found, operations),
  );
  const idle = first.operations.length === 0 ? "up_to_date" : undefined;
  return { ...verifiedResult(work, desired, responses, after, changing), idle };
}

/** Returns the error for a step that `-adopt` required to be up to date, but that needs an operation. */
export const outdatedOnboardingError = (kind: StepKind, desired: PlainObject): Diagnostic =>
  errorDiagnostic(
    "host-changed-since-plan",
    "Host has changed since the plan",
    `The ${kind.name} ${formatId(kind, desired)} is no longer up to date. Conn3x did not change it, because the plan relied on it to record commands without running them. Create a new plan, then apply it.`,
  );

/** Checks whether `-adopt` records a command or reboot as done (rule C18), or an image skips the step. */
export const isOnlyRecorded = ({ kind, desired, request }: DecodedStep): boolean =>
  request.decision?.onboarding?.outcome === "recorded" || isSkippedInImage(kind, desired);

const recordedResult = ({ kind }: DecodedStep, found: ReadResult<unknown>): ConvergeResult => ({
  facts: found.state === "present" ? found.facts : undefined,
  observed: {},
  exact: new Map(),
  outcome: { attributes: getRecordedResults(kind.schema), changed: true },
  idle: "not_needed",
});

/** Reads the object of a step, and checks its paths in the same round trip. */
export async function readBeforeApply(work: DecodedStep): Promise<ReadResult<unknown>> {
  const { context, session, kind, desired, request } = work;
  const [found, paths] = await Promise.all([
    context.facts.read(session, kind, desired, "act"),
    checkPaths(context, session, kind.schema, plainObject(request.config)),
  ]);
  work.pathCheck.paths = paths;
  return found;
}

export const readAfterApply = (
  { context, session, kind }: DecodedStep,
  desired: PlainObject,
  writes?: FileWrites<unknown>,
): Promise<ReadResult<unknown>> => context.facts.read(session, kind, desired, "verify", writes);

/** Returns undefined if the object is new or an operation is not a file write, because a script can affect any path. */
const getFileWrites = (
  found: ReadResult<unknown>,
  operations: readonly Operation[],
): FileWrites<unknown> | undefined =>
  found.state === "present" && operations.every((operation) => operation.do === "put")
    ? { before: found.facts, paths: operations.map(({ path }) => path) }
    : undefined;

/**
 * Checks whether a failed step may have performed all its operations, so that the next plan would find nothing to do.
 * A plan makes no such forecast for a command or a plug-in program.
 */
export async function mayHaveConverged(work: DecodedStep, found: ReadResult<unknown>): Promise<boolean> {
  if (work.kind.program !== undefined || !isObservable(work.kind.schema)) return false;
  return decideOperations(work, found).then(
    ({ operations }) => operations.length === 0,
    () => false,
  );
}

/**
 * Computes the operations that bring the object from its observed state to the desired state. Also returns the desired
 * settings that were used.
 * @param paths the paths that were checked together with the read, if the operations are going to be performed
 */
export async function decideOperations(
  work: DecodedStep,
  found: ReadResult<unknown>,
  paths?: readonly CheckedPath[],
) {
  const { kind, request, stored, data } = work;
  const removals = getPlannedRemovals(work, work.plannedData);
  const changing = stored && (await determineUpdateChanges(work));
  work.progress.changing = changing;
  const preserved = findPreservedSettings(work, found);
  if (stored === undefined && work.creation.wasMissing === undefined) {
    const exists = found.state === "present" && belongsToInstance(kind, found.facts, work.desired);
    work.creation.wasMissing = !exists;
  }
  const desired =
    found.state === "present"
      ? preserveIgnoredSettings(kind, withCurrentMetadata(work, found.facts), found.facts, preserved)
      : work.desired;
  const wanted = buildApplyOperations(kind, {
    object: desired,
    found,
    prior: stored,
    leavesPrior: leavesPriorObject(kind, { ...request, kept: listKeptObjects(work) }),
    changing,
    removals,
    prefetched: kind.execution?.prefetch ? await findPrefetched(work) : getPrefetchDirectory(work),
    ownership: stored && getUpdateOwnership(work, { ...request, data, facts: getFacts(found) }),
    isImplicitDirectory: (path) => isImplicitDirectory(work, path),
  });
  const keepsRevision = typeof plainObject(request.planned).revision === "string";
  const allowed = paths === undefined ? wanted : await protectStepSecrets(work, getFacts(found), wanted);
  const operations = enforcePathRule(
    { kind, found, operations: allowed, isNew: stored === undefined, keepsRevision },
    paths ?? [],
  );
  assertKeepsUnseenFiles(work, found, operations);
  if (operations.length > 0) assertMayChange(work, desired, found);
  return { found, desired, operations, changing };
}

/**
 * Checks that the plan allows a step to change its host. An object that already matches the configuration needs none of
 * these checks.
 * @throws InstanceFailure if the plan does not allow the change
 */
function assertMayChange(work: DecodedStep, desired: PlainObject, found: ReadResult<unknown>): void {
  const { kind, request } = work;
  assertPlannedRecipient(kind, request, desired, getFacts(found));
  if (request.decision?.onboarding?.outcome === "required")
    throw new InstanceFailure(outdatedOnboardingError(kind, desired));
  const isAdoption = plansAdoption(request.decision) && work.isCreate;
  if (!isAdoption || !isMissingObject(kind, desired, found)) return;
  if (writesChangedFile(work) || followsRemovedEntry(work)) return;
  throw new InstanceFailure(missingObjectError(kind, desired));
}

/** Plain OpenTofu has no review of the plan, but another step may have applied the previous object in this run. */
function listKeptObjects(work: DecodedStep): readonly Key[] {
  const isUnreviewedUpdate = work.stored !== undefined && work.context.engine === "standalone";
  if (isUnreviewedUpdate && isWrittenByAnother(work, work.request.prior)) return [ownObject];
  return work.request.kept ?? [];
}

/**
 * Checks whether the step writes a file, or an entry such as an authorized key in a file, that another change has
 * already edited during this run. That edit may have deleted the entry or the emptied file, so the step must be allowed
 * to create it rather than fail because there is nothing to adopt. The check also matches a few resource types that do
 * not edit files, such as `alternatives`.
 */
export function writesChangedFile(work: DecodedStep): boolean {
  const key = work.kind.removal?.dataLoss ? undefined : lockKey(work, work.desired);
  const writesFile = ({ role, edit }: Claim) => role === "creates-if-missing" || edit !== undefined;
  if (key === undefined || !work.listClaims().some(writesFile)) return false;
  return getHostRecord(work).instances.some(({ stage, prior, planned, kind }) => {
    if (stage !== "applied" && stage !== "deleted") return false;
    const changed = stage === "applied" ? planned : prior;
    return changed !== undefined && lockKey({ ...work, kind }, plainObject(changed)) === key;
  });
}

/** Checks whether this run has removed an entry from the step's file. The lock of a key step does not name that file. */
function followsRemovedEntry(work: DecodedStep): boolean {
  const files = work.listClaims().flatMap(({ key, edit }) => (edit === undefined ? [] : [getFileKey(key)]));
  const isInFile = (claim: Claim) => addsFilePart(claim) && includesKey(files, getFileKey(claim.key));
  return getHostRecord(work).instances.some(
    ({ stage, prior, kind }) =>
      stage === "deleted" && listClaimsOnHost({ ...work, kind }, prior).some(isInFile),
  );
}

/**
 * Returns the result for a step whose host is already up to date. Nothing was changed, so the host is not read again
 * for verification.
 */
export function unchangedResult(
  work: DecodedStep,
  desired: PlainObject,
  facts: unknown,
  changing?: ChangeContext,
): ConvergeResult {
  const { kind } = work;
  const observed = observeObject(kind, desired, facts);
  return {
    facts,
    observed,
    exact: exactNames(kind, facts, observed),
    outcome: getResult(work, desired, [], changing),
    idle: kind.execution?.result === undefined ? "up_to_date" : "not_needed",
  };
}

/**
 * Verifies an object after its operations have run, and returns the result.
 * @throws InstanceFailure if the object is not in the desired state
 */
export const verifiedResult = (
  work: DecodedStep,
  desired: PlainObject,
  responses: readonly CommandResponse[],
  after: ReadResult<unknown>,
  changing?: ChangeContext,
): ConvergeResult => ({
  ...verifyObject(work.kind, desired, after, work.progress.hidesOutput === true),
  outcome: getResult(work, desired, responses, changing),
});

function getResult(
  { kind, stored }: DecodedStep,
  desired: PlainObject,
  responses: readonly CommandResponse[],
  changing?: ChangeContext,
): ConvergeResult["outcome"] {
  if (kind.execution?.result === undefined) return undefined;
  const prior = stored && withDefaults(kind, stored);
  const { attributes, changed } = kind.execution.result({
    settings: withDefaults(kind, desired),
    prior,
    responses,
    changing,
  });
  return { attributes: withoutUndefined(attributes), changed };
}

/**
 * Runs a step's operations and then reads the host again for verification. If possible, the read is sent without
 * waiting for the last operation to finish, which saves a round trip.
 */
async function performAndRead(
  work: DecodedStep,
  desired: PlainObject,
  operations: readonly Operation[],
  writes: FileWrites<unknown> | undefined,
): Promise<{ readonly responses: readonly CommandResponse[]; readonly after: ReadResult<unknown> }> {
  let early: Promise<ReadResult<unknown>> | undefined;
  const responses = await changeObject(work, desired, operations, (ordered) => {
    // A read on a separate SSH channel could overtake the queued operations.
    if (work.kind.read.query.ownChannel !== undefined) return;
    early = readAfterApply({ ...work, session: ordered }, desired, writes);
    // Prevent an unhandled rejection, because this read is never awaited if an operation fails.
    early.catch(() => undefined);
  });
  return { responses, after: await (early ?? readAfterApply(work, desired, writes)) };
}

/**
 * Replaces the unset mode, owner and group in an update of a path with their current values. The plan has copied them from
 * the host, but an earlier step, such as an `acl`, may have changed them since.
 */
function withCurrentMetadata(work: DecodedStep, facts: unknown): PlainObject {
  const { kind, desired, request } = work;
  // Another user may have replaced the file since the plan, in order to receive its secret.
  if (work.isCreate || kind.occupies.reach !== "paths" || isSharedSecret(desired, facts)) return desired;
  const config = getFields(request.config);
  const prior = plainObject(request.prior);
  const copied = metadataSettingNames.filter(
    (name) =>
      kind.schema.attributes[name]?.observed &&
      config?.get(name)?.data === null &&
      desired[name] !== null &&
      desired[name] === prior[name],
  );
  if (copied.length === 0 || !belongsToInstance(kind, facts, desired)) return desired;
  const observed = observeObject(kind, desired, facts);
  const current = copied.map((name) => [name, observed[name] ?? desired[name]!]);
  return { ...desired, ...Object.fromEntries(current) };
}

/**
 * Returns the settings that must keep their current values on the host. For a create, the first read decides whether the
 * object is adopted, because later reads can find an object that the step itself has begun to create.
 */
function findPreservedSettings(work: DecodedStep, found: ReadResult<unknown>): ReadonlySet<string> {
  const { kind, desired, request, creation } = work;
  if (!work.isCreate) return work.ignored;
  if (creation.preserved !== undefined) return creation.preserved;
  const isOwnObject = continuesOwnObject(work) || (found.state === "present" && isNewParent(work));
  creation.preserved = isOwnObject ? new Set() : findIgnoredOnAdoption(kind, request.planned, desired, found);
  return creation.preserved;
}

/** Checks whether an earlier step of this apply has created the directory of a `directory` step, as the parent of its own object. */
const isNewParent = (work: DecodedStep): boolean =>
  createdObject(work.data) &&
  listDirectories(work.listClaims().map(({ key }) => key)).some((path) =>
    getHostRecord(work).createdDirectories.has(path),
  );

/** Checks whether a create finds an object that Conn3x created, in an interrupted apply or for the replaced instance. */
export function continuesOwnObject({ kind, request, plannedData }: DecodedStep): boolean {
  const { begun = false, replaced } = plannedData;
  const inherits = replaced !== undefined && includesKey(request.kept ?? [], ownObject);
  return begun || (inherits && createdObject(decodePrivate(kind.schema, replaced)));
}
