/** @module Restores the files of a service after a failure, and describes the result (rule C24). */
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getHostIdentity } from "../../host/login/index.ts";
import { hasFlag } from "../../host/shell/restore/restore-markers.ts";
import { keepFiles, markHealthy, restoreFiles, selectLines } from "../../host/shell/restore/restore-store.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import { settle } from "../concurrency.ts";
import type { UnfinishedChange } from "../provider.ts";
import { type ProviderContext, toDiagnostic } from "../provider-context.ts";
import { decideRestore } from "./decide-restore.ts";
import { discardInheritedFiles, discardOldVersions } from "./finish-handler.ts";
import { recoverService, runChecks } from "./recover-service.ts";
import type { RestoringHandler } from "./restore-records.ts";
import {
  describeStores,
  findAction,
  findServiceHash,
  listGroup,
  listInitialMarkers,
  queryMarkers,
  sendStoreRequest,
} from "./restoring-handlers.ts";

/**
 * Checks whether this run has found a handler's service stopped, and the handler has never succeeded. The old files are then
 * not known to work. They may be the stock configuration of a package, which must not be loaded now or at the next boot.
 */
export function isFirstStart(context: ProviderContext, handler: RestoringHandler): boolean {
  const history = context.restarts.hosts.get(getHostIdentity(handler.session));
  const key = findAction(handler)?.service?.serviceKey ?? "";
  return (
    (history?.started.has(key) || history?.deferred.has(key)) === true &&
    !listGroup(context, handler).some((one) => hasRunBefore(context, one) || wasRestored(context, one))
  );
}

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
  return (
    advice +
    (await restore(context, group).then(
      (output) => recover(context, group, output, { hasTimedOut }),
      describeError,
    ))
  );
}

/**
 * Restores the files of a handler that the run will not finish, unless its service can keep the new ones.
 *
 * @returns a warning if files were restored, or if files that may not work stay on the host
 */
export async function restoreUnfinished(
  context: ProviderContext,
  handler: RestoringHandler,
  { isIncomplete, findLastingChange }: UnfinishedChange,
): Promise<readonly Diagnostic[]> {
  const { session, progress } = handler;
  const group = listGroup(context, handler);
  const isHandled = progress.outcome !== undefined && progress.outcome !== "started";
  if (isHandled) return [];
  if (!group.some((one) => one.progress.saving)) return discardInheritedFiles(context, handler);
  if (isFirstStart(context, handler)) await keepFirstFiles(context, handler);
  if (!group.some((one) => hasRunBefore(context, one))) return [];
  const cause = `${session.login.host}: the apply ${context.stopping.aborted ? "was interrupted" : "failed"} before this handler could finish`;
  // A verification that was interrupted has not shown that the new files work.
  const isDoubtful = isIncomplete || progress.outcome === "started";
  try {
    const stores = describeStores(context, group);
    const markers = await queryMarkers(session);
    const wasKept = group.some(({ store }) => hasFlag(markers, store, "kept"));
    const obstacle = findLastingChange() ?? (wasKept ? "an earlier apply" : undefined);
    const evidence = { isDoubtful, hasLastingChange: obstacle !== undefined };
    // A step that has not run may have been about to replace a secret, which can then no longer be masked.
    const { decision, check } = await decideRestore(evidence, () => runChecks(group, isIncomplete));
    if (decision === "restore") {
      const output = await restore(context, group);
      if (!/^(?:restored|returned|deleted|foreign|moved|failed) /m.test(output)) return [];
      const reason = check
        ? `, and its check failed with the new files:\n${check.detail}`
        : ", which left its change incomplete.";
      const detail = `${cause}${reason}\n${await recover(context, group, output, { isPrivate: isIncomplete })}`;
      return [warningDiagnostic("files-restored", "Files were restored", detail)];
    }
    const keeping = keepFiles(stores, obstacle !== undefined);
    const paths = selectLines(await sendStoreRequest(session, "keep the new files", keeping), "changed");
    if (paths.length === 0 || decision === "keep") return [];
    for (const one of group) one.progress.outcome = "kept";
    const reason = isDoubtful
      ? `The old files may not suit the changes of ${obstacle}`
      : "Its change is complete";
    const state =
      check.status === "passed"
        ? "The handler's check passes."
        : "The handler has no check, so the service may fail at its next start.";
    const files = `these changed or removed files stay as they are:${formatList(paths)}`;
    return [
      notRestoredWarning(`${cause}. ${reason}, so ${files}\n${state} Correct the failure, and apply again.`),
    ];
  } catch (error) {
    return [notRestoredWarning(`${cause}.\n${describeError(error)}`)];
  }
}

const notRestoredWarning = (detail: string) =>
  warningDiagnostic("files-not-restored", "Files were not restored", detail);

/** An external engine drops a pending handler from the state, so an earlier restore is then the only evidence. */
const hasRunBefore = (context: ProviderContext, handler: RestoringHandler): boolean =>
  handler.lastRun === undefined
    ? context.engine !== "embedded" && wasRestored(context, handler)
    : !isSkipped(handler.lastRun);

const wasRestored = (context: ProviderContext, handler: RestoringHandler): boolean =>
  listInitialMarkers(context, handler).some(({ state }) => state === "restored");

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
  const host = getHostIdentity(handler.session);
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
  // An old version may hold a secret that has left the configuration, and can no longer be masked.
  const isPrivate = hasOldSecrets || /^(?:restored|returned) /m.test(output);
  const serviceKey = findAction(handler)?.service?.serviceKey;
  const started = list("started");
  const mayBeLoaded =
    context.restarts.hosts.get(host)?.started.has(serviceKey ?? "") ||
    group.some(({ progress }) => progress.saving === "continued") ||
    !group.some(({ progress }) => progress.saving);
  const isRestart = started.length > 0 ? started.includes("restart") : undefined;
  const health =
    started.length > 0 || (mayBeLoaded && restored.length > 0)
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
  const risk = "\nIf one of them is the cause, the service may fail at its next start.";
  return [
    restored.length > 0 ? `Conn3x restored these files:${formatList(restored)}` : "No file was restored.",
    left.size > 0 &&
      `${restored.length > 0 ? "The restore is partial. " : ""}These changes remain:${formatList([...left])}${check.status === "missing" ? risk : ""}`,
    health?.text ?? (restored.length > 0 && "The service has not loaded the new files."),
    check.status === "passed" && "The handler's check passes now, so the service would start.",
    check.status === "failed" &&
      `The handler's check still fails, so the service may fail at its next start:\n${check.detail}`,
    restored.length > 0 &&
      completed.length > 0 &&
      `These handlers had already succeeded, and did not run again:${formatList(completed)}`,
    nextStep,
    returned.length > 0 &&
      context.engine !== "embedded" &&
      "If you destroy the resources or delete the handler instead, delete the removed files manually.",
  ]
    .filter(Boolean)
    .join("\n");
}

const describeError = (error: unknown): string =>
  `${toDiagnostic(error).detail}\nThe old files are still saved. The next apply runs the handler again, and restores them if it fails.`;

const maxListed = 10;

const formatList = (items: readonly string[]): string =>
  (items.length > maxListed ? [...items.slice(0, maxListed), `and ${items.length - maxListed} more`] : items)
    .map((item) => `\n  ${item}`)
    .join("");
