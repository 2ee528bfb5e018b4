/** @module Destroys a step's resource, which may delete the managed file, package or other object from the host. */

import { type Diagnostic, hasErrors, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getSshBlock, mayBeClone } from "../../host/login/index.ts";
import { script } from "../../host/shell/script.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { listDirectories, ownObject } from "../../model/created-keys.ts";
import { includesKey } from "../../model/key.ts";
import { getFacts } from "../../resources/framework/fact-query.ts";
import { withDefaults } from "../../resources/framework/hook-requests.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { keptResponse, type Operation, type ScriptOperation } from "../../resources/framework/operation.ts";
import { getPathTraits } from "../../resources/framework/paths/path-traits.ts";
import { isDeclaredAbsent } from "../../resources/framework/settings.ts";
import { buildDeleteOperations } from "../../resources/framework/step-lifecycle.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { isNull } from "../../values/value.ts";
import { changeHost, getHousekeepingWriter } from "../change/change-host.ts";
import { buildRecordDeletion } from "../change/change-records.ts";
import { createProgress, type HostChange } from "../change/host-change.ts";
import { settle } from "../concurrency.ts";
import { checkUnmount, wasUnmounted } from "../covers/unmount-in-place.ts";
import { restoreCredentials, undeletableError } from "../credentials/restore-credentials.ts";
import { mayBeUnconfirmed, rollBackAbandoned } from "../guards/abandoned-change.ts";
import { findChangeToProtect, findDeclaredChange } from "../guards/change-to-protect.ts";
import { makesLastingChanges } from "../guards/kind-safeguards.ts";
import { isConnectionFailure } from "../hosts/host-diagnostics.ts";
import { hasUndeclaredSecrets } from "../hosts/undeclared-secrets.ts";
import { concealLaterEdits } from "../later-edits/conceal-edits.ts";
import { editsDeliveredFile } from "../later-edits/plan-edits.ts";
import { keepsModifiedContent } from "../objects/ignored-content.ts";
import { isIsolated } from "../objects/is-isolated.ts";
import { getKeepReason } from "../objects/object-removal.ts";
import { applyDiagnostic } from "../operations/partial-failure.ts";
import { performOperations } from "../operations/perform-operations.ts";
import { waitForEarlierCommands } from "../operations/still-running-commands.ts";
import { findClaimingPackage, releaseClaimedFile } from "../ownership/claiming-package.ts";
import { releaseDirectories, removeUnusedDirectories } from "../ownership/created-directories.ts";
import { getRemovalOwnership, isWrittenByAnother } from "../ownership/get-ownership.ts";
import { withHandOver } from "../ownership/hand-over.ts";
import { handOverKeptKeys } from "../ownership/origin-records.ts";
import { getHostRecord, listClaimsOnHost, recordGone } from "../ownership/step-scope.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import { findSession, getSession, type ProviderContext } from "../provider-context.ts";
import { discardOrphanedFiles, recordLeftVersions } from "../restore/index.ts";
import { isAnotherMachine } from "../stored/machine-id.ts";
import { decodePlanned } from "../stored/planned-private-data.ts";
import { decodePrivate, lastApplied, type PrivateData } from "../stored/private-data.ts";
import { hasSecretForm, withRecoveredSecrets } from "../stored/write-only-settings.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { assertNotStopped, withStepLocks } from "./apply-lock.ts";
import { deletedResponse, failureResponse, prependDiagnostics } from "./apply-response.ts";
import { changeObject } from "./change-object.ts";
import { assertUnchangedSincePlan } from "./preflight-check.ts";
import { repeatOnConflict } from "./repeat-on-conflict.ts";
import { getPlannedRemovals, withExplicitSettingsOnly } from "./resource-hook-inputs.ts";
import { verifyRemoval } from "./verify-object.ts";

/**
 * Destroys a step's resource. `getKeepReason` decides whether the managed object, such as a file, is deleted.
 */
export async function removeStep(
  context: ProviderContext,
  kind: StepKind,
  request: ApplyRequest,
): Promise<ApplyResponse> {
  if (wasSkipped(getFields(request.prior))) return deletedResponse(request);
  const planned = decodePrivate(kind.schema, request.plannedPrivate);
  if (includesKey(request.kept ?? [], ownObject)) {
    if (context.engine !== "embedded" && !request.isRecreated)
      await handOverKeptKeys(context, kind, request, { ...planned, kept: [ownObject] });
    return { ...deletedResponse(request), kept: true };
  }
  const data = request.keepsAccess ? { ...planned, keepsAccess: true } : planned;
  const response = withoutIgnoredErrors(
    context,
    kind,
    request,
    await removeObject(context, kind, request, data),
  );
  // A step that becomes skipped still needs its record if this run is killed too.
  const isEvidence = data.unsettled === true && !isNull(request.planned);
  if (hasErrors(response.diagnostics) || isEvidence) return response;
  await removeChangeRecords(context, request, data);
  await handOverKeptKeys(context, kind, request, data);
  return prependDiagnostics(await discardOrphanedFiles(context, request), response);
}

