/** @module Decides whether a restored service needs its handler, and discards the old versions of its files (rule C24). */
import {
  type Diagnostic,
  type DiagnosticCallback,
  errorDiagnostic,
  warningDiagnostic,
} from "../../diagnostics/diagnostic.ts";
import { getSshBlock } from "../../host/login/index.ts";
import { hasFlag, parseRestoreMarkers } from "../../host/shell/restore/restore-markers.ts";
import { discardStore } from "../../host/shell/restore/restore-store.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { pendingTrigger, skippedRevision } from "../../revision/handlers/markers.ts";
import { listTriggers } from "../../revision/handlers/triggers.ts";
import { isNull, type Value } from "../../values/value.ts";
import { unwrapSettled } from "../concurrency.ts";
import { lockoutError } from "../guards/login-failure.ts";
import { getMarkerName, getRestoreName, getStoreName, listStores } from "../objects/restorable-step.ts";
import { getOwnerRevision } from "../ownership/host-owners.ts";
import type { ApplyRequest } from "../provider.ts";
import { findSession, InstanceFailure, type ProviderContext, toDiagnostic } from "../provider-context.ts";
import { decodePlanned } from "../stored/planned-private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import type { RestoringHandler } from "./restore-records.ts";
import {
  describeStores,
  hasMigrationRecord,
  hasNothingToRestore,
  hasSavedFiles,
  listGroup,
  listInitialMarkers,
  queryMarkers,
  sendStoreRequest,
} from "./restoring-handlers.ts";
import { deleteReturnedFiles } from "./returned-files.ts";

/** Returns the revisions that stand for changes in the triggers of a handler. */
const listChanges = (handler: Value): readonly string[] =>
  listTriggers(handler).filter((one) => one !== pendingTrigger && one !== skippedRevision);

/**
 * Checks whether a handler has nothing to do, because the configuration has returned to the restored files and the service
 * is known to run with them.
 *
 * @throws InstanceFailure if a restored change has been neither applied again nor reverted
 */
export async function isReverted(
  context: ProviderContext,
  handler: RestoringHandler,
  { planned, lastRun }: ApplyRequest,
): Promise<boolean> {
  const { session, store } = handler;
  // Only a restore creates markers in other states, and the host is identified again after it, unless its own timer has run.
  const isKnown =
    !handler.progress.outcome &&
    !handler.stopHolding &&
    (await context.machines.getId(session)) !== undefined;
  if (isKnown && listInitialMarkers(context, handler).every(({ state }) => state === "saved")) return false;
  const output = await queryMarkers(session);
  const markers = parseRestoreMarkers(output).filter((one) => one.store === store && one.state !== "kept");
  const now = new Set(listChanges(planned));
  if (markers.some(({ state, to }) => state === "restored" && now.has(to)))
    throw new InstanceFailure(handler.stopHolding ? expiredError(session) : unappliedError(session));
  if (lastRun === undefined) return false;
  const before = new Set(listChanges(lastRun));
  const hasSameTriggers = before.size === now.size && now.isSubsetOf(before);
  const isRestored = markers.length > 0 && markers.every(({ state }) => state !== "saved");
  return hasSameTriggers && isRestored && !hasFlag(output, store, "started");
}

async function discard(
  context: ProviderContext,
  handler: RestoringHandler,
  note: DiagnosticCallback,
  successor?: RestoringHandler,
): Promise<void> {
  await deleteReturnedFiles(context, [handler], note);
  if (successor) successor.progress.hasInheritedFiles = true;
  await discardOldVersions(context, [handler], successor);
}

/** Deletes the old versions of some handlers on one host, or passes them on to `successor`. */
export const discardOldVersions = (
  context: ProviderContext,
  handlers: readonly RestoringHandler[],
  successor?: RestoringHandler,
): Promise<string> =>
  sendStoreRequest(
    handlers[0]!.session,
    "delete the old versions of the handler's files",
    discardStore(describeStores(context, handlers), successor?.store),
  );

/**
 * Completes the removals of a handler, and deletes the old versions that its steps have saved or passes them on. A skipped handler does so
 * too, because a later failure must not restore them.
 *
 * @throws InstanceFailure or HostError if the host cannot be changed
 */
export async function finishHandler(
  context: ProviderContext,
  handler: RestoringHandler | undefined,
  { prior, planned }: ApplyRequest,
  wasPending: boolean,
  note: DiagnosticCallback,
): Promise<void> {
  if (handler === undefined) return;
  const seen = listChanges(prior);
  const mayHaveFiles =
    wasPending || hasSavedFiles(context, handler) || listChanges(planned).some((one) => !seen.includes(one));
  const hasFiles = mayHaveFiles && !hasNothingToRestore(context, handler);
  if (hasFiles || hasMigrationRecord(context, handler))
    await discard(context, handler, note, findSuccessor(context, handler));
  if (handler.startRecord) unwrapSettled(await handler.startRecord);
  handler.progress.outcome = "finished";
}

