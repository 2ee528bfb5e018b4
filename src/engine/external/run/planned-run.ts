/**
 * @module A run as it is handed out: one with a plan that is applied as a whole, and one that ended before there was any.
 */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { withDueHandlers } from "../../apply/due-handlers.ts";
import { withLateReads } from "../../apply/late-reads.ts";
import type { Loaded } from "../../evaluate/load.ts";
import type { Event } from "../../event.ts";
import type { Plan } from "../../plan.ts";
import type { Run } from "../../run.ts";
import { keptEvents } from "../plan/kept.ts";
import type { EngineSession } from "../program/session.ts";
import { applyOutcome } from "./apply-outcome.ts";
import { type ExternalRunOptions, engineApply } from "./plan-run.ts";

/** @param file of the engine's plan */
export function appliedOnce(
  session: EngineSession,
  options: ExternalRunOptions,
  file: string,
  plan: Plan,
  loaded: Loaded,
): Run {
  return {
    plan,
    diagnostics: plan.diagnostics,
    async apply() {
      const seen: Event[] = [];
      const events = keptEvents(plan, session.attached.log, (event) => {
        seen.push(event);
        options.events(event);
      });
      session.attached.beginApply();
      const streamed = await engineApply(session.engine, file, options, events);
      const outcome = withDueHandlers(applyOutcome(plan, seen, streamed), plan, loaded);
      return withLateReads(outcome, plan, session.attached.log.readAgain);
    },
    close: () => session.close().then(() => []),
  };
}

/** There is nothing to apply. */
export async function endedRun(
  diagnostics: readonly Diagnostic[],
  session?: Pick<EngineSession, "close">,
): Promise<Run> {
  await session?.close();
  return {
    plan: undefined,
    diagnostics,
    apply: () => Promise.reject(new Error("Cannot apply because planning did not produce a plan")),
    close: async () => [],
  };
}

/** Closes the session when the work ends in a defect: otherwise who has the run closes it. */
export async function closingOnFailure(
  session: Pick<EngineSession, "close">,
  work: () => Promise<Run>,
): Promise<Run> {
  try {
    return await work();
  } catch (error) {
    await session.close();
    throw error;
  }
}
