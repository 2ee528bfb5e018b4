/**
 * @module Creates {@link RunAwaitingApply} objects for two cases: a plan that is applied with a single `apply` command, and
 * a failed plan that cannot be applied.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { withPendingHandlers } from "../../apply/pending-handlers.ts";
import { withLateReads } from "../../apply/retry-failed-reads.ts";
import type { ApplyOutcome } from "../../apply-outcome.ts";
import type { RunAwaitingApply } from "../../embedded/run.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { Event } from "../../event.ts";
import { withMaintenanceOutcome } from "../../maintenance/maintenance-outcome.ts";
import type { Plan } from "../../plan.ts";
import { annotateApplyEvents } from "../plan/annotate-apply-events.ts";
import type { EngineSession } from "../program/engine-session.ts";
import { computeApplyOutcome } from "./apply-outcome.ts";
import { type ExternalRunOptions, runEngineApply } from "./run-engine.ts";
import type { FailedAttempt } from "./staged-apply.ts";

/**
 * Creates a run that applies the whole plan with a single invocation of the engine.
 *
 * @param file the path of the engine's plan file
 * @param resume continues a failed apply on the other hosts
 */
export function createSinglePassRun(
  session: EngineSession,
  options: ExternalRunOptions,
  file: string,
  plan: Plan,
  loaded: LoadedConfiguration,
  resume?: (attempt: FailedAttempt) => Promise<ApplyOutcome>,
): RunAwaitingApply {
  session.attached.setApprovedPlan(file);
  return {
    plan,
    diagnostics: plan.diagnostics,
    async apply() {
      const received: Event[] = [];
      const events = annotateApplyEvents(plan, session.attached.log, (event) => {
        received.push(event);
        options.events(event);
      });
      session.attached.checkConflictsDuringApply();
      session.attached.log.approved.register(plan.changes);
      const streamed = await runEngineApply(session, file, options, events);
      if (resume && streamed.status !== 0) return resume({ events: received, result: streamed });
      const outcome = withPendingHandlers(
        withMaintenanceOutcome(computeApplyOutcome(plan, received, streamed), plan),
        plan,
        loaded,
      );
      return withLateReads(outcome, plan, session.attached.log.retryRead);
    },
    close: () => session.close().then(() => []),
  };
}

/** Closes the session, if any, and returns a run that has diagnostics but no plan to apply. */
export async function createRunWithoutPlan(
  diagnostics: readonly Diagnostic[],
  session?: Pick<EngineSession, "close">,
): Promise<RunAwaitingApply> {
  await session?.close();
  return {
    plan: undefined,
    diagnostics,
    apply: () => Promise.reject(new Error("Cannot apply because planning did not produce a plan")),
    close: async () => [],
  };
}

/**
 * Calls `work` and closes the session if it throws. On success, the caller closes the session through the returned run.
 */
export async function closeOnFailure(
  session: Pick<EngineSession, "close">,
  work: () => Promise<RunAwaitingApply>,
): Promise<RunAwaitingApply> {
  try {
    return await work();
  } catch (error) {
    await session.close();
    throw error;
  }
}
