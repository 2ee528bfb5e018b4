/** @module Saves the files of a step for the handlers that restore them, and records the step's result (rule C24). */
import { appendDetail } from "../../diagnostics/diagnostic.ts";
import { getRoute } from "../../host/login/index.ts";
import {
  leaveStep,
  type SavingStep,
  saveFiles,
  saveReturnedEdits,
} from "../../host/shell/restore/restore-store.ts";
import { lines, script } from "../../host/shell/script.ts";
import { PipelineAbortedError, type RequestPipeline } from "../../host/ssh/index.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { parseLaterEdits } from "../../resources/framework/later-edits.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import { usesSecretForm } from "../../resources/framework/text/secret-form.ts";
import { isMarkedAsPending } from "../../revision/handlers/markers.ts";
import { fromPlain, type PlainObject } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { isNull, type Value } from "../../values/value.ts";
import { resolveId } from "../apply/apply-response.ts";
import type { HostChange } from "../change/host-change.ts";
import { settle } from "../concurrency.ts";
import { type GuardedStep, listStepPaths } from "../guards/find-guarded-change.ts";
import {
  findServicesOfObject,
  isRestorablePath,
  leavesHostUnchanged,
  stopsUnitOnRemoval,
} from "../guards/kind-safeguards.ts";
import { isConnectionFailure } from "../hosts/host-diagnostics.ts";
import { areInPlace, getLaterEdits } from "../later-edits/conceal-edits.ts";
import { toEditStep } from "../later-edits/edit-step.ts";
import {
  findRestoredMarker,
  getMarkerName,
  getReleaseMarkerName,
  listOverwrittenStores,
  listRemovalMarkers,
  listStores,
  ownsFiles,
  savesFiles,
} from "../objects/restorable-step.ts";
import { getOwnerRevision } from "../ownership/host-owners.ts";
import type { StepScope } from "../ownership/step-scope.ts";
import { InstanceFailure, toDiagnostic } from "../provider-context.ts";
import type { FactReader } from "../read/fact-reader.ts";
import { decodePrivate } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { holdNetworkFiles, recordServices } from "./network-files.ts";
import { recordFinishedStep } from "./record-finished-step.ts";
import { listGroup, recordSaving, sendStoreRequest } from "./restoring-handlers.ts";
import { encodeRemovedEdit } from "./returned-edits.ts";
import { deleteReturnedFiles } from "./returned-files.ts";

/** Returns the revision that stands for the old versions of a step's files. Files that have drifted have none. */
function getPriorRevision({ schema }: StepKind, { prior, plannedPrivate }: HostChange["request"]): string {
  const { applied, unsettled } = decodePrivate(schema, plannedPrivate);
  return isNull(prior) || applied.size > 0 || unsettled ? "none" : String(getOwnerRevision(prior));
}

/** A step with the operations that it is about to perform. */
export interface PendingWrite {
  /** It has the kind of `desired`, which is that of a later edit if the step applies one. */
  readonly work: GuardedStep & HostChange;
  readonly desired: PlainObject;
  readonly operations: readonly Operation[];
}

const getInstance = ({ action, request }: HostChange): Value =>
  action === "apply" ? request.planned : request.prior;

/**
 * Saves the files that some steps are about to change in one request, if they have `restored_by`.
 *
 * @param writes one step, or a step batch whose members notify the same handlers
 * @throws InstanceFailure if a file cannot be saved
 */
export async function saveOldVersions(writes: readonly PendingWrite[]): Promise<void> {
  const send = await prepareSave(writes);
  await send?.();
}

/** Sends the request that saves some files. In a pipeline, it queues the request at once, and a failure skips the later ones. */
export type SaveSender = (pipeline?: RequestPipeline) => Promise<void>;