/** Completes a failed removal with warnings if the step allows that. See `RemovalHooks.ignoresErrors`. */
function withoutIgnoredErrors(
  context: ProviderContext,
  kind: StepKind,
  request: ApplyRequest,
  response: ApplyResponse,
): ApplyResponse {
  if (!hasErrors(response.diagnostics) || response.diagnostics.some(isConnectionFailure)) return response;
  const prior = withDefaults(kind, plainObject(request.prior));
  if (!kind.removal?.ignoresErrors?.({ prior }) || !isIsolated(context, kind, request)) return response;
  const diagnostics = response.diagnostics.map((one): Diagnostic => ({ ...one, severity: "warning" }));
  return { ...deletedResponse(request), kept: true, diagnostics };
}

/** A host that cannot be reached keeps the records, which is harmless. */
async function removeChangeRecords(
  context: ProviderContext,
  request: ApplyRequest,
  data: PrivateData,
): Promise<void> {
  const deletion = buildRecordDeletion(request.prior, data);
  const session = deletion && findSession(context, request.login ?? getSshBlock(request.prior));
  if (session === undefined || context.machines.hasFailed(session)) return;
  const writer = getHousekeepingWriter(session);
  if (writer.runBeforeNextChange)
    await settle(writer.mutate(deletion!, { purpose: "delete the step's change record" }));
}

async function removeObject(
  context: ProviderContext,
  kind: StepKind,
  request: ApplyRequest,
  data: PrivateData,
): Promise<ApplyResponse> {
  if (getKeepReason(kind, plainObject(request.prior), data, request.planned) !== undefined)
    return deletedResponse(request);
  const refusal = checkUnmount(context, request);
  if (refusal !== undefined) return failureResponse(request, refusal);
  const instance = { prior: request.prior, private: request.plannedPrivate, config: request.config };
  const restored = await restoreCredentials(context, kind, instance, "delete");
  const prior = plainObject(restored.object);
  if (restored.isIncomplete)
    return restored.missing.length === 0 || isDeclaredAbsent(prior)
      ? deletedResponse(request)
      : failureResponse(request, undeletableError(kind, restored));
  // The step that delivers the file has already restored it. Removing the edit again could delete delivered content.
  if (
    getPathTraits(kind.schema).amends === "content" &&
    editsDeliveredFile(context, kind, request.prior, "restored")
  )
    return deletedResponse(request);
  const hidesOutput = hasUndeclaredSecrets(kind.schema, request) || hasSecretForm(kind, request.prior);
  const progress = createProgress(context, request, hidesOutput);
  const { warnings } = progress;
  try {
    const session = getSession(context, request.login ?? getSshBlock(request.prior));
    const scope = { context, session, kind };
    const onOtherMachine = {
      ...deletedResponse(request),
      diagnostics: [otherMachineWarning(session, kind, prior)],
    };
    if (context.walk.removals.isOnReplacedMachine(request.prior)) return onOtherMachine;
    const isInPlace = !isNull(request.planned) && !request.decision?.removesFirst;
    if (isInPlace && wasUnmounted(scope, request.prior))
      return { ...deletedResponse(request), kept: true, diagnostics: [unmountedWarning(kind, prior)] };
    const [machine] = await Promise.all([
      context.machines.getId(session),
      assertUnchangedSincePlan(scope, request),
    ]);
    // A different machine has nothing that this instance created.
    const hasNewAddress = mayBeClone(getSshBlock(request.prior), request.login, data.readAt);
    if (isAnotherMachine(data.machine, machine, hasNewAddress)) return onOtherMachine;
    const removal: Removal = {
      context: concealLaterEdits(context, kind, request.prior, request.prior, request.plannedPrivate),
      request: { ...request, prior: restored.object },
      ...{ session, kind, prior, data, progress, action: "remove", changeRecord: undefined },
    };
    const left = await withHandOver(scope, request.prior, data.created, () =>
      withStepLocks([[removal, prior, listClaimsOnHost(scope, request.prior)]], () =>
        repeatOnConflict(context.stopping, () => removeLocked(removal)),
      ),
    );
    return prependDiagnostics(
      warnings,
      left === undefined
        ? deletedResponse(request)
        : { ...deletedResponse(request), kept: true, diagnostics: left },
    );
  } catch (error) {
    return prependDiagnostics(warnings, failureResponse(request, applyDiagnostic(kind, error, progress)));
  }
}

interface Removal extends HostChange {
  readonly kind: StepKind;
  readonly prior: PlainObject;
  readonly data: PrivateData;
}

/**
 * Deletes a managed object, such as a file, from the host. The caller must hold the step's lock. If the object
 * stays, returns the warnings about that. There are none if a package, an application or another instance now has it.
 */
