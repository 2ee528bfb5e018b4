/** @module Creates and applies plans in the embedded engine. */

import { findDeclaredProviderSource } from "../compiler/index.ts";
import { type Diagnostic, hasErrors } from "../diagnostics/diagnostic.ts";
import { resourceAddress } from "../values/address.ts";
import { applyPlan } from "./apply/apply-plan.ts";
import type { ApplyOutcome } from "./apply-outcome.ts";
import { DiagnosticCollector } from "./evaluate/diagnostic-collector.ts";
import { type LoadedConfiguration, loadForEvaluation } from "./evaluate/load-configuration.ts";
import { createFunctions } from "./evaluate/names/functions.ts";
import { getInstanceSubject } from "./evaluate/resources/instance-identity.ts";
import { checkMaintenance } from "./maintenance-warnings.ts";
import { buildPlan } from "./plan/build-plan.ts";
import { type BypassedKeys, findBypassedKeys } from "./plan/bypass/find-bypassed-keys.ts";
import type { PlanningResult } from "./plan/planning-result.ts";
import type { PlanningOptions } from "./plan/planning-state.ts";
import { collectFileDiffs, restoreFileDiffs } from "./plan/sequenced-file-diffs.ts";
import { evaluateImportTargets, importIntoState, type StateWithImports } from "./plan/stored/imports.ts";
import {
  applyCountMoves,
  applyMovedBlocks,
  applySelectedMoves,
  collectMovedBlocks,
  type MovedInstance,
  type StateAfterMoves,
} from "./plan/stored/moved-blocks.ts";
import type { Plan } from "./plan.ts";
import { prepareProvider } from "./prepare-provider.ts";
import { applyProcedure } from "./procedure/apply-procedure.ts";
import { checkUnfinishedApplies } from "./procedure/check-unfinished-applies.ts";
import { describeProcedurePlan } from "./procedure/describe-procedure-plan.ts";
import { checkForDeadlock, checkForForeignResources } from "./run-blocking-checks.ts";
import { getOptionsToSave, type RunOptions, withSavedOptions } from "./run-options.ts";
import {
  createRecordingProvider,
  createReplayingProvider,
  type RecordingProvider,
} from "./saved/provider-recording.ts";
import { checkStaleness, configurationDigest, writeSavedPlan } from "./saved/saved-plan.ts";
import { listEvaluatedExpressions } from "./select/evaluated-expressions.ts";
import { runOnceWarnings } from "./select/run-once.ts";
import { createSelection, type InstanceSelection } from "./select/selection.ts";
import { selectedWorkspace } from "./state/backend/workspace.ts";
import { toBackend } from "./state/file-backend.ts";
import type { StateFileLock, StateFileLockResult } from "./state/lock.ts";
import { createMemoryStore } from "./state/memory-store.ts";
import { openStore } from "./state/open-store.ts";
import type { MutableState } from "./state/state.ts";
import type { StateBackend } from "./state/state-backend.ts";
import type { StateStore } from "./state/store.ts";
import { type InstanceFilter, validateSample } from "./validate.ts";

/** A run whose planning phase has finished. It holds the state lock until {@link close} is called. */
export interface RunAwaitingApply {
  /** The plan, or undefined if planning failed. */
  readonly plan: Plan | undefined;
  readonly diagnostics: readonly Diagnostic[];
  /** Applies the plan, and saves the state as each instance completes. Call it at most once. */
  apply(): Promise<ApplyOutcome>;
  /**
   * Writes the plan to a file. Only the owner can read the file, because it contains sensitive values.
   * This method is defined only if {@link RunOptions.saves} is set and planning succeeded.
   * @returns the errors, or an empty list on success
   */
  save?(path: string): Promise<readonly Diagnostic[]>;
  /**
   * Releases the state lock. The provider stays open.
   *
   * @returns the errors that prevented the lock from being released
   */
  close(): Promise<readonly Diagnostic[]>;
}

/**
 * Loads the configuration, locks the state, reads the hosts and creates a plan. Hosts and the state are not modified
 * before {@link RunAwaitingApply.apply}, except that the journal of a killed run is merged into the state. Problems with the
 * configuration, the state or a host are returned as diagnostics and never reject the promise.
 */
