/** @module Restores the files of a service, makes it load them, and describes the result (rule C24). */

import { getRoute } from "../../host/login/index.ts";
import { parseRestoreMarkers } from "../../host/shell/restore/restore-markers.ts";
import {
  listMarkers,
  markHealthy,
  restoreFiles,
  selectLines,
  undoRestore,
} from "../../host/shell/restore/restore-store.ts";
import { lines } from "../../host/shell/script.ts";
import { settle } from "../concurrency.ts";
import type { ProviderContext } from "../provider-context.ts";
import { concealOldCredentials, type PrivateFiles } from "./conceal-old-secrets.ts";
import { type CheckResult, recoverService, repeatAction, runChecks } from "./recover-service.ts";
import type { RestoringHandler } from "./restore-records.ts";
import { describeStores, findAction, findServiceHash, sendStoreRequest } from "./restoring-handlers.ts";

interface RestoreOptions {
  readonly hasTimedOut: boolean;
  /** Whether the old files may contain a secret that has left the configuration. */
  readonly hasOldSecrets: boolean;
  /** Whether the new files return if the old ones fail too. */
  readonly mayUndo: boolean;
  /** The message of the handler's failure, if it has failed itself. */
  readonly failure: string | undefined;
}

export interface RestoreResult {
  readonly text: string;
  /** Whether any file differed from its old version. */
  readonly hasFiles: boolean;
  /** Whether the new files are back, because the old ones have failed too. */
  readonly isUndone: boolean;
  /** See `Diagnostic.restoredSteps`. */
  readonly restoredSteps: readonly string[];
}

/** Restores the files of a group of handlers. Their action runs again if the service may have loaded the new ones. */
export async function restoreService(
  context: ProviderContext,
  group: readonly RestoringHandler[],
  { hasTimedOut, hasOldSecrets, mayUndo, failure }: RestoreOptions,
): Promise<RestoreResult> {
  const handler = group[0]!;
  const { session } = handler;
  const host = getRoute(session);
  for (const { progress } of group) progress.outcome = "restored";
  if (!handler.isPostponed) await Promise.all(group.map(({ runningSteps }) => runningSteps));
  const stores = describeStores(context, group);
  const restoring = lines([restoreFiles(stores, findServiceHash(context, handler)), listMarkers]);
  // A later run of this provider must read the new markers.
  const output = await sendStoreRequest(session, "restore the old files", restoring).finally(() =>
    context.machines.forget(session),
  );
  const list = (word: string, note = "") => selectLines(output, word).map((text) => text + note);
  const returned = list("returned", " (it had been removed)");
  const restored = [
    ...list("restored"),
    ...returned,
    ...list("deleted", " (deleted, because it was new)"),
  ].sort();
  const skipped = [
    ...list("foreign", ", because something else has changed it since"),
    ...list("moved", ", because its directory has been replaced"),
    ...list("failed", ", because it could not be written"),
  ];
  const hasFiles = restored.length + skipped.length > 0;

  const isPrivate = output.split("\n").includes("private");
  const oldFiles = isPrivate ? [...list("restored"), ...list("returned"), ...list("failed")] : [];
  const privateFiles: PrivateFiles = hasOldSecrets ? "unknown" : oldFiles;
  const serviceKey = findAction(handler)?.service?.serviceKey;
  const started = list("started");
  const wasStartedInRun = context.restarts.hosts.get(host)?.started.has(serviceKey ?? "") === true;
  const hasFilesOfEarlierRun =
    group.some(({ progress }) => progress.saving === "continued") ||
    !group.some(({ progress }) => progress.saving);
  const mayBeLoaded = wasStartedInRun || hasFilesOfEarlierRun;
  const isRestart = started.length > 0 ? started.includes("restart") : undefined;
  const repetition = { isRestart, privateFiles, hasTimedOut };
  const needsRecovery = started.length > 0 || (mayBeLoaded && restored.length > 0);
  const recovery = needsRecovery ? await recoverService(handler, repetition) : undefined;
  if (recovery?.health === "healthy")
    await settle(sendStoreRequest(session, "record the recovery of the service", markHealthy(stores)));
  const check = await runChecks(group, privateFiles);
  if (failure !== undefined) await concealOldCredentials(session, failure, oldFiles);

  const haveFailedToo = recovery ? recovery.health === "failed" : check.status === "failed";
  if (mayUndo && haveFailedToo && restored.length > 0) {
    const undone = await sendStoreRequest(session, "write the new files again", undoRestore(stores));
    context.machines.forget(session);
    const paths = ["restored", "returned", "deleted"].flatMap((word) => selectLines(undone, word)).sort();
    if (paths.length > 0) {
      const cause = recovery?.text ?? describeCheck(check);
      const sentences = [`The old files failed too. ${cause}`, `The new files are back:${formatList(paths)}`];
      if (recovery) sentences.push(await repeatAction(handler, repetition));
      return { text: [...sentences, nextStep].join("\n"), hasFiles, isUndone: true, restoredSteps: [] };
    }
  }

  const left = [...new Set([...skipped, ...group.flatMap(({ progress }) => progress.unrestorable)])];
  const completed = (context.restores.completed.get(host) ?? []).flatMap((one) =>
    serviceKey !== undefined && one.serviceKey === serviceKey ? [] : one.name,
  );
  let text = describeRestore({ restored, left, recovery: recovery?.text, check, completed });
  if (returned.length > 0 && context.engine !== "embedded" && !handler.isPostponed)
    text +=
      "\nIf you destroy the resources or delete the handler instead, delete the removed files manually.";
  const restoredSteps = parseRestoreMarkers(output).flatMap(({ store, state, step }) => {
    const owner = group.find((one) => one.store === store);
    return state === "restored" ? (owner?.progress.addresses.get(step) ?? []) : [];
  });
  return { text, hasFiles, isUndone: false, restoredSteps };
}

