/** @module Creates and applies plans in the embedded engine. */

import { findDeclaredProviderSource } from "../../compiler/index.ts";
import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { applyPlan } from "../apply/apply-plan.ts";
import type { ApplyOutcome } from "../apply-outcome.ts";
import { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { getInventory } from "../evaluate/hosts/inventory.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import type { PlanningResult } from "../plan/planning-result.ts";
import { collectFileDiffs, restoreFileDiffs } from "../plan/saved-file-diffs.ts";
import { checkEmptiedCircuits } from "../plan/stored/emptied-circuits.ts";
import { findRunOnceHosts } from "../plan/stored/run-once-hosts.ts";
import { runOnceWarnings } from "../plan/stored/run-once-warnings.ts";
import type { Plan } from "../plan.ts";
import { applyProcedure } from "../procedure/apply-procedure.ts";
import { checkUnfinishedApplies } from "../procedure/check-unfinished-applies.ts";
import { describeProcedurePlan } from "../procedure/describe-procedure-plan.ts";
import { defaultParallelism, getOptionsToSave, type RunOptions, withSavedOptions } from "../run-options.ts";
import {
  createRecordingProvider,
  createReplayingProvider,
  type RecordingProvider,
} from "../saved/provider-recording.ts";
import { checkStaleness, configurationDigest, writeSavedPlan } from "../saved/saved-plan.ts";
import { selectedWorkspace } from "../state/backend/workspace.ts";
import { toBackend } from "../state/file-backend.ts";
import type { StateFileLock, StateFileLockResult } from "../state/lock.ts";
import { createMemoryStore } from "../state/memory-store.ts";
import { openStore } from "../state/open-store.ts";
import type { StateBackend } from "../state/state-backend.ts";
import type { StateStore } from "../state/store.ts";
import { checkStateSize } from "./check-state-size.ts";
import { checkMaintenance } from "./maintenance-warnings.ts";
import { adaptToState, loadForRun, type PlanStateOptions, planState } from "./plan-state.ts";
import { checkForDeadlock, checkForForeignResources } from "./run-blocking-checks.ts";

/** A run whose planning phase has finished. It holds the state lock until {@link close} is called. */
export interface RunAwaitingApply {
  /** The plan, or undefined if planning failed. */
  readonly plan: Plan | undefined;
  readonly diagnostics: readonly Diagnostic[];
  /** The hosts whose errors have prevented the plan. It is empty or absent if the configuration has no other host. */
  readonly failedHosts?: readonly string[];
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
  const recorded = options.saves ? createRecordingProvider(options.provider) : undefined;
  const provider =
    recorded?.provider ??
    (saved === undefined ? options.provider : createReplayingProvider(options.provider, saved.answers));
  const loaded = await loadForRun({ ...options, provider }, saved?.planTime ?? new Date(), problems);
  if (problems.failed) return createRunWithFailedHosts(loaded, problems);
  const backend = toBackend(options.statePath);
  const locked = await lockState(backend, options);
  if (locked.lock === undefined) return createFailedRun([...problems.all, locked.problem]);
  try {
    return await planUnderLock(options, { loaded, provider, recorded }, { ...locked, backend }, problems);
  } catch (error) {
    await locked.lock.release();
    throw error;
  }
}

/** The options of a run whose state is kept in memory. */
type MemoryRunOptions = Omit<PlanStateOptions, "saved" | "saves">;

/**
 * Creates a plan like {@link startRun}, for a store that belongs to the caller. No backend is opened or locked.
 */
export async function startRunInStore(
  options: MemoryRunOptions,
  store: StateStore,
): Promise<RunAwaitingApply> {
  const problems = new DiagnosticCollector();
  const stateless = await loadForRun(options, new Date(), problems);
  const loaded = problems.failed ? stateless : await adaptToState(options, stateless, store, problems);
  const decided = problems.failed ? undefined : await planState(options, loaded, store, [], problems);
  if (decided !== undefined) checkForDeadlock(loaded, decided, problems);
  if (decided === undefined || problems.failed) return createFailedRun(problems.all);
  const { provider, events, signal } = options;
  return {
    plan: decided.plan,
    diagnostics: decided.plan.diagnostics,
    apply: () =>
      applyPlan({ loaded, decided, provider, store, events, parallelism: defaultParallelism, signal }),
    close: async () => [],
  };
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

interface PlanningInputs {
  readonly loaded: LoadedConfiguration;
  /** The provider to plan with, which records or replays the responses of a saved plan. */
  readonly provider: RunOptions["provider"];
  readonly recorded: RecordingProvider | undefined;
}

async function planUnderLock(
  options: RunOptions,
  { loaded: stateless, provider, recorded }: PlanningInputs,
  { lock, backend }: { readonly lock: StateFileLock; readonly backend: StateBackend },
  problems: DiagnosticCollector,
): Promise<RunAwaitingApply> {
  const { saved } = options;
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
  const loaded = await adaptToState({ ...options, provider }, stateless, store, problems);
  const started = performance.now();
  const drainedByProcedures = (await options.procedureMaintenance?.read()) ?? [];
  const decided = await planState({ ...options, provider }, loaded, store, drainedByProcedures, problems);
  if (decided !== undefined) checkForDeadlock(loaded, decided, problems);
  if (decided !== undefined) problems.reportAll(checkStateSize(decided, loaded, store.state, backend));
  if (decided === undefined || problems.failed) return createRunWithFailedHosts(loaded, problems, lock);
  const unfinished = options.configuration.procedure
    ? await checkUnfinishedApplies(decided.others, backend)
    : [];
  const maintenance = checkMaintenance(decided.plan, loaded, drainedByProcedures);
  if (hasErrors(unfinished) || hasErrors(maintenance))
    return createFailedRun([...problems.all, ...unfinished, ...maintenance], lock);
  const runOnceHosts = findRunOnceHosts(loaded, store.state, store.begun);
  const diagnostics = [
    ...decided.plan.diagnostics,
    ...unfinished,
    ...checkEmptiedCircuits(decided.plan, loaded),
    ...runOnceWarnings(decided.plan, loaded, { ...options, runOnceHosts }),
    ...maintenance,
  ];
  const plan = {
    ...(saved?.fileDiffs ? restoreFileDiffs(decided.plan, saved.fileDiffs) : decided.plan),
    diagnostics,
  };
  const run = createPlannedRun(options, loaded, lock, store, { ...decided, plan }, started);
  return recorded === undefined
    ? run
    : { ...run, save: createPlanSaver(options, loaded, store, recorded, plan) };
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

/** The time in milliseconds for which the reads of a plan that nobody reviews can serve as its preflight check (rule P5). */
const freshPlanMs = 3000;

/** @param started the time at which the plan began to read the hosts, from `performance.now()` */
function createPlannedRun(
  options: RunOptions,
  loaded: LoadedConfiguration,
  lock: StateFileLock,
  store: StateStore,
  decided: PlanningResult,
  started: number,
): RunAwaitingApply {
  const { provider, events, parallelism, signal, includesFrozen } = options;
  const { procedure } = options.configuration;
  let applied = false;
  return {
    plan: procedure === undefined ? decided.plan : describeProcedurePlan(procedure, decided),
    diagnostics: decided.plan.diagnostics,
    apply() {
      if (applied) throw new Error("A plan can be applied only once");
      applied = true;
      const isFresh =
        options.isApproved === true && options.refresh && performance.now() - started < freshPlanMs;
      const applying = {
        loaded,
        decided,
        provider,
        store,
        events,
        parallelism,
        signal,
        isFresh,
        includesFrozen,
      };
      return procedure === undefined
        ? applyPlan(applying)
        : applyProcedure(applying, options.cleanup, options.procedureMaintenance);
    },
    close: () => lock.release(),
  };
}

function createRunWithFailedHosts(
  loaded: LoadedConfiguration,
  { all, failedHosts }: DiagnosticCollector,
  lock?: StateFileLock,
): RunAwaitingApply {
  const hasOthers = failedHosts.size > 0 && getInventory(loaded).hosts.some((host) => !failedHosts.has(host));
  return { ...createFailedRun(all, lock), failedHosts: hasOthers ? [...failedHosts] : [] };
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
