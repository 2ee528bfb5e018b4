/** @module Destroys a step's resource, which may delete the managed file, package or other object from the host. */

import { type Diagnostic, hasErrors, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getSshBlock, mayBeClone } from "../../host/login/index.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { ownObject } from "../../model/created-keys.ts";
import { includesKey } from "../../model/key.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { getPathTraits } from "../../resources/framework/paths/path-traits.ts";
import { isDeclaredAbsent } from "../../resources/framework/settings.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { isNull } from "../../values/value.ts";
import { getHousekeepingWriter } from "../change/change-host.ts";
import { buildRecordDeletion } from "../change/change-records.ts";
import { createProgress } from "../change/host-change.ts";
import { settle } from "../concurrency.ts";
import { checkUnmount, wasUnmounted } from "../covers/unmount-in-place.ts";
import { restoreCredentials, undeletableError } from "../credentials/restore-credentials.ts";
import { ignoresRemovalErrors } from "../guards/kind-safeguards.ts";
import { isConnectionFailure } from "../hosts/host-diagnostics.ts";
import { hasUndeclaredSecrets } from "../hosts/undeclared-secrets.ts";
import { concealLaterEdits } from "../later-edits/conceal-edits.ts";
import { editsDeliveredFile } from "../later-edits/plan-edits.ts";
import { isIsolated } from "../objects/is-isolated.ts";
import { decideStoredRemoval, declaresGrants } from "../objects/object-removal.ts";
import { applyDiagnostic } from "../operations/partial-failure.ts";
import { withHandOver } from "../ownership/hand-over.ts";
import { handOverKeptKeys } from "../ownership/origin-records.ts";
import { assertUnchangedSincePlan } from "../preflight/preflight-check.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import { findSession, getSession, type ProviderContext } from "../provider-context.ts";
import { discardOrphanedFiles } from "../restore/index.ts";
import { removeOrDefer } from "../revocation/deferred-removals.ts";
import { removeInBatch } from "../step-batch/remove-in-batch.ts";
import { isAnotherMachine } from "../stored/machine-id.ts";
import { asReleased, decodePrivate, type PrivateData } from "../stored/private-data.ts";
import { hasSecretForm } from "../stored/write-only-settings.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { deletedResponse, failureResponse, prependDiagnostics } from "./apply-response.ts";
import type { Removal } from "./remove-object.ts";

/**
 * Destroys a step's resource. `decideRemoval` decides whether the managed object, such as a file, is deleted.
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
  const data = request.keepsAccess ? asReleased(planned) : planned;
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

/** Completes a failed removal with warnings if the step allows that. */
function withoutIgnoredErrors(
  context: ProviderContext,
  kind: StepKind,
  request: ApplyRequest,
  response: ApplyResponse,
): ApplyResponse {
  if (!hasErrors(response.diagnostics) || response.diagnostics.some(isConnectionFailure)) return response;
  if (!ignoresRemovalErrors(request.prior) || !isIsolated(context, kind, request)) return response;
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
  if (deletion === undefined) return;
  const session = findSession(context, request.login ?? getSshBlock(request.prior));
  if (session === undefined || context.machines.hasFailed(session)) return;
  const writer = getHousekeepingWriter(session);
  if (writer.runBeforeNextChange)
    await settle(writer.mutate(deletion, { purpose: "delete the step's change record" }));
}

async function removeObject(
  context: ProviderContext,
  kind: StepKind,
  request: ApplyRequest,
  data: PrivateData,
): Promise<ApplyResponse> {
  if (decideStoredRemoval(kind, plainObject(request.prior), data, request.planned).outcome === "keep")
    return deletedResponse(request);
  const refusal = checkUnmount(context, request);
  if (refusal !== undefined) return failureResponse(request, refusal);
  const instance = { prior: request.prior, private: request.plannedPrivate, config: request.config };
  const restored = await restoreCredentials(context, kind, instance, "delete");
  const prior = plainObject(restored.object);
  if (restored.isIncomplete) {
    if (restored.missing.length === 0 || isDeclaredAbsent(prior)) return deletedResponse(request);
    return failureResponse(request, undeletableError(kind, restored));
  }
  // The step that delivers the file has already restored it. Removing the edit again could delete delivered content.
  const isEdit = getPathTraits(kind.schema).amends === "content";
  if (isEdit && editsDeliveredFile(context, kind, request.prior, "restored")) return deletedResponse(request);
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
    const unfetched = await request.prefetchReplacement?.();
    if (unfetched !== undefined) return failureResponse(request, unfetched);
    const removal: Removal = {
      context: concealLaterEdits(context, kind, request.prior, request.prior, request.plannedPrivate),
      request: { ...request, prior: restored.object },
      session,
      kind,
      prior,
      data,
      progress,
      action: "remove",
      changeRecord: undefined,
    };
    const remove = declaresGrants(kind, prior, data) ? removeOrDefer : removeInBatch;
    const left = await withHandOver(scope, request.prior, data.created, () => remove(removal));
    if (left === undefined) return prependDiagnostics(warnings, deletedResponse(request));
    return prependDiagnostics(warnings, { ...deletedResponse(request), kept: true, diagnostics: left });
  } catch (error) {
    return prependDiagnostics(warnings, failureResponse(request, applyDiagnostic(kind, error, progress)));
  }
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
