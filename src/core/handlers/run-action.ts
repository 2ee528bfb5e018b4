/** @module Runs the action of a handler between its `check` and `verify` blocks. */

import { appendDetail } from "../../diagnostics/diagnostic.ts";
import { getHostIdentity } from "../../host/login/index.ts";
import { markStarted } from "../../host/shell/restore/restore-store.ts";
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import type { ActionKind } from "../../resources/framework/kind.ts";
import { type Operation, parseSkipReason } from "../../resources/framework/operation.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { computeShortHash } from "../../values/sha256.ts";
import { stepPath } from "../../values/step-name.ts";
import type { Value } from "../../values/value.ts";
import { assertWritesAllowed } from "../apply/preflight-check.ts";
import { changeHost, getHousekeepingWriter } from "../change/change-host.ts";
import type { ChangeProgress } from "../change/host-change.ts";
import { isConnectionFailure } from "../hosts/host-diagnostics.ts";
import { imageObstacle, isSkippedInImage } from "../hosts/image-hosts.ts";
import type { HostWriter } from "../operations/host-writer.ts";
import { performOperations } from "../operations/perform-operations.ts";
import { waitForEarlierCommands } from "../operations/still-running-commands.ts";
import { assertSafePaths } from "../path-rule/check-paths.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import { getSession, InstanceFailure, type ProviderContext, toDiagnostic } from "../provider-context.ts";
import { isReverted } from "../restore/finish-handler.ts";
import { withTimeLimit } from "../restore/recover-service.ts";
import { restoreAfterFailure } from "../restore/restore-on-failure.ts";
import type { RestoringHandler } from "../restore/restore-records.ts";
import { listGroup, listServiceHandlers, sendStoreRequest } from "../restore/restoring-handlers.ts";
import { deleteReturnedFiles } from "../restore/returned-files.ts";

/** The part of the response of a handler whose action did not have to run. */
export type SkippedAction = Pick<ApplyResponse, "idle" | "skipReason">;

interface ActionRun {
  readonly settings: PlainObject;
  readonly login: Value | undefined;
  /** The handler's record, if it has `restore_on_failure`. */
  readonly restoring?: RestoringHandler | undefined;
  /** Whether this is a final run, which is not verified (rule C22). */
  readonly isFinal?: boolean;
}

const skipped = (skipReason: string): SkippedAction => ({ idle: "not_needed", skipReason });

/**
 * Runs a handler, and returns the reason if its action turned out to have nothing to do.
 *
 * @throws InstanceFailure if a check, the action or a verification fails
 * @throws HostError if the connection or the host fails
 */
