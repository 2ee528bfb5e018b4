/** @module Restores the files of a service after a failure, and describes the result (rule C24). */
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getRoute } from "../../host/login/index.ts";
import { hasFlag } from "../../host/shell/restore/restore-markers.ts";
import { keepFiles, markHealthy, restoreFiles, selectLines } from "../../host/shell/restore/restore-store.ts";
import { settle } from "../concurrency.ts";
import type { UnfinishedChange } from "../provider.ts";
import { type ProviderContext, toDiagnostic } from "../provider-context.ts";
import { type CheckResult, decideRestore } from "./decide-restore.ts";
import { findLastingChange, restoresByDefault } from "./default-restore.ts";
import { discardInheritedFiles, discardOldVersions } from "./finish-handler.ts";
import { hasRunBefore, isFirstStart } from "./first-start.ts";
import { listChangedServices } from "./network-files.ts";
import { recoverService, runChecks } from "./recover-service.ts";
import type { RestoringHandler } from "./restore-records.ts";
import {
  describeStores,
  findAction,
  findServiceHash,
  listGroup,
  queryMarkers,
  sendStoreRequest,
} from "./restoring-handlers.ts";

/** Reports the lasting change of an earlier apply that has kept the new files. */
async function findEarlierChange(group: readonly RestoringHandler[]): Promise<string | undefined> {
  const markers = await queryMarkers(group[0]!.session);
  return group.some(({ store }) => hasFlag(markers, store, "kept")) ? "an earlier apply" : undefined;
}

/** Leaves the new files in place, and returns their paths. After a lasting change, later runs keep them too. */
async function keep(
  context: ProviderContext,
  group: readonly RestoringHandler[],
  isFinal: boolean,
): Promise<readonly string[]> {
  const keeping = keepFiles(describeStores(context, group), isFinal);
  return selectLines(await sendStoreRequest(group[0]!.session, "keep the new files", keeping), "changed");
}

const describeObstacle = (change: string): string => `The old files may not suit the changes of ${change}`;

/** Explains in a handler's error why the default has not restored its files. */
export const describeDeclined = (change: string): string =>
  `${describeObstacle(change)}, so the new files stay.\n${nextStep} To restore the files of future changes in such cases, set restore_on_failure = true in the handler.`;

const checkSentences = {
  passed: "The handler's check passes.",
  failed: "The handler's check fails, so the service may fail at its next start.",
  missing: "The handler has no check, so the service may fail at its next start.",
};

/** Deletes the old versions after a failed first start, because the next attempt may find the service running. */
export async function keepFirstFiles(context: ProviderContext, handler: RestoringHandler): Promise<string> {
  const group = listGroup(context, handler);
  for (const { progress } of group) progress.outcome = "kept";
  await settle(discardOldVersions(context, group));
  return `The new files stay, because the service was not running with the old ones.\n${nextStep}`;
}

const nextStep = "The handler stays pending. Fix or revert the change, then apply again.";

/** Restores the files of a handler that has failed, and returns the text to add to its error. */
export async function restoreAfterFailure(
  context: ProviderContext,
  handler: RestoringHandler,
  { code }: Diagnostic,
): Promise<string> {
  const hasTimedOut = code === "command-timeout" && handler.progress.outcome === "started";
  const advice = hasTimedOut
    ? 'To allow more time, set "timeout" in the action, or "command_timeout" in the ssh settings.\n'
    : "";
  const group = listGroup(context, handler);
  try {
    const mayDecline = restoresByDefault(group) && listChangedServices(context, handler).length === 0;
    let obstacle: string | undefined;
    if (mayDecline) obstacle = findLastingChange(context, handler) ?? (await findEarlierChange(group));
    if (!obstacle) {
      const output = await restore(context, group);
      return advice + (await recover(context, group, output, { hasTimedOut }));
    }
    for (const { progress } of group) progress.outcome = "kept";
    await keep(context, group, true);
    return `${advice}${describeDeclined(obstacle)}`;
  } catch (error) {
    return advice + describeError(error);
  }
}

/**
 * Restores the files of a handler that the run will not finish, unless its service can keep the new ones.
 *
 * @returns a warning if files were restored, or if files that may not work stay on the host
 */