/** Like {@link saveOldVersions}, but leaves the request to the caller. Returns undefined if there is nothing to save. */
export async function prepareSave(writes: readonly PendingWrite[]): Promise<SaveSender | undefined> {
  const savings = (await Promise.all(writes.map(prepareSaving))).flat();
  if (savings.length === 0) return undefined;
  const { work } = writes[0]!;
  return prepareRequest(work, listStores(getInstance(work)), savings);
}

/** Returns the files that a step saves, and records those of its changes that cannot be restored. */
async function prepareSaving({
  work: step,
  desired,
  operations,
}: PendingWrite): Promise<readonly SavingStep[]> {
  const { context, session, request, action } = step;
  const kind = context.kinds.get(request.type) as StepKind;
  const instance = getInstance(step);
  const isSaved = savesFiles(kind, instance);
  if (action === "remove" && !isSaved && !request.isRecreated)
    recordUnrestorable({ ...step, kind }, instance, "the removal of ");
  else if (action === "remove" && stopsUnitOnRemoval(kind, instance))
    recordUnrestorable({ ...step, kind }, instance, "the stop of ");
  const overwritten = action === "apply" ? listOverwrittenStores(step, instance) : [];
  if (!isSaved && overwritten.length === 0) return [];
  if (operations[0]!.do === "refuse") return [];
  const host = getRoute(session);
  const written = listStepPaths(step, desired, operations).filter(
    (path) => context.names.resolve(host, path) === path,
  );
  const paths = written.filter(isRestorablePath);
  for (const store of overwritten) await saveOverwrittenEdits(step, store, paths);
  if (!isSaved) return [];
  if (paths.length < written.length) recordUnrestorable({ ...step, kind }, instance);
  const id = String(resolveId(kind, plainObject(instance)));
  const isPublic = request.isPriorPublic === true && !usesSecretForm(plainObject(request.prior));
  const own = { step: getMarkerName(kind.type, id), from: getPriorRevision(kind, request), paths, isPublic };
  if (request.instance)
    for (const store of listStores(instance))
      context.restores.getHandler(session, store).progress.addresses.set(own.step, request.instance.address);
  if (action === "remove") {
    if (ownsFiles(kind)) return [{ ...own, mode: "remove" }];
    return [{ ...own, mode: "remove-edit", record: encodeRemovedEdit(kind, request) }];
  }
  const savings: SavingStep[] = [{ ...own, mode: step.kind.occupies.editedFile ? "edit" : "write" }];

  // An update can remove something too, which the state then no longer describes.
  const released = new Set(
    operations.flatMap(listReleasedPaths).map((path) => context.names.resolve(host, path)),
  );
  if (released.size > 0)
    savings.push({
      ...own,
      step: getReleaseMarkerName(kind.type, id),
      mode: "remove",
      paths: paths.filter((path) => released.has(path)),
    });
  const priorId = isNull(request.prior) ? id : plainObject(request.prior).id;
  if (priorId !== id && kind.occupies.editedFile)
    savings.push({
      ...own,
      step: getMarkerName(kind.type, priorId),
      mode: "remove-edit",
      record: encodeRemovedEdit(kind, request, id),
    });
  return savings;
}

/** Returns the paths that the step no longer manages after an operation. */
function listReleasedPaths(operation: Operation): readonly string[] {
  if (operation.do !== "script" || !operation.releasesPaths) return [];
  return operation.changedPaths ?? [];
}

/** Saves the files to which a restore has returned a removed edit. The state no longer lists that edit among the later ones. */
async function saveOverwrittenEdits(
  { context, session }: HostChange,
  store: string,
  paths: readonly string[],
) {
  const handler = context.restores.getHandler(session, store);
  const saving = saveReturnedEdits({ stores: [store] }, paths);
  if (await sendStoreRequest(session, "save the old version for its handler", saving))
    recordSaving(context, handler);
}

