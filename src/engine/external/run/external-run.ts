/**
 * @module Runs OpenTofu or Terraform with the Conn3x provider attached. The run has the same interface as a run of the
 * embedded engine, so the code that displays and approves plans works with any engine.
 */

import { type Configuration, findUnmarkedDecryptionCalls } from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../../diagnostics/diagnostic.ts";
import { checkMaintenance } from "../../embedded/maintenance-warnings.ts";
import type { RunAwaitingApply } from "../../embedded/run.ts";
import { DiagnosticCollector } from "../../evaluate/diagnostic-collector.ts";
import { walkConfigurations } from "../../evaluate/modules/module-tree.ts";
import { isDroppedAttributeWarning } from "../../evaluate/variables/dropped-attributes.ts";
import { checkReplaceAddresses } from "../../plan/build-plan.ts";
import { checkHostAliases } from "../../plan/moves/check-host-aliases.ts";
import { checkRenamedRuns } from "../../plan/moves/check-renamed-runs.ts";
import { checkSkippedReplacements, replacesSkippedInstance } from "../../plan/requested-handlers.ts";
import { withConfiguredDrift } from "../../plan/stored/classify-drift.ts";
import { checkEmptiedCircuits } from "../../plan/stored/emptied-circuits.ts";
import { evaluateImportTargets } from "../../plan/stored/imports.ts";
import { checkMissingHosts } from "../../plan/stored/plan-deletions.ts";
import { isHostListed } from "../../plan/stored/removal-reason.ts";
import type { RunOnceHosts } from "../../plan/stored/run-once-hosts.ts";
import { runOnceWarnings } from "../../plan/stored/run-once-warnings.ts";
import { checkVanishedGroups, supplyInventory } from "../../plan/stored/vanished-groups.ts";
import { narrowPlan, type Plan } from "../../plan.ts";
import { pluginChecksums } from "../../saved/saved-plan.ts";
import { selectedWorkspace } from "../../state/backend/workspace.ts";
import { type DeclaredMoves, declareHostMoves } from "../plan/declare-host-moves.ts";
import { mergeErrorsAcrossHosts, withLocatedErrors } from "../plan/located-errors.ts";
import { loadEngineInventory } from "../plan/resolve-host-groups.ts";
import {
  checkUnselectedRemovals,
  isReplaceable,
  listUnselectedInstances,
  type ResolvedTargetSelection,
  resolveSelection,
} from "../plan/resolve-selection.ts";
import { reviewEnginePlan } from "../plan/review-engine-plan.ts";
import { lazyKnownConfiguration, type StaticallyKnownConfiguration } from "../plan/static-configuration.ts";
import { checkPlanWithinSelection } from "../plan/targets.ts";
import { checkNewCommands, withOnboarding } from "../plan/with-onboarding.ts";
import { type EngineSession, openSession } from "../program/engine-session.ts";
import { createPrepareStep } from "../program/prepare-working-directory.ts";
import type { ProviderSideChannel } from "../provider/provider-side-channel.ts";
import { createImportSource, type ImportSshLookupInput } from "../state/import-ssh-settings.ts";
import { createReadLoginResolver } from "../state/instance-ssh-settings.ts";
import { warnAboutRemovedHosts } from "../state/removed-hosts.ts";
import { keepRetainedObjects, withRemovalCauses } from "../state/retained-instances.ts";
import { applyRollout } from "./apply-rollout.ts";
import { type FrozenPartFinder, watchFreezes } from "./frozen-hosts.ts";
import { saveEnginePlan } from "./plan-file.ts";
import { closeOnFailure, createRunWithoutPlan, createSinglePassRun } from "./planned-run.ts";
import { createFinalStage, splitIntoStages } from "./rollout.ts";
import {
  convertEnginePlan,
  type ExternalRunOptions,
  type PlanMetadata,
  readPlanJson,
  runEnginePlan,
} from "./run-engine.ts";
import type { FailedAttempt } from "./staged-apply.ts";
import { checkUnreachedHosts } from "./unreached-hosts.ts";

/**
 * Starts a run: writes the generated OpenTofu configuration, starts the provider and runs `plan`. Problems with the
 * engine, the configuration, the state or a host are returned as diagnostics instead of being thrown.
 */