interface RestoreReport {
  readonly restored: readonly string[];
  /** The changes that were not undone. */
  readonly left: readonly string[];
  /** The result of repeating the handler's action, if it was repeated. */
  readonly recovery: string | undefined;
  readonly check: CheckResult;
  /** The handlers of other services that had succeeded before the restore. */
  readonly completed: readonly string[];
}

/** Describes the state of the files and the service after a restore. */
function describeRestore({ restored, left, recovery, check, completed }: RestoreReport): string {
  const hasRestored = restored.length > 0;
  const sentences: string[] = [];
  if (hasRestored) {
    sentences.push(`Conn3x restored these files:${formatList(restored)}`);
    sentences.push("They may give back access that the change removed.");
  } else {
    sentences.push("No file was restored.");
  }
  if (left.length > 0) {
    const prefix = hasRestored ? "The restore is partial. " : "";
    sentences.push(`${prefix}These changes remain:${formatList(left)}`);
    if (check.status === "missing")
      sentences.push("If one of them is the cause, the service may fail at its next start.");
  }
  if (recovery !== undefined) sentences.push(recovery);
  else if (hasRestored) sentences.push("The service has not loaded the new files.");
  if (check.status !== "missing") sentences.push(describeCheck(check));
  if (hasRestored && completed.length > 0)
    sentences.push(`These handlers had already succeeded, and did not run again:${formatList(completed)}`);
  return [...sentences, nextStep].join("\n");
}

const describeCheck = (check: CheckResult): string =>
  check.status === "failed"
    ? `The handler's check still fails, so the service may fail at its next start:\n${check.detail}`
    : "The handler's check passes now, so the service would start.";

export const nextStep = "The handler stays pending. Fix or revert the change, then apply again.";

const maxListed = 10;

export const formatList = (items: readonly string[]): string =>
  (items.length > maxListed ? [...items.slice(0, maxListed), `and ${items.length - maxListed} more`] : items)
    .map((item) => `\n  ${item}`)
    .join("");
