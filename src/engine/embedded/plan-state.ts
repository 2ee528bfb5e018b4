/** @module Loads a configuration and plans it against a state that the caller has opened. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { instanceAddress, resourceAddress } from "../../values/address.ts";
import type { HostInMaintenance } from "../apply-outcome.ts";
import type { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import { getInstanceSubject } from "../evaluate/resources/instance-identity.ts";
import { ownsInstance, type ShardBoundary } from "../evaluate/resources/shard-boundary.ts";
import { type InstanceFilter, validateSample } from "../inspect/validate.ts";
import { buildPlan } from "../plan/build-plan.ts";
import { type BypassedKeys, findBypassedKeys } from "../plan/bypass/find-bypassed-keys.ts";
import { findStoredHostMoves } from "../plan/moves/host-moves.ts";
import { findImplicitMoves } from "../plan/moves/implicit-moves.ts";
import { addResultMoves } from "../plan/moves/result-moves.ts";
import type { PlanningResult } from "../plan/planning-result.ts";
import type { PlanningOptions } from "../plan/planning-state.ts";
import { loadWithHostData } from "../plan/read-host-data.ts";
import { evaluateImportTargets, importIntoState, type StateWithImports } from "../plan/stored/imports.ts";
import {
  addMoves,
  applyCountMoves,
  applyMovedBlocks,
  applySelectedMoves,
  collectMovedBlocks,
  type MovedInstance,
  type StateAfterMoves,
} from "../plan/stored/moved-blocks.ts";
import {
  checkChosenHost,
  findRunOnceHosts,
  keepRunOnceHosts,
  type RunOnceHosts,
} from "../plan/stored/run-once-hosts.ts";
import { checkVanishedGroups, supplyInventory } from "../plan/stored/vanished-groups.ts";
import type { RunOptions } from "../run-options.ts";
import { listEvaluatedExpressions } from "../select/evaluated-expressions.ts";
import { createSelection, type InstanceSelection } from "../select/selection.ts";
import type { MutableState } from "../state/state.ts";
import type { StateStore } from "../state/store.ts";
import { prepareProvider } from "./prepare-provider.ts";

/** The options of a run that concern planning. */
export type PlanStateOptions = Omit<RunOptions, "statePath" | "lockTimeout" | "parallelism">;

/** The state that a plan starts from, with the unfinished changes of earlier runs. */
export type PriorState = Pick<StateStore, "state" | "begun">;

type LoadOptions = Omit<PlanStateOptions, "shard"> & { readonly shard?: ShardBoundary | undefined };

/**
 * Loads the configuration and configures the provider. The result must not be used if errors were reported.
 *
 * @param runOnceHosts the hosts of a sharded run. Other runs call {@link adaptToState} when they have opened the state.
 */
export async function loadForRun(
  options: LoadOptions,
  planTime: Date,
  problems: DiagnosticCollector,
  runOnceHosts?: RunOnceHosts,
): Promise<LoadedConfiguration> {
  const loaded = await loadWithHostData(options, planTime, problems);
  if (!problems.failed) problems.reportAll(checkChosenHost(loaded, options.runOnceOn));
  const kept =
    runOnceHosts && !problems.failed ? keepRunOnceHosts(loaded, runOnceHosts, options.runOnceOn) : loaded;
  return configureForRun(options, kept, problems);
}

/** Keeps the `run_once` steps on their stored hosts. The provider is configured again if it needs their credentials there. */
export async function adaptToState(
  options: LoadOptions,
  loaded: LoadedConfiguration,
  { state, begun }: PriorState,
  problems: DiagnosticCollector,
): Promise<LoadedConfiguration> {
  const kept = keepRunOnceHosts(loaded, findRunOnceHosts(loaded, state, begun), options.runOnceOn);
  return kept === loaded ? loaded : configureForRun(options, kept, problems);
}

async function configureForRun(
  options: LoadOptions,
  loaded: LoadedConfiguration,
  problems: DiagnosticCollector,
): Promise<LoadedConfiguration> {
  // Displaying a saved plan needs no secrets.
  const isDisplayed = options.saved !== undefined && options.operation === "OperationTypePlan";
  const listUses = () => listEvaluatedExpressions(loaded, options, options.mode);
  await prepareProvider(loaded, options, problems, {
    listUses: isDisplayed ? undefined : listUses,
    checksLogins: !isDisplayed && options.mode === "normal",
  });
  return loaded;
}

/**
 * Applies moves and imports, reads the hosts and plans the selected instances.
 *
 * @returns undefined if errors were reported
 */