export async function startExternalRun(options: ExternalRunOptions): Promise<RunAwaitingApply> {
  const known = lazyKnownConfiguration(options.configuration, options.inputs);
  const imports = (): ImportSshLookupInput => {
    const { loaded } = known();
    // Errors in import blocks are discarded here because the engine reports them.
    return createImportSource(evaluateImportTargets(loaded, new DiagnosticCollector(), "passed"), loaded);
  };
  const forgetsHosts = [...walkConfigurations(options.configuration)].some(({ configuration }) =>
    configuration.circuits.some((circuit) => circuit.forgetsRemovedHosts),
  );
  const { session, problems } = await openSession(options, {
    prepare: createPrepareStep(options, options.mode !== "refresh-only"),
    reads: options.refresh || forgetsHosts,
    wrapProvider(provider, stored) {
      supplyInventory(provider.storedGroups, options.mode, () => known().loaded);
      const isDestroy = options.mode === "destroy";
      return withRemovalCauses(provider, stored, () => known().loaded, { forgetsHosts, isDestroy });
    },
    logins: (stored) => createReadLoginResolver(known().loaded, options.mode === "destroy")(stored),
    imports,
  });
  if (session === undefined) return createRunWithoutPlan(problems);
  return closeOnFailure(session, async () =>
    planInSession(
      session,
      options,
      known,
      await resolveSelection(session, known, options),
      session.warnings.filter(
        (one) => one.code === "state-journal-unchecked" || isDroppedAttributeWarning(one),
      ),
    ),
  );
}

/**
 * @param warnings earlier warnings, such as those about instances that were dropped from `-replace` after a first plan
 * @param moved the result of {@link declareHostMoves} after a first plan
 */
async function planInSession(
  session: EngineSession,
  requested: ExternalRunOptions,
  getKnown: () => StaticallyKnownConfiguration,
  selection: ResolvedTargetSelection,
  warnings: readonly Diagnostic[] = [],
  moved?: DeclaredMoves,
): Promise<RunAwaitingApply> {
  const { engine } = session;
  const { log } = session.attached;
  const options = { ...requested, replace: selection.replace ?? requested.replace ?? [] };
  const { mode, refresh, replace, events } = options;
  if (hasErrors(selection.problems) || engine.isStopped())
    return createRunWithoutPlan(selection.problems, session);
  const { targets, coverage } = selection.targets ?? {};
  const file = session.file("plan");
  if (options.adopts) log.checkGuards();
  const streamed = await runEnginePlan(
    engine,
    file,
    { mode, refresh, replace, targets: targets && [...targets, ...(moved?.addresses ?? [])] },
    options,
    (event) => {
      // Diagnostics are reported later with the plan, where duplicates from several hosts are merged.
      if (event.kind !== "diagnostic") events(event);
    },
  );
  const unmarked = mode === "normal" ? findUnmarkedCalls(options.configuration) : [];
  const diagnostics = [...unmarked, ...warnings, ...streamed.diagnostics];
  if (streamed.status !== 0)
    return createRunWithoutPlan(mergeErrorsAcrossHosts(withLocatedErrors(diagnostics, options)), session);
  const { json, problems: showProblems } = await readPlanJson(engine, file, mode);
  if (showProblems !== undefined) return createRunWithoutPlan([...diagnostics, ...showProblems], session);
  const known = getKnown();
  const facts: PlanMetadata = { mode, refresh, isPartial: targets !== undefined, coverage, diagnostics };
  const fullPlan = await withConfiguredDrift(convertEnginePlan(json, facts, log, known.loaded), known.loaded);
  const listGone = () =>
    convertEnginePlan(json, { ...facts, mode: "refresh-only" }, log, known.loaded).changes;
  const renamed =
    mode === "normal" &&
    moved === undefined &&
    declareHostMoves(session, fullPlan, selection, { loaded: known.loaded, refresh }, listGone);
  if (renamed) {
    const updated = await resolveSelection(session, getKnown, requested);
    return planInSession(renamed.session, requested, getKnown, updated, warnings, renamed);
  }
  // The engine replaces even a skipped instance, and only its plan shows which instances stay skipped.
  const skipped = fullPlan.changes.filter(replacesSkippedInstance);
  const effective = replace.filter((address) => !skipped.some((change) => change.address === address));
  if (effective.length < replace.length)
    return planInSession(
      session,
      requested,
      getKnown,
      { ...selection, replace: effective },
      [...warnings, ...checkSkippedReplacements(skipped)],
      moved,
    );
  const { plan, taken, refusals } = await checkAndNarrowPlan(
    fullPlan,
    selection,
    { ...options, runOnceHosts: moved?.runOnceHosts },
    known,
    log,
  );
  if (plan === undefined) return createRunWithoutPlan([...diagnostics, ...refusals], session);
  const { loaded, scope } = known;
  const inventory = selection.inventory ?? (await loadEngineInventory(engine, loaded, options));
  const drainedByProcedures = (await options.procedureMaintenance?.read()) ?? [];
  const { stages, problems, ...rollouts } = splitIntoStages(taken, {
    configured: loaded,
    scope,
    inventory,
    drainedByProcedures,
  });
  if (hasErrors(problems)) return createRunWithoutPlan([...diagnostics, ...problems], session);
  const maintenance = checkMaintenance({ ...plan, ...rollouts }, loaded, drainedByProcedures);
  if (hasErrors(maintenance)) return createRunWithoutPlan([...diagnostics, ...maintenance], session);
  const shown = { ...plan, ...rollouts, diagnostics: [...plan.diagnostics, ...maintenance] };
  const unavailable = checkUnreachedHosts(taken);
  if (mode === "destroy" && unavailable) return createRunWithoutPlan([...diagnostics, unavailable], session);
  let findFrozen: FrozenPartFinder | undefined;
  const resume = (attempt: FailedAttempt) =>
    applyRollout(session, options, loaded, plan, [], findFrozen, attempt);
  // The engine cannot restrict a destroy to some hosts.
  const run = createSinglePassRun(
    session,
    options,
    file,
    shown,
    loaded,
    mode === "normal" ? resume : undefined,
  );
  return {
    ...run,
    async apply() {
      log.approved.finishesOtherHosts = ({ circuit = "" }) =>
        mode === "normal" && loaded.circuits.get(circuit)?.circuit.onFailure !== "stop";
      findFrozen = options.includesFrozen ? undefined : watchFreezes(log, taken, loaded, inventory);
      if (stages.length > 1) return applyRollout(session, options, loaded, plan, stages, findFrozen);
      if (!(await findFrozen?.(taken.changes))) return run.apply();
      // The engine can only leave out a host by planning again with targets.
      return applyRollout(session, options, loaded, plan, [createFinalStage(taken.changes)], findFrozen);
    },
    save: async (path) =>
      rollouts.rollouts === undefined && unavailable === undefined
        ? saveEnginePlan(file, path, {
            ...facts,
            log: log.serialise(coverage),
            plugins: pluginChecksums(),
            ...(options.adopts && { adopts: true, replace }),
            workspace: selectedWorkspace(process.env),
          })
        : [unavailable ?? rolloutNotSavableError],
  };
}