/** Returns a later handler of the same service. If it restored only its own files, it could undo half of a change. */
const findSuccessor = (context: ProviderContext, handler: RestoringHandler): RestoringHandler | undefined =>
  listGroup(context, handler)
    .slice(1)
    .find(({ declared, progress }) => {
      if (progress.outcome) return false;
      return declared === undefined || typeof getOwnerRevision(declared.planned) !== "string";
    });

/**
 * Finishes a handler that is deleted without a final run, is renamed or stops restoring files. The host is contacted
 * only if this run has seen saved files there.
 */
export async function abandonHandler(
  context: ProviderContext,
  request: ApplyRequest,
  note: DiagnosticCallback,
): Promise<void> {
  const stored = request.lastRun ?? request.prior;
  const name = getRestoreName(stored);
  if (!name || keepsRestoreName(context, request, name)) return;
  const session = findSession(context, request.login ?? getSshBlock(stored));
  if (session === undefined) return;
  const handler = context.restores.getHandler(session, getStoreName(name));
  handler.lastRun ??= stored;
  handler.progress.outcome = "finished";
  if (hasSavedFiles(context, handler) || hasMigrationRecord(context, handler))
    await discard(context, handler, note).catch((error) => note(leftoverWarning(error)));
}

/** Checks whether a handler still has the given restore name after a change. */
function keepsRestoreName(
  { engine }: ProviderContext,
  { planned, plannedPrivate, decision }: ApplyRequest,
  name: string,
): boolean {
  if (!isNull(planned)) return getRestoreName(planned) === name;
  // A deletion may be part of a replacement, whose creation needs the files.
  if (engine === "embedded") return decision?.action !== "delete";
  return decodePlanned(plannedPrivate).creating === name;
}

/**
 * Deletes the old versions of a removed step whose handler is neither stored nor configured, as in a destroy after a failed
 * first apply. External engines do not show whether a handler follows.
 */
export async function discardOrphanedFiles(
  context: ProviderContext,
  { type, prior, login }: ApplyRequest,
): Promise<readonly Diagnostic[]> {
  if (context.engine !== "embedded" || listStores(prior).length === 0) return [];
  const session = findSession(context, login ?? getSshBlock(prior));
  if (session === undefined || context.machines.hasFailed(session)) return [];
  const stores = listStores(prior).filter((store) => {
    const handler = context.restores.getHandler(session, store);
    if (handler.declared || handler.lastRun) return false;
    return hasSavedFiles(context, handler) || hasMigrationRecord(context, handler);
  });
  if (stores.length === 0) return [];
  const discarding = discardStore({ stores, owned: [getMarkerName(type, plainObject(prior).id)] });
  return sendStoreRequest(session, "delete the old versions of the step's files", discarding).then(
    () => [],
    (error) => [leftoverWarning(error)],
  );
}

/**
 * Deletes the old versions that a stopped handler has only inherited. The earlier handler has verified their replacements,
 * and a revert need not run this one.
 */
export async function discardInheritedFiles(
  context: ProviderContext,
  handler: RestoringHandler,
): Promise<readonly Diagnostic[]> {
  const { progress } = handler;
  const hasOlderFiles = listInitialMarkers(context, handler).length > 0;
  if (!progress.hasInheritedFiles || progress.outcome || hasOlderFiles) return [];
  progress.hasInheritedFiles = false;
  return discardOldVersions(context, [handler]).then(
    () => [],
    (error) => [leftoverWarning(error)],
  );
}

const leftoverWarning = (error: unknown) =>
  warningDiagnostic(
    "object-not-deleted",
    "Saved files were not deleted",
    `The files that this handler had saved or restored are still on the host.\n${toDiagnostic(error).detail}`,
  );

const unappliedError = ({ login }: ReadOnlySession) =>
  errorDiagnostic(
    "restored-change-not-applied",
    "Restored change has not been applied again",
    `${login.host}: this handler has restored the files of a step after a failure, and that step has not been applied since. The handler did not run. Apply again with a refresh, and include the step. If the step tolerates drift, add -replace=STEP.`,
  );

const expiredError = ({ login }: ReadOnlySession) =>
  lockoutError(
    `${login.host}: Conn3x lost contact with the host after a change to its network or firewall files, for example because a reboot loaded them. The host is back, and has restored the files, so the handler did not run. Fix or revert the change, then apply again. For a slow boot, raise "rollback_timeout".`,
  );