export async function restoreUnfinished(
  context: ProviderContext,
  handler: RestoringHandler,
  change: UnfinishedChange,
): Promise<readonly Diagnostic[]> {
  const { session, progress } = handler;
  const { isIncomplete } = change;
  const group = listGroup(context, handler);
  const isHandled = progress.outcome !== undefined && progress.outcome !== "started";
  if (isHandled) return [];
  if (!group.some((one) => one.progress.saving)) return discardInheritedFiles(context, handler);
  const cause = `${session.login.host}: the apply ${context.stopping.aborted ? "was interrupted" : "failed"} before this handler could finish`;
  // A verification that was interrupted has not shown that the new files work.
  // The next boot would load network files that no login has tested.
  const isNetwork = listChangedServices(context, handler).length > 0;
  const isDoubtful = isIncomplete || isNetwork || progress.outcome === "started";
  try {
    if (await isFirstStart(context, handler)) return keepFirstFiles(context, handler).then(() => []);
    const isDefault = restoresByDefault(group);
    const isNew = !group.some((one) => hasRunBefore(context, one));
    const lasting = isDefault || isNew ? findLastingChange(context, handler) : change.findLastingChange();
    const obstacle = isNetwork ? undefined : (lasting ?? (await findEarlierChange(group)));
    // This is a first installation, whose old files are those of the package.
    if (isNew && obstacle) return await keep(context, group, true).then(() => []);
    const evidence = { isDoubtful, hasLastingChange: obstacle !== undefined };
    // A step that has not run may have been about to replace a secret, which can then no longer be masked.
    const { decision, check } = await decideRestore(evidence, () => runChecks(group, isIncomplete));
    const isDeclined = isDefault && Boolean(obstacle);
    if (check === undefined || (decision === "restore" && !isDeclined)) {
      const output = await restore(context, group);
      if (!/^(?:restored|returned|deleted|foreign|moved|failed) /m.test(output)) return [];
      const reason = check
        ? `, and its check failed with the new files:\n${check.detail}`
        : ", which left its change incomplete.";
      const detail = `${cause}${reason}\n${await recover(context, group, output, { isPrivate: isIncomplete })}`;
      return [warningDiagnostic("files-restored", "Files were restored", detail)];
    }
    const paths = await keep(context, group, obstacle !== undefined);
    const isOrdinary = isDefault && !isDoubtful && check.status === "missing";
    if (paths.length === 0 || decision === "keep" || isOrdinary) return [];
    for (const one of group) one.progress.outcome = "kept";
    const reason =
      isDoubtful || decision === "restore" ? describeObstacle(obstacle!) : "Its change is complete";
    const files = `these changed or removed files stay as they are:${formatList(paths)}`;
    const state = checkSentences[check.status];
    return [
      notRestoredWarning(`${cause}. ${reason}, so ${files}\n${state} Correct the failure, and apply again.`),
    ];
  } catch (error) {
    return [notRestoredWarning(`${cause}.\n${describeError(error)}`)];
  }
}

const notRestoredWarning = (detail: string) =>
  warningDiagnostic("files-not-restored", "Files were not restored", detail);

async function restore(context: ProviderContext, group: readonly RestoringHandler[]): Promise<string> {
  const { session } = group[0]!;
  for (const { progress } of group) progress.outcome = "restored";
  await Promise.all(group.map(({ runningSteps }) => runningSteps));
  // A later run of this provider must read the new markers.
  return sendStoreRequest(
    session,
    "restore the old files",
    restoreFiles(describeStores(context, group), findServiceHash(context, group[0]!)),
  ).finally(() => context.machines.forget(session));
}

/** Makes the service load the restored files if it may have loaded the new ones, and checks it. Returns a report. */
async function recover(
  context: ProviderContext,
  group: readonly RestoringHandler[],
  output: string,
  { hasTimedOut = false, isPrivate: hasOldSecrets = false },
): Promise<string> {
  const handler = group[0]!;
  const host = getRoute(handler.session);
  const list = (word: string, note = "") => selectLines(output, word).map((text) => text + note);
  const returned = list("returned", " (it had been removed)");
  const restored = [
    ...list("restored"),
    ...returned,
    ...list("deleted", " (deleted, because it was new)"),
  ].sort();
  const left = new Set([
    ...list("foreign", ", because something else has changed it since"),
    ...list("moved", ", because its directory has been replaced"),
    ...list("failed", ", because it could not be written"),
    ...group.flatMap(({ progress }) => progress.unrestorable),
  ]);
  const isPrivate = hasOldSecrets || output.split("\n").includes("private");
  const serviceKey = findAction(handler)?.service?.serviceKey;
  const started = list("started");
  const wasStartedInRun = context.restarts.hosts.get(host)?.started.has(serviceKey ?? "") === true;
  const hasFilesOfEarlierRun =
    group.some(({ progress }) => progress.saving === "continued") ||
    !group.some(({ progress }) => progress.saving);
  const mayBeLoaded = wasStartedInRun || hasFilesOfEarlierRun;
  const isRestart = started.length > 0 ? started.includes("restart") : undefined;
  const needsRecovery = started.length > 0 || (mayBeLoaded && restored.length > 0);
  const health = needsRecovery
    ? await recoverService(handler, { isRestart, isPrivate, hasTimedOut })
    : undefined;
  if (health?.isHealthy) {
    const stores = group.map(({ store }) => store);
    await settle(
      sendStoreRequest(handler.session, "record the recovery of the service", markHealthy({ stores })),
    );
  }
  const check = await runChecks(group, isPrivate);
  const completed = (context.restores.completed.get(host) ?? []).flatMap((one) =>
    serviceKey !== undefined && one.serviceKey === serviceKey ? [] : one.name,
  );
  const report = describeRestore({ restored, left: [...left], recovery: health?.text, check, completed });
  const mayLeaveFiles = returned.length > 0 && context.engine !== "embedded";
  if (!mayLeaveFiles) return report;
  return `${report}\nIf you destroy the resources or delete the handler instead, delete the removed files manually.`;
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
  if (check.status === "passed")
    sentences.push("The handler's check passes now, so the service would start.");
  if (check.status === "failed")
    sentences.push(
      `The handler's check still fails, so the service may fail at its next start:\n${check.detail}`,
    );
  if (hasRestored && completed.length > 0)
    sentences.push(`These handlers had already succeeded, and did not run again:${formatList(completed)}`);
  return [...sentences, nextStep].join("\n");
}

const describeError = (error: unknown): string =>
  `${toDiagnostic(error).detail}\nThe old files are still saved. The next apply runs the handler again, and restores them if it fails.`;

const maxListed = 10;

const formatList = (items: readonly string[]): string =>
  (items.length > maxListed ? [...items.slice(0, maxListed), `and ${items.length - maxListed} more`] : items)
    .map((item) => `\n  ${item}`)
    .join("");
