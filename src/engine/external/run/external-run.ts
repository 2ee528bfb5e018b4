/**
 * @module Runs OpenTofu or Terraform with the Conn3x provider attached. The run has the same interface as a run of the
 * embedded engine, so the code that displays and approves plans works with any engine.
 */

import { type Configuration, findSettingsIgnoredByExternalEngines } from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../../diagnostics/diagnostic.ts";
import { isNull } from "../../../values/value.ts";
import type { Loaded } from "../../evaluate/load.ts";
import { configurationsOf } from "../../evaluate/modules/module-tree.ts";
import { Problems } from "../../evaluate/problems.ts";
import { unknownReplacements } from "../../plan/decide.ts";
import { withConfiguredDrift } from "../../plan/stored/configured-drift.ts";
import { lostHosts } from "../../plan/stored/deletes.ts";
import { importTargets } from "../../plan/stored/imports.ts";
import { narrowPlan, type Plan } from "../../plan.ts";
import type { Run } from "../../run.ts";
import { pluginChecksums } from "../../saved/saved-plan.ts";
import { runOnceWarnings } from "../../select/run-once.ts";
import { type Chosen, chosenTargets, leftOut, missedRemovals } from "../plan/chosen-targets.ts";
import { contradictionsIn } from "../plan/contradictions.ts";
import { engineInventory } from "../plan/engine-inventory.ts";
import { type KnownConfiguration, knownWhenAsked } from "../plan/known-configuration.ts";
import { withHostsFolded, withLocatedErrors } from "../plan/located-errors.ts";
import { keepingShared } from "../plan/shared.ts";
import { beyondTargets } from "../plan/targets.ts";
import { preparation } from "../program/prepare.ts";
import { type EngineSession, openSession } from "../program/session.ts";
import type { ProviderLog } from "../provider/provider-log.ts";
import { forgettingGone } from "../state/gone-hosts.ts";
import { type ImportSource, importSource } from "../state/import-logins.ts";
import { readLogins } from "../state/stored-logins.ts";
import { type ExternalRunOptions, enginePlan, type PlanFacts, planFrom, planJsonOf } from "./plan-run.ts";
import { appliedOnce, closingOnFailure, endedRun } from "./planned-run.ts";
import { stagesOf } from "./rollout.ts";
import { saveEnginePlan } from "./saved-run.ts";
import { applyStaged } from "./staged-run.ts";

/**
 * Starts a run by writing the compiled files, attaching the provider and running the engine's `plan`. Problems with the
 * engine, the configuration, the state or a host are returned in the run's diagnostics instead of being thrown.
 */
export async function startExternalRun(options: ExternalRunOptions): Promise<Run> {
  const known = knownWhenAsked(options.configuration, options.inputs);
  const imports = (): ImportSource => {
    const { loaded } = known();
    // Errors in import blocks are discarded here because the engine reports them.
    return importSource(importTargets(loaded, new Problems(), "passed"), loaded);
  };
  const { session, problems } = await openSession(options, {
    prepare: preparation(options),
    reads: options.refresh,
    logins: (stored) => readLogins(known().loaded, options.mode === "destroy")(stored),
    imports,
  });
  if (session === undefined) return endedRun(problems);
  return closingOnFailure(session, () => plannedRun(session, options, known()));
}

async function plannedRun(
  session: EngineSession,
  options: ExternalRunOptions,
  known: KnownConfiguration,
): Promise<Run> {
  const { mode, refresh, replace = [], events } = options;
  const { engine } = session;
  const { log } = session.attached;
  const chosen = await chosenTargets(session, known, options);
  if (hasErrors(chosen.problems) || engine.isStopped()) return endedRun(chosen.problems, session);
  const { targets, coverage } = chosen.targets ?? {};
  const file = session.file("plan");
  const streamed = await enginePlan(engine, file, { mode, refresh, replace, targets }, options, (event) => {
    // Diagnostics are reported later with the plan, where duplicates from several hosts are merged.
    if (event.kind !== "diagnostic") events(event);
  });
  const ineffective = mode === "normal" ? noEffectIn(options.configuration) : [];
  const diagnostics = [...ineffective, ...streamed.diagnostics];
  if (streamed.status !== 0)
    return endedRun(withHostsFolded(withLocatedErrors(diagnostics, options)), session);
  const { json, problems: unshown } = await planJsonOf(engine, file, mode);
  if (unshown !== undefined) return endedRun([...diagnostics, ...unshown], session);
  const facts: PlanFacts = { mode, refresh, isPartial: targets !== undefined, coverage, diagnostics };
  const made = await withConfiguredDrift(planFrom(json, facts, log, known.loaded), known.loaded);
  const { plan, taken, refusals } = chosenPlan(made, chosen, options, known.loaded, log);
  if (plan === undefined) return endedRun([...diagnostics, ...refusals], session);
  const { loaded, scope } = known;
  const inventory = chosen.inventory ?? (await engineInventory(engine, loaded, options));
  const { stages, problems, ...rollouts } = stagesOf(taken, { configured: loaded, scope, inventory });
  if (hasErrors(problems)) return endedRun([...diagnostics, ...problems], session);
  const run = appliedOnce(session, options, file, { ...plan, ...rollouts }, loaded);
  return stages.length > 1
    ? {
        ...run,
        save: async () => [noFileForRollout],
        apply: () => applyStaged(session, options, loaded, plan, stages),
      }
    : {
        ...run,
        save: (path) =>
          saveEnginePlan(file, path, { ...facts, log: log.texts(), plugins: pluginChecksums() }),
      };
}

/**
 * Checks the engine's plan against the selection and the unselected instances, and then narrows it to the selection.
 *
 * @returns either `refusals`, the errors that prevent an apply, or two plans. `plan` contains the selected changes.
 *   `taken` contains every change that the engine included, all of which a rollout must target.
 */
function chosenPlan(
  made: Plan,
  { targets, everything }: Chosen,
  options: ExternalRunOptions,
  loaded: Loaded,
  log: ProviderLog,
) {
  const beyond = targets === undefined ? [] : beyondTargets(made, options, targets);
  if (hasErrors(beyond)) return { refusals: beyond };
  const changes = [...made.changes, ...leftOut(made, everything)];
  const stored = changes.filter(({ before }) => !isNull(before)).map(({ address }) => address);
  const refusals = [
    ...(made.mode === "normal" ? lostHosts(options.configuration, made.changes) : []),
    ...contradictionsIn(changes, log, loaded),
    ...missedRemovals(made, everything),
    ...unknownReplacements(options.replace ?? [], stored),
  ];
  if (hasErrors(refusals)) return { refusals };
  const shared = keepingShared({ ...made, changes }, log);
  const whole = options.refresh ? forgettingGone(shared, loaded, log) : shared;
  const plan = narrowPlan(whole, targets?.coverage, (address) => targets?.includes(address) !== false);
  return {
    plan: { ...plan, diagnostics: [...plan.diagnostics, ...runOnceWarnings(plan, loaded, options)] },
    taken: { ...whole, changes: whole.changes.slice(0, made.changes.length) },
  };
}

const noEffectIn = (configuration: Configuration): readonly Diagnostic[] =>
  [...configurationsOf(configuration)].flatMap((one) =>
    findSettingsIgnoredByExternalEngines(one.configuration),
  );

const noFileForRollout = errorDiagnostic(
  "rollout-plan-not-savable",
  "Cannot save a plan with a rollout",
  "With an external engine, each host batch is planned separately just before it is applied, so a rollout cannot be saved as one plan. Run conn3x apply without a plan file.",
);