async function removeLocked(scope: Removal): Promise<readonly Diagnostic[] | undefined> {
  const { context, kind, prior, data, request, session, progress } = scope;
  assertNotStopped(context);
  if (isWrittenByAnother(scope, request.prior)) return [];
  // Use the last applied settings to identify the object to remove, because the refreshed settings may include drift.
  const applied = plainObject(lastApplied(request.prior, data));
  if (mayBeUnconfirmed(scope, prior, await findDeclaredChange(scope, prior))) await rollBackAbandoned(scope);
  const hasDirectories = listDirectories(data.created).length > 0;
  const decide = async () => {
    const [found, owned] = await Promise.all([
      context.facts.read(session, kind, prior, "remove"),
      releaseClaimedFile(context, session, kind, prior, data),
    ]);
    const now =
      found.state === "present"
        ? await withRecoveredSecrets(context.hashes, kind, applied, found.facts, data)
        : applied;
    const removal = buildDeleteOperations(kind, {
      prior: withExplicitSettingsOnly(kind, now, data),
      found,
      removals: getPlannedRemovals(scope, decodePlanned(request.plannedPrivate)),
      ownership: getRemovalOwnership(scope, { ...request, data: owned, facts: getFacts(found) }),
    });
    return hasDirectories ? removal.map(withStableWorkKey) : removal;
  };
  const [first, claimant, isModified] = await Promise.all([
    decide(),
    findClaimingPackage(context, session, kind, prior),
    keepsModifiedContent(scope, request, data, "remove"),
  ]);
  if (claimant !== undefined || isModified) return [];
  // Check again whether another step has just written this object. Reading the host may have revealed that two paths
  // refer to the same file through a symlink.
  if (isWrittenByAnother(scope, request.prior)) return [];
  const hasWaited = await waitForEarlierCommands(session, first, progress);
  const operations = hasWaited ? await decide() : first;
  recordGone(scope, request.prior, data, "deleted");
  const successors = kind.removal?.findSuccessors && decodePlanned(request.plannedPrivate).shown;
  for (const key of successors ?? []) getHostRecord(scope).successors.add(key);
  releaseDirectories(scope, request.prior, data);
  const cleanup = removeUnusedDirectories(scope, request.prior, data);
  // An automatic rollback restores files into their directories, which must therefore outlast a protected change.
  const combined =
    cleanup && hasDirectories && (await findChangeToProtect(scope, prior, operations)) === undefined
      ? appendCleanup(operations, cleanup)
      : undefined;
  const responses = await changeObject(scope, prior, combined ?? operations).catch(async (error: unknown) => {
    await recordLeftVersions(scope, error);
    throw error;
  });
  await recordLeftVersions(scope);
  if (operations.length > 0 && makesLastingChanges(kind.type))
    context.restores.recordLastingChange(session, kind);
  if (kind.program !== undefined)
    verifyRemoval(kind, prior, await context.facts.read(session, kind, prior, "verify"));
  // Concurrent removals may have released more directories in the meantime.
  const remaining = removeUnusedDirectories(scope, request.prior, data);
  if (remaining && !(combined && remaining.script.text === cleanup?.script.text))
    await changeHost([scope], (writer) => performOperations(writer, [remaining], progress));
  return responses.some(({ stdout }) => stdout.toString() === keptResponse)
    ? [incompleteRemovalWarning(kind, prior)]
    : undefined;
}

/** Lets a later run recognise a script that is still running, whether or not {@link appendCleanup} has extended it. */
const withStableWorkKey = (operation: Operation): Operation =>
  operation.do === "script" ? { work: operation.script.text, ...operation } : operation;

/**
 * Appends the removal of directories to the last operation, or returns undefined if that operation is not a script. If a run
 * were killed between the two, the next refresh would drop the instance together with its record of the directories.
 */
function appendCleanup(
  operations: readonly Operation[],
  cleanup: ScriptOperation,
): readonly Operation[] | undefined {
  const last = operations.at(-1);
  if (last?.do !== "script") return undefined;
  // `|| exit` would disable `set -e` inside the subshell.
  const both = script`(
${last.script}
)
c3x_status=$?
[ "$c3x_status" = 0 ] || exit "$c3x_status"
${cleanup.script}`;
  return operations.with(-1, { ...last, script: both });
}

const notDeletedWarning = (id: string, explanation: string): Diagnostic =>
  warningDiagnostic("object-not-deleted", `Object was not deleted: ${id}`, `${id} ${explanation}`);

const otherMachineWarning = ({ login }: ReadOnlySession, kind: StepKind, prior: PlainObject): Diagnostic =>
  notDeletedWarning(
    formatId(kind, prior),
    `was only removed from the state, because ${login.host} is now another machine. If the previous machine still exists and you do not need the object, delete it there manually.`,
  );

const unmountedWarning = (kind: StepKind, prior: PlainObject): Diagnostic =>
  notDeletedWarning(
    formatId(kind, prior),
    `was kept, because this run has already unmounted its file system. It is no longer managed. If you do not need it, mount the file system and delete it manually.`,
  );

const incompleteRemovalWarning = (kind: StepKind, prior: PlainObject): Diagnostic =>
  warningDiagnostic(
    "incomplete-removal",
    `Object was not completely removed: ${formatId(kind, prior)}`,
    `${formatId(kind, prior)} still had other content when this step was removed, and is no longer managed. If the rest of the run does not delete it and you do not need it, delete it manually.`,
  );