export async function runAction(
  context: ProviderContext,
  kind: ActionKind,
  request: ApplyRequest,
  { settings, login, restoring, isFinal = false }: ActionRun,
  progress: ChangeProgress,
): Promise<SkippedAction | undefined> {
  if (isSkippedInImage(kind, settings)) return skipped(imageObstacle.reason);
  const { restarts, writes } = context;
  const session = getSession(context, login);
  const host = getHostIdentity(session);
  assertWritesAllowed(writes.refusal(host));
  const checks = kind.listChecks?.(settings, "check") ?? [];
  const verification = (!isFinal && kind.listChecks?.(settings, "verify")) || [];
  const hookRequest = toObjectRequest(kind, settings);
  const renewal = kind.restarts?.(hookRequest);
  const mustStart = renewal !== undefined && restarts.getDeferred(host).has(renewal.serviceKey);
  if (mustStart && request.precedesHandler?.()) return skipped("a later handler starts the service");
  // The markers can name further handlers of the service.
  if (restoring) await context.machines.getId(session);
  // The action also loads the files that are saved for the service's other handlers.
  const group = restoring
    ? listGroup(context, restoring)
    : listServiceHandlers(context, session, renewal && computeShortHash(renewal.serviceKey));
  if (restoring) await deleteReturnedFiles(context, group, progress.note);
  const stores = group.flatMap((one) => (one === restoring || one.progress.saving ? one.store : []));
  const runRequest = {
    ...hookRequest,
    started: mustStart ? undefined : restarts.recentStart(host, renewal),
    restoresFiles: restoring !== undefined,
    isRestart: mustStart || renewal?.isRestart,
  };
  // The next handler must not start before this one is known to have succeeded.
  const mayOverlap = request.onWatching !== undefined && verification.length === 0 && !restoring;
  let skipReason =
    !mustStart && restarts.isRedundant(host, renewal, isFinal) ? "the service was just started" : undefined;
  const { run, watch } = skipReason
    ? { run: [], watch: [] }
    : (mayOverlap && kind.runInParts?.(runRequest)) || { run: kind.run(runRequest), watch: [] };
  const [needsNoAction] = await Promise.all([
    restoring && !isFinal && !mustStart && isReverted(restoring, request),
    waitForEarlierCommands(session, run, progress),
    assertSafePaths(context, session, kind.schema, settings),
  ]);
  // The action of a service that has just started only checks that it has not crashed.
  const probe = renewal ? kind.run({ ...runRequest, started: { ...renewal, isComplete: true } }) : [];
  const findFault = (operations: readonly Operation[]) =>
    performOperations(getHousekeepingWriter(session), operations, { ...progress }).then(
      () => undefined,
      toDiagnostic,
    );
  if (needsNoAction && (await findFault([...probe, ...verification])) === undefined)
    return skipped("the service already runs with the restored files");

  const changeCount = writes.changeCount(host);
  const act = async (writer: HostWriter) => {
    const perform = (operations: readonly Operation[]) => performOperations(writer, operations, progress);
    // With `restore_on_failure`, the outcome of the restore gives the next step.
    const pending = restoring ? "" : " The handler stays pending, so the next apply runs it again.";
    try {
      await perform(checks).catch((error: unknown) => {
        const note = `\nThe handler's check failed, so its action did not run.${pending}`;
        throw new InstanceFailure(appendDetail(toDiagnostic(error), note));
      });
      if (stores.length > 0)
        await sendStoreRequest(
          session,
          "record the start of the handler",
          markStarted({ stores }, runRequest.isRestart ?? true),
        );
      if (restoring) restoring.progress.outcome = "started";
      const responses = await perform(restoring ? withTimeLimit(run) : run);
      if (mustStart) restarts.getDeferred(host).delete(renewal.serviceKey);
      skipReason ??= parseSkipReason(responses.at(-1));
      if (renewal !== undefined) restarts.recordRestart(host, renewal, changeCount);
      if (watch.length > 0) request.onWatching?.();
      await perform(watch);
      await perform(verification).catch(async (error: unknown) => {
        const failure = toDiagnostic(error);
        const crash = isConnectionFailure(failure) ? undefined : await findFault(probe);
        const cause = crash ? `\n${crash.detail}` : "";
        const note = `\nThe handler's action succeeded, but its verification did not.${pending}`;
        throw new InstanceFailure(appendDetail(failure, cause + note));
      });
    } catch (error) {
      const failure = toDiagnostic(error);
      // An interrupt has not found a fault, so the handler counts as unfinished.
      if (restoring === undefined || failure.code === "run-interrupted") throw error;
      throw new InstanceFailure(
        appendDetail(failure, await restoreAfterFailure(context, restoring, failure)),
      );
    }
  };
  const change = { context, session, request, progress, action: "apply", changeRecord: undefined } as const;
  await changeHost([change], act, renewal === undefined);
  if (skipReason !== undefined) return skipped(skipReason);
  const { completed } = context.restores;
  const name = request.instance ? stepPath(request.instance) : `${kind.name} ${formatId(kind, settings)}`;
  if (context.restores.hosts.has(host))
    completed.set(host, [...(completed.get(host) ?? []), { name, serviceKey: renewal?.serviceKey }]);
  return undefined;
}