export async function startRun(requested: RunOptions): Promise<RunAwaitingApply> {
  const { saved } = requested;
  const problems = new DiagnosticCollector();
  const options = saved === undefined ? requested : withSavedOptions(requested, saved, problems);
  const { configuration, provider, variables } = options;
  const planTime = saved?.planTime ?? new Date();
  const functions = createFunctions(configuration.directory, { planTime });
  const loaded = loadForEvaluation(
    { configuration, schema: provider.schema, variables, functions, planTime },
    problems,
  );
  // Displaying a saved plan needs no secrets.
  const isDisplayed = saved !== undefined && options.operation === "OperationTypePlan";
  const listUses = () => listEvaluatedExpressions(loaded, options, options.mode);
  await prepareProvider(loaded, options, problems, {
    listUses: isDisplayed ? undefined : listUses,
    checksLogins: !isDisplayed && options.mode === "normal",
  });
  if (problems.failed) return createFailedRun(problems.all);
  const backend = toBackend(options.statePath);
  const locked = await lockState(backend, options);
  if (locked.lock === undefined) return createFailedRun([...problems.all, locked.problem]);
  try {
    return await planUnderLock(options, loaded, { ...locked, backend }, problems);
  } catch (error) {
    await locked.lock.release();
    throw error;
  }
}

/** Locks the state in a backend. Releasing the lock also closes the backend. */
async function lockState(
  backend: StateBackend,
  { operation = "OperationTypeApply", lockTimeout }: RunOptions,
): Promise<StateFileLockResult> {
  const locked = await backend.lock({ operation, timeout: lockTimeout });
  const { lock } = locked;
  if (lock === undefined) {
    await backend.close();
    return locked;
  }
  const release = (): Promise<readonly Diagnostic[]> => lock.release().finally(() => backend.close());
  return { lock: { ...lock, release } };
}

async function planUnderLock(
  options: RunOptions,
  loaded: LoadedConfiguration,
  { lock, backend }: { readonly lock: StateFileLock; readonly backend: StateBackend },
  problems: DiagnosticCollector,
): Promise<RunAwaitingApply> {
  const { saved, mode } = options;
  const {
    store,
    problem,
    warnings = [],
  } = options.configuration.procedure === undefined
    ? await openStore(backend, findDeclaredProviderSource(options.configuration))
    : { store: createMemoryStore() };
  problems.reportAll(problem === undefined ? warnings : [problem]);
  if (store !== undefined) checkForForeignResources(store.file, problems, options.configuration);
  if (store !== undefined && saved !== undefined)
    problems.reportAll(
      checkStaleness(saved, store.identity, options.configuration, selectedWorkspace(process.env)),
    );
  if (store === undefined || problems.failed) return createFailedRun(problems.all, lock);
  const recorded = options.saves ? createRecordingProvider(options.provider) : undefined;
  const provider =
    recorded?.provider ??
    (saved === undefined ? options.provider : createReplayingProvider(options.provider, saved.answers));
  const start = await prepareState({ ...options, provider }, loaded, store, problems);
  if (problems.failed) return createFailedRun(problems.all, lock);
  const drainedByProcedures = (await options.procedureMaintenance?.read()) ?? [];
  const decided = await buildPlan(
    {
      loaded,
      provider,
      mode,
      events: options.events,
      // The changes of a procedure are incomplete until their conditions have been added.
      onPlanned: options.configuration.procedure === undefined ? options.onPlanned : undefined,
      ...start,
      interruptedCreates: store.begun.resources,
      isUnsettled: (resource, key) => store.begun.isUpdating(resource, key),
      refresh: options.refresh,
      selection: createSelection(options, loaded, start.state, mode),
      replace: new Set(options.replace),
      drainedByProcedures,
    },
    problems,
  );
  if (decided !== undefined) checkForDeadlock(loaded, decided, problems);
  if (decided === undefined || problems.failed) return createFailedRun(problems.all, lock);
  const unfinished = options.configuration.procedure
    ? await checkUnfinishedApplies(decided.others, backend)
    : [];
  if (hasErrors(unfinished)) return createFailedRun([...problems.all, ...unfinished], lock);
  const diagnostics = [
    ...decided.plan.diagnostics,
    ...unfinished,
    ...runOnceWarnings(decided.plan, loaded, options),
    ...checkMaintenance(decided.plan, loaded, drainedByProcedures),
  ];
  const plan = {
    ...(saved?.fileDiffs ? restoreFileDiffs(decided.plan, saved.fileDiffs) : decided.plan),
    diagnostics,
  };
  const run = createPlannedRun(options, loaded, lock, store, { ...decided, plan });
  return recorded === undefined
    ? run
    : { ...run, save: createPlanSaver(options, loaded, store, recorded, plan) };
}