/**
 * Checks that OpenTofu's plan stays within options such as `-limit` and `-step`, and filters it down to the selected
 * changes.
 * @returns either `refusals`, the errors that prevent an apply, or two plans. `plan` contains only the selected
 *   changes. `taken` contains everything that OpenTofu planned, and is used to split the apply into host batches.
 */
async function checkAndNarrowPlan(
  fullPlan: Plan,
  { targets, fullPlan: everything }: ResolvedTargetSelection,
  options: ExternalRunOptions & { readonly runOnceHosts: RunOnceHosts | undefined },
  known: StaticallyKnownConfiguration,
  log: ProviderSideChannel,
) {
  const { loaded } = known;
  const selectionErrors = targets === undefined ? [] : checkPlanWithinSelection(fullPlan, options, targets);
  if (hasErrors(selectionErrors)) return { refusals: selectionErrors };
  const changes = [...fullPlan.changes, ...listUnselectedInstances(fullPlan, everything)];
  const replaceable = changes.filter(isReplaceable).map(({ address }) => address);
  const refusals = [
    ...(fullPlan.mode === "normal" ? checkMissingHosts(options.configuration, fullPlan.changes) : []),
    ...checkUnselectedRemovals(fullPlan, everything),
    ...checkReplaceAddresses(options.replace ?? [], replaceable),
  ];
  if (hasErrors(refusals)) return { refusals };
  const selected = new Set(fullPlan.changes.map(({ address }) => address));
  const excluded = everything?.changes.filter(({ address }) => !selected.has(address));
  const retained = keepRetainedObjects({ ...fullPlan, changes }, loaded, log, everything);
  const reachable = options.refresh
    ? warnAboutRemovedHosts(retained, (change) => isHostListed(loaded, change))
    : retained;
  const { plan: whole, errors } = await reviewEnginePlan(
    options.adopts ? withOnboarding(reachable, known, options.replace) : reachable,
    log,
    loaded,
    excluded,
  );
  const removals = excluded?.filter(({ decision }) => decision.action === "delete") ?? [];
  const failures = [
    ...mergeErrorsAcrossHosts(errors),
    ...checkHostAliases(whole.changes),
    ...checkRenamedRuns(whole.changes, removals, loaded),
    ...checkNewCommands(reachable, known, options),
  ];
  if (failures.length > 0) return { refusals: failures };
  const plan = narrowPlan(whole, targets?.coverage, (address) => targets?.includes(address) !== false);
  const found = [
    ...checkVanishedGroups(log.getStoredGroups(), plan, loaded),
    ...checkEmptiedCircuits(plan, loaded),
    ...runOnceWarnings(plan, loaded, { ...options, isExternal: true }),
  ];
  if (hasErrors(found)) return { refusals: found };
  return {
    plan: { ...plan, diagnostics: [...plan.diagnostics, ...found] },
    taken: { ...whole, changes: whole.changes.slice(0, fullPlan.changes.length) },
  };
}

const findUnmarkedCalls = (configuration: Configuration): readonly Diagnostic[] =>
  [...walkConfigurations(configuration)].flatMap((one) => findUnmarkedDecryptionCalls(one.configuration));

const rolloutNotSavableError = errorDiagnostic(
  "rollout-plan-not-savable",
  "Cannot save a plan with a rollout",
  'With an external engine, each host batch is planned separately just before it is applied, so a rollout cannot be saved as one plan. Run "conn3x apply" without a plan file.',
);
