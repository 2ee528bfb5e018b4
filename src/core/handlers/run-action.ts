/** @module Runs the action of a handler between its `check` and `verify` blocks. */

import { appendDetail } from "../../diagnostics/diagnostic.ts";
import { getHostIdentity } from "../../host/login/index.ts";
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import type { ActionKind } from "../../resources/framework/kind.ts";
import { type Operation, parseSkipReason } from "../../resources/framework/operation.ts";
import type { PlainObject } from "../../values/plain-data.ts";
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
import { getRestoreName, type Recovery, SavedFiles } from "../restore/restore-on-failure.ts";
import { findRestoredVerification } from "../restore/restored-verification.ts";

/** The part of the response of a handler whose action did not have to run. */
export type SkippedAction = Pick<ApplyResponse, "idle" | "skipReason">;

interface ActionRun {
  readonly settings: PlainObject;
  readonly login: Value | undefined;
  /** Whether this is a final run, which is neither verified nor restored (rule C22). */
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
  { settings, login, isFinal = false }: ActionRun,
  progress: ChangeProgress,
): Promise<SkippedAction | undefined> {
  if (isSkippedInImage(kind, settings)) return skipped(imageObstacle.reason);
  const { restarts, writes } = context;
  const session = getSession(context, login);
  const host = getHostIdentity(session);
  assertWritesAllowed(writes.refusal(host));
  const name = isFinal ? undefined : getRestoreName(settings);
  const saved = name === undefined ? undefined : new SavedFiles(context, session, name);
  const checks = kind.listChecks?.(settings, "check") ?? [];
  const verification = (!isFinal && kind.listChecks?.(settings, "verify")) || [];
  const hookRequest = toObjectRequest(kind, settings);
  const renewal = kind.restarts?.(hookRequest);
  const runRequest = {
    ...hookRequest,
    started: restarts.recentStart(host, renewal),
    restoresFiles: saved !== undefined,
  };
  // The next handler must not start before this one is known to have succeeded.
  const mayOverlap = request.onWatching !== undefined && verification.length === 0 && saved === undefined;
  let skipReason = restarts.isRedundant(host, renewal, isFinal) ? "the service was just started" : undefined;
  const { run, watch } = skipReason
    ? { run: [], watch: [] }
    : (mayOverlap && kind.runInParts?.(runRequest)) || { run: kind.run(runRequest), watch: [] };
  const [isReverted] = await Promise.all([
    saved?.isReverted(request),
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
  if (isReverted && (await findFault([...probe, ...verification])) === undefined)
    return skipped("the service already runs with the restored files");

  const prepareRecovery = (writer: HostWriter): Recovery => {
    const perform = (operations: readonly Operation[], hides: boolean) =>
      performOperations(writer, operations, hides ? { ...progress, hidesOutput: true } : progress);
    return {
      async repeat(isPrivate) {
        await perform(kind.run({ ...runRequest, started: undefined }), isPrivate);
        const restored = findRestoredVerification(request, settings);
        // Stored blocks may contain a sensitive value that has left the configuration, and can no longer be masked.
        if (restored)
          await perform(kind.listChecks?.(restored, "verify") ?? [], isPrivate || restored !== settings);
        const doubt = restored
          ? undefined
          : await perform(verification, isPrivate).then(() => undefined, toDiagnostic);
        if (doubt) await perform(probe, isPrivate);
        return doubt;
      },
      check: checks.length === 0 ? undefined : (isPrivate) => perform(checks, isPrivate),
    };
  };

  const changeCount = writes.changeCount(host);
  const act = async (writer: HostWriter) => {
    const perform = (operations: readonly Operation[]) => performOperations(writer, operations, progress);
    // With `restore_on_failure`, the outcome of the restore gives the next step.
    const pending = saved ? "" : " The handler stays pending, so the next apply runs it again.";
    try {
      await perform(checks).catch((error: unknown) => {
        const note = `\nThe handler's check failed, so its action did not run.${pending}`;
        throw new InstanceFailure(appendDetail(toDiagnostic(error), note));
      });
      await saved?.markStarted();
      const responses = await perform(run);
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
      if (saved === undefined) throw error;
      throw await saved.restore(error, prepareRecovery(writer));
    }
  };
  const change = { context, session, request, progress, action: "apply", changeRecord: undefined } as const;
  await changeHost([change], act, renewal === undefined);
  return skipReason === undefined ? undefined : skipped(skipReason);
}
