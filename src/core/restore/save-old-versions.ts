/** @module Saves the files of a step for the handlers that restore them, and records the step's result (rule C24). */
import { getHostIdentity } from "../../host/login/index.ts";
import { finishStep, saveFiles } from "../../host/shell/restore/restore-store.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { parseLaterEdits } from "../../resources/framework/later-edits.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import { fromPlain, type PlainObject } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { isNull, type Value } from "../../values/value.ts";
import { resolveId } from "../apply/apply-response.ts";
import type { HostChange } from "../change/host-change.ts";
import { settle } from "../concurrency.ts";
import { type GuardedStep, listStepPaths } from "../guards/find-guarded-change.ts";
import { isRestorablePath } from "../guards/kind-safeguards.ts";
import { isConnectionFailure } from "../hosts/host-diagnostics.ts";
import { areInPlace, getLaterEdits } from "../later-edits/conceal-edits.ts";
import { toEditStep } from "../later-edits/edit-step.ts";
import { getOwnerRevision } from "../ownership/host-owners.ts";
import { getHostRecord, type StepScope } from "../ownership/step-scope.ts";
import { toDiagnostic } from "../provider-context.ts";
import type { FactReader } from "../read/fact-reader.ts";
import { decodePrivate } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { findRestoredMarker, getMarkerName, listRestoringHandlers, savesFiles } from "./restorable-step.ts";
import { sendStoreRequest } from "./restore-on-failure.ts";

/** Returns the revision that stands for the old versions of a step's files. Files that have drifted have none. */
function getPriorRevision({ schema }: StepKind, { prior, plannedPrivate }: HostChange["request"]): string {
  const { applied, unsettled } = decodePrivate(schema, plannedPrivate);
  return isNull(prior) || applied.size > 0 || unsettled ? "none" : String(getOwnerRevision(prior));
}

/**
 * Saves the files that some operations are about to change, if the step has `restored_by`.
 *
 * @param step has the kind of `object`, which is that of a later edit if the step applies one
 * @throws InstanceFailure if a file cannot be saved
 */
export async function saveOldVersions(
  step: GuardedStep & HostChange,
  object: PlainObject,
  operations: readonly Operation[],
): Promise<void> {
  const { context, session, request, action } = step;
  const kind = context.kinds.get(request.type) as StepKind;
  // Any other removal is not restored, because no step would manage the file afterwards.
  if (action !== "apply" && !request.isRecreated) return;
  const instance = action === "apply" ? request.planned : request.prior;
  if (!savesFiles(kind, instance) || operations[0]!.do === "refuse") return;
  const host = getHostIdentity(session);
  const written = listStepPaths(step, object, operations).filter(
    (path) => context.names.resolve(host, path) === path,
  );
  const paths = written.filter(isRestorablePath);
  if (paths.length < written.length) recordUnrestorable({ ...step, kind }, instance);
  const saving = {
    step: getMarkerName(kind.type, resolveId(kind, plainObject(instance))),
    from: getPriorRevision(kind, request),
    edits: step.kind.occupies.editedFile !== undefined,
    paths,
  };
  await sendStoreRequest(
    step.session,
    "save the old version for its handler",
    saveFiles(listRestoringHandlers(instance)!, saving),
  );
}

/**
 * Saves the file of each later edit that has `restored_by` and is not in place yet. The delivering step is about to make
 * these edits, so their own steps would come too late. Those steps still record the result.
 *
 * @param facts a reader that does not hide the edits
 * @throws InstanceFailure if a file cannot be saved
 */
export async function saveForLaterEdits(step: HostChange, facts: FactReader): Promise<void> {
  const { context, session, request } = step;
  for (const edit of parseLaterEdits(getLaterEdits(request.planned))) {
    const { kind, object } = toEditStep(edit) ?? {};
    if (kind === undefined || object === undefined || !Array.isArray(object.restored_by)) continue;
    if (!savesFiles(kind, fromPlain(object, schemaType(kind.schema)))) continue;
    if (await areInPlace({ ...context, facts }, session, [edit], "act")) continue;
    const paths = [context.names.resolve(getHostIdentity(session), edit.path)].filter(isRestorablePath);
    const saving = { step: getMarkerName(kind.type, object.id), from: "none", edits: true, paths };
    await sendStoreRequest(
      step.session,
      "save the old version for its handler",
      saveFiles(object.restored_by.map(String), saving),
    );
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
  const { context, session, kind } = step;
  if (!savesFiles(kind, state)) {
    if (!isIdle) recordUnrestorable(step, state);
    return undefined;
  }
  const marker = findRestoredMarker(context, session, kind.type, state);
  const outcome = marker && hasDrift ? "restored" : marker && isIdle ? "reverted" : "saved";
  const name = getMarkerName(kind.type, plainObject(state).id);
  const [from, to] = [getPriorRevision(kind, step.request), String(getOwnerRevision(state))];
  const finish = finishStep(listRestoringHandlers(state)!, name, { state: outcome, from, to });
  const output = await sendStoreRequest(step.session, "record the new version for its handler", finish);
  return output.includes("reverted") && marker?.from !== "none" ? marker?.from : undefined;
}

/** Records the files as a failed step has left them, so that a restore detects a later change by someone else. */
export async function recordFailedVersions(step: StepScope & HostChange, error: unknown): Promise<void> {
  const { kind, request } = step;
  if (!savesFiles(kind, request.planned) || isConnectionFailure(toDiagnostic(error))) return;
  const name = getMarkerName(kind.type, resolveId(kind, plainObject(request.planned)));
  const finish = finishStep(listRestoringHandlers(request.planned)!, name);
  await settle(sendStoreRequest(step.session, "record the failure for its handler", finish));
}

/** Remembers a change that the handlers in `restored_by` cannot undo, so that their errors can name it. */
export function recordUnrestorable(step: StepScope, object: Value, prefix = ""): void {
  for (const handler of listRestoringHandlers(object) ?? [])
    getHostRecord(step).unrestorable.push({
      handler,
      change: `${prefix}${step.kind.name} ${formatId(step.kind, plainObject(object))}`,
    });
}
