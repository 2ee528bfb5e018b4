/** @module Decides whether a command calls the webhook. The code that sends a message is loaded only then. */
import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { type Plan, planHasChanges } from "../../engine/index.ts";
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { RunOutputView } from "../terminal/run-view.ts";

/** An untrusted configuration chooses the names in a message, so it gets no webhook. */
export function hasWebhook(): boolean {
  const { CONN3X_WEBHOOK_URL: url, CONN3X_WEBHOOK_URL_FILE: file } = process.env;
  return Boolean(url || file) && !isCheckoutUntrusted();
}

/**
 * Runs an apply, and reports it to the webhook if it has failed or has applied changes. A declined plan is not reported.
 * @param apply calls `setId` as soon as the run has a plan
 */
export async function watchRun(
  context: CommandContext,
  planning: { readonly mode: Plan["mode"]; readonly procedure?: string | undefined },
  view: RunOutputView,
  apply: (view: RunOutputView, setId: (id: string) => void) => Promise<ExitCode>,
): Promise<ExitCode> {
  let id: string | null = null;
  let hasReportedErrors = false;
  let applied: Plan | undefined;
  const watched: RunOutputView = {
    ...view,
    report(diagnostics) {
      hasReportedErrors ||= hasErrors(diagnostics);
      view.report(diagnostics);
    },
    startApply(plan) {
      applied = plan;
      view.startApply(plan);
    },
  };
  const code = await apply(watched, (runId) => {
    id = runId;
  });
  const hasFailed = code !== 0 && (hasReportedErrors || applied !== undefined);
  const hasChanges = applied !== undefined && planHasChanges(applied);
  if (!hasFailed && !hasChanges) return code;
  const { getApplyOperation } = await import("../../engine/history/index.ts");
  const { notifyRun } = await import("./notify.ts");
  const { mode, procedure } = applied ?? planning;
  const operation = getApplyOperation({ mode, ...(procedure !== undefined && { procedure }) });
  view.report(await notifyRun(context, { operation, id, code }));
  return code;
}
