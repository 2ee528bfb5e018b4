/** @module Ends the rollback timers of changed network and firewall files when an apply ends (rule C27). */
import { type Diagnostic, hasErrors, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getRoute, getSshBlock } from "../../host/login/index.ts";
import { stepHoldDirectory } from "../../host/shell/network-hold.ts";
import { confirmChange, rollBackChange } from "../../host/shell/unconfirmed-change.ts";
import { isNull } from "../../values/value.ts";
import { getHousekeepingWriter } from "../change/change-host.ts";
import { isIsolated } from "../objects/is-isolated.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import { findSession, type ProviderContext, toDiagnostic } from "../provider-context.ts";
import { dropHold, formatHeldPaths } from "./file-holds.ts";
import type { HostHolds } from "./host-holds.ts";
import { testHolds, waitUntilSettled } from "./test-holds.ts";

/**
 * Records that a step has failed on a host with held files, and returns a warning if they will be restored. The next apply
 * would find them up to date, and load them without a timer.
 */
export function recordFailure(
  context: ProviderContext,
  request: ApplyRequest,
  { diagnostics }: ApplyResponse,
): readonly Diagnostic[] {
  if (context.fileHolds.size === 0 || !hasErrors(diagnostics) || request.ignoresErrors) return [];
  const object = isNull(request.planned) ? request.prior : request.planned;
  const session = findSession(context, request.login ?? getSshBlock(object));
  const holds = session && context.fileHolds.get(getRoute(session));
  if (!session || !holds?.byDirectory.has(stepHoldDirectory) || holds.hasFailedStep) return [];
  if (isIsolated(context, context.kinds.get(request.type)!, request)) return [];
  holds.hasFailedStep = true;
  if (holds.isLoaded || holds.lockout) return [];
  const detail = `${session.login.host}: no login has tested these files yet, so they are restored when the run ends, unless a step still loads them:${formatHeldPaths(holds)}\nThe next apply writes them again. It does not repeat the removal of a step, so delete such a file with an absent step.`;
  return [warningDiagnostic("files-restored", "Untested network files will be restored", detail)];
}

/** Keeps or restores the files that no handler keeps, and returns an error for each host that was lost. */
export async function finishHolds(context: ProviderContext): Promise<readonly Diagnostic[]> {
  const hosts = [...context.fileHolds.values()];
  const results = await Promise.all(
    hosts.map((holds) => finishHost(context, holds).catch((error: unknown) => [toDiagnostic(error)])),
  );
  context.fileHolds.clear();
  return results.flat();
}

async function finishHost({ stopping }: ProviderContext, holds: HostHolds): Promise<readonly Diagnostic[]> {
  const hold = holds.byDirectory.get(stepHoldDirectory);
  if (hold === undefined) return [];
  const isIncomplete = () => holds.hasFailedStep || stopping.aborted;
  if (!holds.lockout && !holds.isLoaded) await waitUntilSettled(holds);
  // Any step, such as the upgrade of a package, may have loaded the files.
  const { lockout } = holds.lockout ? holds : await testHolds(holds, { loader: "none" }, isIncomplete);
  dropHold(holds, hold);
  const writer = getHousekeepingWriter(hold.session);
  if (isIncomplete() || holds.lockout) {
    // The run has already failed, and the timer does the same on a host that cannot be reached.
    await writer
      .mutate(rollBackChange(hold.pending), { purpose: "roll back untested files" })
      .catch(() => {});
    return [];
  }
  if (lockout) return [lockout];
  await writer.mutate(confirmChange(hold.pending), { purpose: "cancel the rollback timer" });
  return [];
}
