/** @module Leaves the old or the new files of a service on its host after a failure, as `decideRestore` chooses (rule C24). */
import { appendDetail, type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { hasFlag, parseRestoreMarkers } from "../../host/shell/restore/restore-markers.ts";
import { keepFiles, selectLines } from "../../host/shell/restore/restore-store.ts";
import { settle } from "../concurrency.ts";
import type { UnfinishedChange } from "../provider.ts";
import { type ProviderContext, toDiagnostic } from "../provider-context.ts";
import { decideRestore, type RestoreEvidence } from "./decide-restore.ts";
import { discardInheritedFiles, discardOldVersions } from "./finish-handler.ts";
import { isFirstStart } from "./first-start.ts";
import { listChangedServices } from "./network-files.ts";
import { type CheckResult, runChecks } from "./recover-service.ts";
import type { RestoringHandler } from "./restore-records.ts";
import { formatList, nextStep, restoreService } from "./restore-service.ts";
import {
  describeStores,
  isRestoreRequested,
  listGroup,
  queryMarkers,
  sendStoreRequest,
} from "./restoring-handlers.ts";

/** Restores the files of a handler that has failed, and returns its error with the outcome. */
export async function restoreAfterFailure(
  context: ProviderContext,
  handler: RestoringHandler,
  failure: Diagnostic,
  isFirstStart: boolean,
): Promise<Diagnostic> {
  const hasTimedOut = failure.code === "command-timeout" && handler.progress.outcome === "started";
  const advice = hasTimedOut
    ? 'To allow more time, set "timeout" in the action, or "command_timeout" in the ssh settings.\n'
    : "";
  const circumstances = {
    stage: "failed",
    isFirstStart,
    hasTimedOut,
    check: noCheck,
    failure: failure.detail,
  } as const;
  const outcome = await chooseFiles(context, handler, circumstances).catch((error) => ({
    text: describeError(error),
    restoredSteps: [],
  }));
  return withRestoredSteps(appendDetail(failure, advice + outcome.text), outcome.restoredSteps);
}

/**
 * Restores the files of a handler that the run will not finish, unless its service can keep the new ones.
 *
 * @returns a warning if files were restored, or if files that may not work stay on the host
 */
export async function restoreUnfinished(
  context: ProviderContext,
  handler: RestoringHandler,
  { isIncomplete }: UnfinishedChange,
): Promise<readonly Diagnostic[]> {
  const { session, progress } = handler;
  const group = listGroup(context, handler);
  const isHandled = progress.outcome !== undefined && progress.outcome !== "started";
  if (isHandled) return [];
  if (!group.some((one) => one.progress.saving)) return discardInheritedFiles(context, handler);
  const cause = `${session.login.host}: the apply ${context.stopping.aborted ? "was interrupted" : "failed"} before this handler could finish`;
  const stage = isIncomplete || progress.outcome === "started" ? "incomplete" : "complete";
  try {
    const isFirst = await isFirstStart(context, handler);
    // A step that has not run may have been about to replace a secret, which can then no longer be masked.
    const check = isFirst ? noCheck : await runChecks(group, isIncomplete ? "unknown" : []);
    const outcome = await chooseFiles(context, handler, { stage, isFirstStart: isFirst, check });
    const isTested = stage === "complete" && check.status === "passed";
    if (!outcome.hasFiles || (outcome.reason === "migration" && isTested)) return [];
    if (outcome.reason === "migration") return [notRestoredWarning(`${cause}. ${outcome.text}`)];
    let reason = ", which left its change incomplete.";
    if (stage === "complete") reason = ", so the new files were not tested.";
    if (outcome.reason === "failed" && check.status === "failed")
      reason = `, and its check failed with the new files:\n${check.detail}`;
    const detail = `${cause}${reason}\n${outcome.text}`;
    if (outcome.isUndone) return [notRestoredWarning(detail)];
    const warning = warningDiagnostic("files-restored", "Files were restored", detail);
    return [withRestoredSteps(warning, outcome.restoredSteps)];
  } catch (error) {
    return [notRestoredWarning(`${cause}.\n${describeError(error)}`)];
  }
}

interface Circumstances extends Pick<RestoreEvidence, "stage" | "isFirstStart"> {
  readonly check: CheckResult;
  /** Whether the action has exceeded its time limit. */
  readonly hasTimedOut?: boolean;
  /** The message of the handler's failure. */
  readonly failure?: string;
}

const noCheck: CheckResult = { status: "missing" };

/** Makes the decision and carries it out. `hasFiles` is false if no file needs the user's attention. */
async function chooseFiles(
  context: ProviderContext,
  handler: RestoringHandler,
  circumstances: Circumstances,
) {
  const { stage, isFirstStart, check, failure, hasTimedOut = false } = circumstances;
  const group = listGroup(context, handler);
  const isNetwork = listChangedServices(context, handler).length > 0;
  const isRequested = isRestoreRequested(group);
  const migration = await findMigration(context, group);
  const { files, reason } = decideRestore({
    stage,
    check: check.status,
    isNetwork,
    isFirstStart,
    isRequested,
    followsMigration: migration !== undefined,
  });
  if (files === "old") {
    const options = { hasTimedOut, hasOldSecrets: stage === "incomplete", mayUndo: !isNetwork, failure };
    return { reason, ...(await restoreService(context, group, options)) };
  }
  const kept = { reason, text: "", hasFiles: false, isUndone: false, restoredSteps: [] };
  if (reason === "tested") return kept;
  for (const { progress } of group) progress.outcome = "kept";
  if (reason === "first_start") {
    // The next attempt may find the service running.
    await settle(discardOldVersions(context, group));
    return {
      ...kept,
      text: `The new files stay, because the service was not running with the old ones.\n${nextStep}`,
    };
  }
  const keeping = keepFiles(describeStores(context, group), true);
  const paths = selectLines(
    await sendStoreRequest(handler.session, "keep the new files", keeping),
    "changed",
  );
  const sentences = [
    `The old files may not suit the changes of ${migration}, so the new files stay${paths.length > 0 ? ":" : "."}${formatList(paths)}`,
  ];
  if (stage !== "failed") sentences.push(checkSentences[check.status]);
  sentences.push(nextStep);
  if (!isRequested)
    sentences.push("To restore them nevertheless, set restore_on_failure = true in the handler.");
  return { ...kept, text: sentences.join("\n"), hasFiles: paths.length > 0 };
}

/** Returns the name of a migration that the old files of some handlers may not suit. */
async function findMigration(
  { restores }: ProviderContext,
  group: readonly RestoringHandler[],
): Promise<string | undefined> {
  const own = restores.migrations.values().find((migration) => group.some(migration.affects));
  const name = own?.name ?? group[0]!.findSharedChange?.();
  if (name !== undefined) return name;
  const output = await queryMarkers(group[0]!.session);
  const records = parseRestoreMarkers(output).filter(({ state }) => state === "kept");
  const hasRecord = ({ store }: RestoringHandler) =>
    hasFlag(output, store, "kept") || records.some((record) => record.store === store);
  return group.some(hasRecord) ? "an earlier command" : undefined;
}

const checkSentences = {
  passed: "The handler's check passes.",
  failed: "The handler's check fails, so the service may fail at its next start.",
  missing: "The handler has no check, so the service may fail at its next start.",
};

const withRestoredSteps = (diagnostic: Diagnostic, restoredSteps: readonly string[]): Diagnostic =>
  restoredSteps.length > 0 ? { ...diagnostic, restoredSteps } : diagnostic;

const notRestoredWarning = (detail: string) =>
  warningDiagnostic("files-not-restored", "Files were not restored", detail);

const describeError = (error: unknown): string =>
  `${toDiagnostic(error).detail}\nThe old files are still saved. The next apply runs the handler again, and restores them if it fails.`;