/** Returns the state to plan from, after moves and imports have been applied. */
async function prepareState(
  options: RunOptions,
  loaded: LoadedConfiguration,
  store: StateStore,
  problems: DiagnosticCollector,
): Promise<StateAfterMoves & StateWithImports & Pick<PlanningOptions, "validated" | "bypassedKeys">> {
  const { mode, provider } = options;
  const moved = applyMoves(options, loaded, store, problems);
  const isSelected = createInstanceFilter(options, loaded, moved.state);
  const targets = mode === "normal" ? evaluateImportTargets(loaded, problems) : [];
  // A move or a `-replace` can name an instance on any host.
  const mayBypass =
    mode === "normal" &&
    !options.loadsAllHosts &&
    moved.moves.size === 0 &&
    (options.replace ?? []).length === 0;
  const bypassedKeys: BypassedKeys = mayBypass
    ? findBypassedKeys(options, loaded, moved.state, isSelected)
    : new Map();
  const isValidated: InstanceFilter = (resource, key, expansion) =>
    !bypassedKeys.get(resource)?.has(key) && isSelected(resource, key, expansion);
  const validated = mode === "normal" ? validateSample(loaded, provider, isValidated, problems) : new Map();
  if (problems.failed) return { ...moved, validated, bypassedKeys, imports: new Map() };
  const chosen = targets.filter(({ resource, key }) => isSelected(resource, key));
  const imported = await importIntoState(moved.state, chosen, loaded, provider, problems);
  return { ...moved, ...imported, validated, bypassedKeys };
}

/**
 * Moves instances in the state to reflect `moved` blocks and an added or removed `count`. With options such as
 * `-target`, only the selected instances are moved.
 */
function applyMoves(
  options: RunOptions,
  loaded: LoadedConfiguration,
  { state }: StateStore,
  problems: DiagnosticCollector,
): StateAfterMoves {
  const everywhere = applyCountMoves(
    applyMovedBlocks(state, collectMovedBlocks(options.configuration), problems),
    loaded,
  );
  const selection = createSelection(options, loaded, everywhere.state, options.mode);
  return selection.isPartial
    ? applySelectedMoves(state, everywhere.moves, createMoveFilter(selection, loaded))
    : everywhere;
}

const createPlanSaver =
  (
    options: RunOptions,
    { planTime }: LoadedConfiguration,
    { identity }: StateStore,
    { responses }: RecordingProvider,
    plan: Plan,
  ): NonNullable<RunAwaitingApply["save"]> =>
  (path) =>
    writeSavedPlan(
      path,
      {
        state: identity,
        workspace: selectedWorkspace(process.env),
        configuration: configurationDigest(options.configuration),
        options: getOptionsToSave(options),
        planTime,
        answers: responses(plan.coverage),
        fileDiffs: collectFileDiffs(plan),
      },
      options.planEncryption,
    );

/** Returns a predicate that checks whether the old or the new address of a moved instance is selected. */
const createMoveFilter =
  (selection: InstanceSelection, { resources }: LoadedConfiguration) =>
  ({ from, to }: MovedInstance): boolean =>
    [from, { resource: resourceAddress(to), key: to.key }].some(({ resource, key }) =>
      selection.includes(resource, getInstanceSubject(resources.get(resource)?.resource, resource, key)),
    );

/** Returns a predicate that checks whether options such as `-target` and `-limit` include an instance in the run. */
function createInstanceFilter(
  options: RunOptions,
  loaded: LoadedConfiguration,
  state: MutableState,
): InstanceFilter {
  const selection = createSelection(options, loaded, state, options.mode);
  return (resource, key, expansion) =>
    selection.includes(
      resource,
      getInstanceSubject(loaded.resources.get(resource)?.resource, resource, key, expansion),
    );
}

function createPlannedRun(
  options: RunOptions,
  loaded: LoadedConfiguration,
  lock: StateFileLock,
  store: StateStore,
  decided: PlanningResult,
): RunAwaitingApply {
  const { provider, events, parallelism, signal } = options;
  const { procedure } = options.configuration;
  let applied = false;
  return {
    plan: procedure === undefined ? decided.plan : describeProcedurePlan(procedure, decided),
    diagnostics: decided.plan.diagnostics,
    apply() {
      if (applied) throw new Error("A plan can be applied only once");
      applied = true;
      const applying = { loaded, decided, provider, store, events, parallelism, signal };
      return procedure === undefined
        ? applyPlan(applying)
        : applyProcedure(applying, options.cleanup, options.procedureMaintenance);
    },
    close: () => lock.release(),
  };
}

/** Returns a run without a plan, for use when planning has failed. */
export const createFailedRun = (
  diagnostics: readonly Diagnostic[],
  lock?: StateFileLock,
): RunAwaitingApply => ({
  plan: undefined,
  diagnostics,
  apply: () => Promise.reject(new Error("Cannot apply because planning did not produce a plan")),
  close: async () => (await lock?.release()) ?? [],
});
