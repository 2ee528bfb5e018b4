/**
 * @module Applies a rollout with an external engine. Each host batch is refreshed and planned again just before it is
 * applied.
 */

import { withLateReads } from "../../apply/late-reads.ts";
import { withPendingHandlers } from "../../apply/pending-handlers.ts";
import type { ApplyOutcome } from "../../apply-outcome.ts";
import type { Loaded } from "../../evaluate/load.ts";
import { withoutReads } from "../../event.ts";
import type { Plan } from "../../plan.ts";
import { keptEvents } from "../plan/kept.ts";
import { isTargeted, withEmptyTargets } from "../plan/targets.ts";
import type { EngineSession } from "../program/session.ts";
import { type ExternalRunOptions, engineApply, enginePlan, planFrom, planJsonOf } from "./plan-run.ts";
import type { Stage } from "./rollout.ts";
import { applyInStages } from "./staged-apply.ts";

/** Applies the stages of an approved plan with the session's engine. */
export async function applyStaged(
  { attached, engine, file }: EngineSession,
  options: ExternalRunOptions,
  loaded: Loaded,
  plan: Plan,
  stages: readonly Stage[],
): Promise<ApplyOutcome> {
  const { events, mode, refresh, replace = [], signal } = options;
  const { log } = attached;
  const path = file("batch");
  const outcome = await applyInStages({
    plan,
    stages,
    events,
    signal,
    async planStage(targets, sink) {
      const looks = refresh && targets !== undefined;
      const replaced = replace.filter((address) => targets !== undefined && isTargeted(address, targets));
      const wanted = {
        mode,
        refresh: looks,
        replace: replaced,
        targets: targets && withEmptyTargets(targets, loaded),
      };
      const streamed = await enginePlan(engine, path, wanted, options, withoutReads(sink));
      if (streamed.status !== 0) return { plan: undefined, streamed };
      const { json, problems } = await planJsonOf(engine, path, mode);
      if (problems !== undefined) {
        const diagnostics = [...streamed.diagnostics, ...problems];
        return { plan: undefined, streamed: { ...streamed, status: 1, diagnostics } };
      }
      const facts = { mode, refresh: looks, isPartial: true, diagnostics: streamed.diagnostics };
      return { plan: planFrom(json, facts, log, loaded), streamed };
    },
    applyStage: (own, sink) => engineApply(engine, path, options, keptEvents(own, log, sink)),
  });
  return withLateReads(withPendingHandlers(outcome, plan, loaded), plan, log.readAgain);
}
