/**
 * @module Applies changes to hosts in batches (a rollout) using OpenTofu or Terraform. Each batch is refreshed and
 * planned again just before it is applied.
 */

import { withPendingHandlers } from "../../apply/pending-handlers.ts";
import { withLateReads } from "../../apply/retry-failed-reads.ts";
import type { ApplyOutcome } from "../../apply-outcome.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { type EventSink, withoutReads } from "../../event.ts";
import { withMaintenanceOutcome } from "../../maintenance/maintenance-outcome.ts";
import type { Plan } from "../../plan.ts";
import { annotateApplyEvents } from "../plan/annotate-apply-events.ts";
import { isTargeted, withEmptyTargets } from "../plan/targets.ts";
import { withApprovedOnboarding } from "../plan/with-onboarding.ts";
import type { StreamedCommandResult } from "../program/engine-command-runner.ts";
import type { EngineSession } from "../program/engine-session.ts";
import { computeApplyOutcome } from "./apply-outcome.ts";
import type { FrozenPartFinder } from "./frozen-hosts.ts";
import { removeFromState } from "./remove-from-state.ts";
import type { RolloutStage } from "./rollout.ts";
import {
  convertEnginePlan,
  type ExternalRunOptions,
  readPlanJson,
  runEngineApply,
  runEnginePlan,
} from "./run-engine.ts";
import { applyInStages, type FailedAttempt } from "./staged-apply.ts";

/**
 * Applies an approved plan one host batch at a time, using OpenTofu or Terraform.
 *
 * @param attempt a failed apply of the whole plan, which is continued on the other hosts
 */
export async function applyRollout(
  session: EngineSession,
  options: ExternalRunOptions,
  loaded: LoadedConfiguration,
  plan: Plan,
  stages: readonly RolloutStage[],
  findFrozen: FrozenPartFinder | undefined,
  attempt?: FailedAttempt,
): Promise<ApplyOutcome> {
  const { events, mode, refresh, replace = [], signal } = options;
  const { attached, engine, file } = session;
  const { log } = attached;
  const path = file("batch");
  log.approved.register(plan.changes);
  const unrecorded =
    !attempt && plan.changes.some(({ movedFrom }) => movedFrom) && (await recordMoves(session, options));
  if (unrecorded) return computeApplyOutcome(plan, [], unrecorded);
  const outcome = await applyInStages({
    plan,
    stages,
    events,
    signal,
    loaded,
    attempt,
    findFrozen,
    removeFromState: (changes) => removeFromState(session, options, changes),
    async planStage(targets, sink, stage) {
      const shouldRefresh = refresh && targets !== undefined;
      const replaced = replace.filter(
        (address) => stage.isPending(address) && (targets === undefined || isTargeted(address, targets)),
      );
      const planOptions = {
        mode,
        refresh: shouldRefresh,
        replace: [...new Set([...replaced, ...(stage.replace ?? [])])],
        targets: targets && withEmptyTargets(targets, loaded),
      };
      const streamed = await runEnginePlan(engine, path, planOptions, options, withoutReads(sink));
      if (streamed.status !== 0) return { plan: undefined, streamed };
      const { json, problems } = await readPlanJson(engine, path, mode);
      if (problems !== undefined) {
        const diagnostics = [...streamed.diagnostics, ...problems];
        return { plan: undefined, streamed: { ...streamed, status: 1, diagnostics } };
      }
      const facts = { mode, refresh: shouldRefresh, isPartial: true, diagnostics: streamed.diagnostics };
      const batch = convertEnginePlan(json, facts, log, loaded);
      return { plan: options.adopts ? withApprovedOnboarding(batch, plan) : batch, streamed };
    },
    applyStage: (stagePlan, sink) => {
      log.approved.register(stagePlan.changes);
      return runEngineApply(session, path, options, annotateApplyEvents(stagePlan, log, sink));
    },
  });
  return withLateReads(
    withPendingHandlers(withMaintenanceOutcome(outcome, plan), plan, loaded),
    plan,
    log.retryRead,
  );
}

/**
 * Records the `moved` blocks in the state with a refresh, because an engine refuses a plan whose targets omit a moved
 * instance.
 *
 * @returns the result of the command that has failed, or undefined
 */
async function recordMoves(
  session: EngineSession,
  options: ExternalRunOptions,
): Promise<StreamedCommandResult | undefined> {
  const path = session.file("moves");
  const reportErrors: EventSink = (event) => {
    if (event.kind === "diagnostic" && event.diagnostic.severity === "error") options.events(event);
  };
  const planOptions = { mode: "refresh-only", refresh: true, replace: [], targets: undefined } as const;
  const planned = await runEnginePlan(session.engine, path, planOptions, options, reportErrors);
  const result = planned.status === 0 ? await runEngineApply(session, path, options, reportErrors) : planned;
  return result.status === 0 ? undefined : result;
}