export async function planState(
  options: PlanStateOptions,
  loaded: LoadedConfiguration,
  store: PriorState,
  drainedByProcedures: readonly HostInMaintenance[],
  problems: DiagnosticCollector,
): Promise<PlanningResult | undefined> {
  const { provider, mode } = options;
  const start = await prepareState(options, loaded, store, problems);
  if (problems.failed) return undefined;
  supplyInventory(provider.storedGroups, mode, () => loaded);
  if (options.repairsOnly) provider.storedGroups?.hold();
  const decided = await buildPlan(
    {
      loaded,
      provider,
      mode,
      events: options.events,
      // The changes of a procedure are incomplete until their conditions have been added. So are those of `-adopt`.
      onPlanned:
        options.configuration.procedure === undefined && !options.adopts ? options.onPlanned : undefined,
      ...start,
      interruptedCreates: store.begun.resources,
      isUnsettled: (resource, key) => store.begun.isUpdating(resource, key),
      refresh: options.refresh,
      selection: createSelection(
        { ...options, listForeignDeletions: options.shard?.importDeletions },
        loaded,
        start.state,
        mode,
      ),
      replace: new Set(options.replace),
      adopts: options.adopts,
      drainedByProcedures,
      shard: options.shard,
    },
    problems,
  );
  // `-drift-only` leaves out the hosts with removals, and repairs the others.
  if (decided === undefined || options.repairsOnly) return decided;
  const errors = checkVanishedGroups(provider.storedGroups, decided.plan, loaded, start.state);
  return problems.reportAll(errors) ? decided : undefined;
}

/** Returns the state to plan from, after moves and imports have been applied. */
async function prepareState(
  options: PlanStateOptions,
  loaded: LoadedConfiguration,
  store: PriorState,
  problems: DiagnosticCollector,
): Promise<StateAfterMoves & StateWithImports & Pick<PlanningOptions, "validated" | "bypassedKeys">> {
  const { mode, provider } = options;
  const moved = applyMoves(options, loaded, store, problems);
  const isInShard = createShardFilter(options, loaded);
  for (const [address, { from, to }] of moved.moves)
    if (!isInShard(resourceAddress(to), to.key))
      problems.report(crossShardMoveError(instanceAddress(from.resource, from.key), address));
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
  const chosen = targets.filter(({ resource, key }) => isSelected(resource, key) && isInShard(resource, key));
  const imported = await importIntoState(moved.state, chosen, loaded, provider, problems);
  return { ...moved, ...imported, validated, bypassedKeys };
}

const createShardFilter =
  ({ shard }: PlanStateOptions, { resources }: LoadedConfiguration): InstanceFilter =>
  (resource, key) =>
    shard === undefined ||
    ownsInstance(shard, getInstanceSubject(resources.get(resource)?.resource, resource, key));

/**
 * Moves instances in the state to reflect `moved` blocks, an added or removed `count`, and hosts and steps that have
 * another name (rules C21, C26). With options such as `-target`, only the selected instances and the results of
 * `run_once` commands are moved.
 */
function applyMoves(
  options: PlanStateOptions,
  loaded: LoadedConfiguration,
  { state, begun }: PriorState,
  problems: DiagnosticCollector,
): StateAfterMoves {
  const everywhere = applyCountMoves(
    applyMovedBlocks(state, collectMovedBlocks(options.configuration), problems),
    loaded,
  );
  const selection = createSelection(options, loaded, everywhere.state, options.mode);
  const explicit = selection.isPartial
    ? applySelectedMoves(state, everywhere.moves, createMoveFilter(selection, loaded))
    : everywhere;
  if (options.mode !== "normal") return explicit;
  const isSelected = createInstanceFilter(options, loaded, explicit.state);
  // An unfinished create is recorded under its address, and may concern another object.
  const mayMove: InstanceFilter = (resource, key, expansion) =>
    !begun.has(resource, key) && isSelected(resource, key, expansion);
  const { provider } = options;
  const isInShard = createShardFilter(options, loaded);
  const hostMoves = findStoredHostMoves(loaded, explicit.state).filter(
    ({ from: { resource }, to: { key } }) => isSelected(resource, key) && isInShard(resource, key),
  );
  const renamed = addMoves(explicit, hostMoves);
  const implicit = addMoves(renamed, findImplicitMoves({ loaded, provider, state: renamed.state, mayMove }));
  return addResultMoves(implicit, loaded, (resource, key) => begun.has(resource, key));
}

/** Returns a predicate that checks whether the old or the new address of a moved instance is selected. */
const createMoveFilter =
  (selection: InstanceSelection, { resources }: LoadedConfiguration) =>
  ({ from, to }: MovedInstance): boolean =>
    [from, { resource: resourceAddress(to), key: to.key }].some(({ resource, key }) =>
      selection.includes(resource, getInstanceSubject(resources.get(resource)?.resource, resource, key)),
    );

/** Returns a predicate that checks whether options such as `-target` and `-limit` include an instance in the run. */
function createInstanceFilter(
  options: PlanStateOptions,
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

const crossShardMoveError = (from: string, to: string): Diagnostic =>
  errorDiagnostic(
    "cross-shard-move",
    "Cannot move an instance to another shard",
    `A moved block renames ${from} to ${to}, which belongs to another shard. Put both hosts into one shard with "conn3x shards move", and plan again.`,
  );