async function prepareRequest(
  step: HostChange,
  names: readonly string[],
  savings: readonly SavingStep[],
): Promise<SaveSender | undefined> {
  const { context, session, action, progress } = step;
  // A removal can follow its handler, as it does in a destroy. Nothing would delete its old versions then.
  const handlers = names
    .map((store) => context.restores.getHandler(session, store))
    .filter((one) => action === "apply" || one.progress.outcome !== "finished");
  if (handlers.length === 0) return undefined;
  if (action === "apply")
    await deleteReturnedFiles(
      context,
      handlers.flatMap((one) => listGroup(context, one)),
      progress.note,
    );
  const recordAttempt = (): void => {
    for (const handler of handlers) {
      recordSaving(context, handler);
      for (const saving of savings) handler.progress.savedSteps.add(saving.step);
    }
  };
  const stores = handlers.map(({ store }) => store);
  // The declared path may be a link to the saved one.
  const services = findServicesOfObject(
    getInstance(step),
    savings.flatMap(({ paths }) => paths),
  );
  const holds =
    services.length === 0
      ? []
      : handlers.map(
          (one) => script`(${holdNetworkFiles(context, one, services)}
) || exit`,
        );
  const body = lines([saveFiles({ stores }, savings), ...holds]);
  return async (pipeline) => {
    // The failure of an earlier step can skip a request in a pipeline. The handler then has nothing to restore.
    if (pipeline === undefined) recordAttempt();
    const sent = await settle(
      sendStoreRequest(session, "save the old version for its handler", body, pipeline),
    );
    if (sent.status === "rejected" && sent.reason instanceof PipelineAbortedError) return;
    if (pipeline !== undefined) recordAttempt();
    if (sent.status === "rejected") addStorageAdvice(sent.reason);
  };
}

function addStorageAdvice(error: unknown): never {
  if (!(error instanceof InstanceFailure) || isConnectionFailure(toDiagnostic(error))) throw error;
  const advice =
    "The file was not changed. If that directory is full or read-only, repair it, or set restore_on_failure = false in the handler.";
  throw new InstanceFailure(appendDetail(toDiagnostic(error), advice));
}

/**
 * Saves the file of each later edit that has `restored_by` and is not in place yet. The delivering step is about to make
 * these edits, so their own steps would come too late. Those steps still record the result. The same applies to an edit
 * that the delivery undoes, because its step is removed.
 *
 * @param facts a reader that does not hide the edits
 * @throws InstanceFailure if a file cannot be saved
 */
export async function saveForLaterEdits(step: HostChange, facts: FactReader): Promise<void> {
  const { context, session, request } = step;
  const wanted = parseLaterEdits(getLaterEdits(request.planned));
  const ids = new Set(wanted.map((edit) => toEditStep(edit)?.object.id));
  const ended = parseLaterEdits(getLaterEdits(request.prior)).filter(
    (edit) => !ids.has(toEditStep(edit)?.object.id),
  );
  for (const edit of [...ended, ...wanted]) {
    const { kind, object } = toEditStep(edit) ?? {};
    if (kind === undefined || object === undefined || !Array.isArray(object.restored_by)) continue;
    const instance = fromPlain(object, schemaType(kind.schema));
    if (!savesFiles(kind, instance)) continue;
    const isEnded = ended.includes(edit);
    if (!isEnded && (await areInPlace({ ...context, facts }, session, [edit], "act"))) continue;
    const paths = [context.names.resolve(getRoute(session), edit.path)].filter(isRestorablePath);
    const send = await prepareRequest(isEnded ? { ...step, action: "remove" } : step, listStores(instance), [
      {
        step: getMarkerName(kind.type, object.id),
        from: "none",
        mode: isEnded ? "remove-edit" : "edit",
        paths,
      },
    ]);
    await send?.();
  }
}

/** How a step that was applied has left its object. */
interface StepResult {
  readonly isIdle: boolean;
  /** Whether the step tolerates drift, and has left some. */
  readonly hasDrift: boolean;
}

