/** @module Starts a run that applies a saved plan file without planning again. */

import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { arrayAt, type Json, objectAt } from "../../../values/json/json-tree.ts";
import type { RunAwaitingApply } from "../../embedded/run.ts";
import { withConfiguredDrift } from "../../plan/stored/classify-drift.ts";
import { stalePlanError } from "../../saved/provider-recording.ts";
import { pluginChecksums, workspaceMismatchError } from "../../saved/saved-plan.ts";
import { selectedWorkspace } from "../../state/backend/workspace.ts";
import { reviewEnginePlan, reviewSavedPlan } from "../plan/review-engine-plan.ts";
import { loadKnownConfiguration } from "../plan/static-configuration.ts";
import { withOnboarding } from "../plan/with-onboarding.ts";
import { openSession } from "../program/engine-session.ts";
import { createProviderLog } from "../provider/provider-side-channel.ts";
import { keepRetainedObjects } from "../state/retained-instances.ts";
import { watchFreezes } from "./frozen-hosts.ts";
import { readEnginePlan } from "./plan-file.ts";
import { closeOnFailure, createRunWithoutPlan, createSinglePassRun } from "./planned-run.ts";
import { convertEnginePlan, type ExternalRunOptions, type PlanMetadata, readPlanJson } from "./run-engine.ts";

/**
 * Opens a saved plan and returns a run that applies it. The run has no plan if the file is invalid or belongs to another
 * workspace, or if the plug-ins have changed.
 *
 * @param path a plan file that was written by {@link RunAwaitingApply.save} or by the engine itself
 */
export async function startSavedRun(options: ExternalRunOptions, path: string): Promise<RunAwaitingApply> {
  const { facts, workspace, problem } = await readEnginePlan(path);
  if (problem !== undefined) return createRunWithoutPlan([problem]);
  const selected = selectedWorkspace(process.env);
  if (workspace !== undefined && workspace !== selected)
    return createRunWithoutPlan([workspaceMismatchError(workspace, selected)]);
  if (facts?.plugins !== undefined && facts.plugins !== pluginChecksums())
    return createRunWithoutPlan([stalePlanError("The plug-ins have changed since the plan was created.")]);
  const log = createProviderLog(facts?.log);
  const { session, problems } = await openSession(options, { reads: false, log });
  if (session === undefined) return createRunWithoutPlan(problems);
  return closeOnFailure(session, async () => {
    const known: PlanMetadata = facts ?? { mode: "normal", isPartial: false, refresh: true, diagnostics: [] };
    const { json, problems } = await readPlanJson(session.engine, path, known.mode);
    if (problems !== undefined) {
      const summary = `Invalid plan file ${path}`;
      return createRunWithoutPlan(
        problems.map((problem) => ({ ...problem, summary })),
        session,
      );
    }
    // A refresh-only plan is shown and analyzed without its resource changes, but the engine would still apply them.
    if (known.mode === "refresh-only" && changesResources(json))
      return createRunWithoutPlan([modeMismatchError(path)], session);
    const configured = loadKnownConfiguration(options.configuration, options.inputs);
    const { loaded } = configured;
    const saved = await withConfiguredDrift(convertEnginePlan(json, known, log, loaded), loaded);
    // Encrypted plans and plans from plain `tofu plan` have no Conn3x metadata. For them, work out again which objects
    // must not be deleted because another instance still manages them.
    const plan =
      facts === undefined
        ? (await reviewEnginePlan(keepRetainedObjects(saved, loaded, log), log, loaded)).plan
        : reviewSavedPlan(
            facts.adopts ? withOnboarding(saved, configured, facts.replace) : saved,
            log,
            loaded,
          );
    if (!options.includesFrozen) watchFreezes(log, plan, loaded);
    return createSinglePassRun(session, options, path, plan, loaded);
  });
}

const changesResources = (json: Json): boolean =>
  arrayAt(json, "resource_changes")
    .flatMap((resource) => arrayAt(objectAt(resource, "change"), "actions"))
    .some((action) => action !== "no-op" && action !== "read");

const modeMismatchError = (path: string): Diagnostic =>
  errorDiagnostic(
    "plan-mode-mismatch",
    "Plan file was modified",
    `${path} is marked as a refresh-only plan, but it changes resources. Do not apply it. Create a new plan.`,
  );