/**
 * Records the result of a create or update for the handlers in `restored_by`.
 *
 * @returns the revision from before a restored change, if the step has found the restored files up to date. Its handlers
 * then have the triggers of their last successful run again.
 * @throws InstanceFailure or HostError if the host cannot be updated
 */
export async function recordNewVersions(
  step: StepScope & HostChange,
  state: Value,
  { isIdle, hasDrift }: StepResult,
): Promise<string | undefined> {
  const { session, kind } = step;
  const isSaved = savesFiles(step.kind, state);
  if (!isSaved && !isIdle) recordUnrestorable(step, state);
  const removals = listRemovalMarkers(step, state);
  if (!isSaved && removals.length === 0) return undefined;
  // The first run of a handler also loads an adopted file, which may never have been loaded.
  for (const store of listStores(state))
    recordServices(step.context.restores.getHandler(session, store), findServicesOfObject(state));
  const marker = findRestoredMarker(step, state);
  // The step is not reverted if the files that it had released are deleted again.
  const release = getReleaseMarkerName(kind.type, plainObject(state).id);
  const releases = step.context.machines.getRestoreMarkers(session).filter((one) => one.step === release);
  await deleteReturnedFiles(
    step.context,
    releases.map(({ store }) => step.context.restores.getHandler(session, store)),
    step.progress.note,
  );
  const outcome = chooseMarkerState(marker !== undefined, { isIdle, hasDrift });
  const name = getMarkerName(kind.type, plainObject(state).id);
  const stores = isSaved ? listStores(state) : [];
  const from = getPriorRevision(kind, step.request);
  const to = String(getOwnerRevision(state));
  // A step that adopts a returned file keeps other handlers from deleting it.
  const adoptions = removals
    .filter((one) => one.step !== name || !stores.includes(one.store))
    .map((one) => recordFinishedStep(session, [one.store], { step: one.step, state: "saved", from, to }));
  const [isReverted] = await Promise.all([
    recordFinishedStep(session, stores, { step: name, state: outcome, from, to }),
    ...adoptions,
  ]);
  if (marker === undefined || marker.from === "none" || !isReverted) return undefined;
  // Any other handler would miss the change of its triggers, although its service may not have recovered.
  const { lastRun } = step.context.restores.getHandler(session, marker.store);
  return lastRun && isMarkedAsPending(lastRun) ? marker.from : undefined;
}

/** Returns the state of a step's marker after the step has been applied. */
function chooseMarkerState(
  wasRestored: boolean,
  { isIdle, hasDrift }: StepResult,
): "saved" | "restored" | "reverted" {
  if (!wasRestored) return "saved";
  if (hasDrift) return "restored";
  return isIdle ? "reverted" : "saved";
}

/**
 * Records the files as a failed, skipped or removed step has left them, so that a restore detects a later change by someone else.
 *
 * @param error the failure, if there is one
 */
export async function recordLeftVersions(step: StepScope & HostChange, error?: unknown): Promise<void> {
  const { context, session, kind } = step;
  const instance = getInstance(step);
  if (!savesFiles(kind, instance)) return;
  if (error !== undefined && isConnectionFailure(toDiagnostic(error))) return;
  const name = getMarkerName(kind.type, resolveId(kind, plainObject(instance)));
  const stores = listStores(instance).filter((store) =>
    context.restores.getHandler(session, store).progress.savedSteps.has(name),
  );
  if (stores.length > 0)
    await settle(sendStoreRequest(session, "record the result for its handler", leaveStep({ stores }, name)));
}

/** Remembers a change that the handlers in `restored_by` cannot undo, so that their errors can name it. */
function recordUnrestorable({ context, session, kind }: StepScope, object: Value, prefix = ""): void {
  if (leavesHostUnchanged(kind.type)) return;
  for (const store of listStores(object)) {
    const { progress } = context.restores.getHandler(session, store);
    progress.unrestorable.push(`${prefix}${kind.name} ${formatId(kind, plainObject(object))}`);
  }
}
