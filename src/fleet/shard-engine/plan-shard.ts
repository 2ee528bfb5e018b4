/** @module Plans one shard of a fleet. */

import { findDeclaredProviderSource } from "../../compiler/index.ts";
import type { Provider } from "../../core/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { getStepFamily } from "../../engine/apply/step-sequences/find-step-sequences.ts";
import { isSameJson } from "../../engine/apply/store-results.ts";
import { checkStateSize } from "../../engine/embedded/check-state-size.ts";
import { detectDrift } from "../../engine/embedded/detect-drift.ts";
import { loadForRun, planState } from "../../engine/embedded/plan-state.ts";
import { checkForDeadlock, checkForForeignResources } from "../../engine/embedded/run-blocking-checks.ts";
import { DiagnosticCollector } from "../../engine/evaluate/diagnostic-collector.ts";
import type { LoadedConfiguration } from "../../engine/evaluate/load-configuration.ts";
import { checkRandomValues } from "../../engine/evaluate/names/check-random-values.ts";
import { skipUnreachableHosts } from "../../engine/inspect/skip-unreachable-hosts.ts";
import { type PlannedInstance, toPlannedChange } from "../../engine/plan/planned-instance.ts";
import type { PlanningResult } from "../../engine/plan/planning-result.ts";
import type { Plan, PlannedChange } from "../../engine/plan.ts";
import { checkUnfinishedApplies } from "../../engine/procedure/check-unfinished-applies.ts";
import { describeProcedurePlan } from "../../engine/procedure/describe-procedure-plan.ts";
import { createRecordingProvider } from "../../engine/saved/provider-recording.ts";
import { withoutAdoptedSecrets } from "../../engine/saved/serialize-planned-action.ts";
import { objectFailures } from "../../engine/state/backend/reservation.ts";
import { serializeCheckResults } from "../../engine/state/check-results.ts";
import { createMemoryStore } from "../../engine/state/memory-store.ts";
import { openStore } from "../../engine/state/open-store.ts";
import { requestFailures, type StateBackend, throwBackendError } from "../../engine/state/state-backend.ts";
import type { StateStore } from "../../engine/state/store.ts";
import { unknownValue } from "../../values/value.ts";
import { checkStoredHosts, type ShardAssignment } from "./check-stored-hosts.ts";
import { checkZones } from "./check-zones.ts";
import { createResponseLookup, indexResponses, type RecordedResponses } from "./recorded-responses.ts";
import { recordPriorState } from "./replay-shard-plan.ts";
import { ShardImports } from "./shard-imports.ts";
import { type ShardNeeds, type ShardPlan, type ShardRecording, withoutHostContent } from "./shard-plan.ts";
import { loadCircuitsOfProcedure, type ShardRunOptions, toPlanStateOptions } from "./shard-run-options.ts";
import { isNoteAfter } from "./stage-journal.ts";

export interface PlanShardOptions extends ShardRunOptions, ShardAssignment {
  /** The shard's state. The caller must hold its lease, except for a drift check. */
  readonly backend: StateBackend;
  /** Whether to compare the hosts with the last applied values, as `conn3x drift` does, instead of planning. */
  readonly isDriftCheck: boolean;
  /** The hosts of all shards that have failed in earlier rounds, and are excluded. */
  readonly failed: readonly string[];
  /** The data sources that an earlier round has read. They are not read again, so that the rounds converge. */
  readonly dataReads: RecordedResponses;
}

export interface PlanShardResult {
  readonly plan: ShardPlan;
  readonly needs: ShardNeeds;
  /** The hosts whose errors have prevented the plan. */
  readonly failedHosts?: readonly string[];
  readonly dataReads: RecordedResponses;
  /** Returns the inputs for applying the plan. It is absent if there is no plan to apply. */
  readonly record?: () => ShardRecording;
}

/**
 * Reads the hosts of a shard and plans its instances. Problems with the configuration or a host are returned as
 * diagnostics.
 *
 * @throws BackendError if the state cannot be read or recovered, so that another attempt may succeed
 */
export async function planShard(options: PlanShardOptions): Promise<PlanShardResult> {
  const imports = new ShardImports(options.hosts, options.imports, options.runCache);
  const problems = new DiagnosticCollector();
  const finish = (parts: Partial<ShardPlan>, more: Partial<PlanShardResult> = {}): PlanShardResult => ({
    plan: {
      ...emptyShardPlan,
      diagnostics: problems.all,
      unmatched: imports.unmatched.all,
      unresolvedReplacements: imports.unresolvedReplacements,
      ...parts,
    },
    needs: imports.needs,
    failedHosts: [...problems.failedHosts],
    dataReads: new Map(),
    ...more,
  });
  const { project, connections, selection, refresh, zones, isDriftCheck, failed } = options;
  const circuits = loadCircuitsOfProcedure(options);
  const loaded = await loadForRun(
    {
      ...toPlanStateOptions(options, { failed }),
      shard: imports,
      ...(isDriftCheck && { mode: "refresh-only" }),
    },
    options.planTime,
    problems,
    options.runOnceHosts,
  );
  problems.reportAll(checkRandomValues(project.configuration));
  if (zones !== undefined && !problems.failed)
    problems.reportAll(checkZones(loaded, options.hosts, zones, circuits));
  if (problems.failed) return finish({});
  const { skipped = [], downTargets = [] } = await skipUnreachableHosts(
    { ...project, shard: imports },
    selection,
    connections,
    refresh,
  );
  const planning = toPlanStateOptions(options, { skipped, downTargets, failed });
  if (isDriftCheck) {
    const { plan, diagnostics } = await detectDrift({
      ...planning,
      statePath: options.backend,
      keepsGoing: options.keepsGoing,
      survey: options.survey,
      runOnceHosts: options.runOnceHosts ?? {},
      shard: imports,
      checkState: (file) => checkStoredHosts(file, undefined, loaded, options),
    });
    return finish({ plan: plan && toStoredPlan(plan), diagnostics });
  }
  const { procedure } = project.configuration;
  // The attempt of a worker that was paused can get here during the apply, whose notes must survive.
  const keepsNote = (note: string) => isNoteAfter(note, options.run, -1);
  const store =
    procedure === undefined ? await openShardStore(options, problems, keepsNote) : createMemoryStore();
  if (store === undefined) return finish({});
  const storedState = { resources: store.state.resources, foreign: store.file.foreign };
  problems.reportAll(checkStoredHosts(storedState, store.begun, loaded, options));
  if (problems.failed) return finish({});
  const data = createRecordingProvider(withKnownData(connections.provider, options.dataReads));
  const recording = createRecordingProvider({ ...connections.provider, readData: data.provider.readData });
  imports.registerNeighbours(connections.provider, loaded);
  const planned: (readonly PlannedInstance[])[] = [];
  const shard = imports.connect(loaded, (instances) => planned.push(instances));
  const result = await planState(
    { ...planning, provider: recording.provider, shard },
    loaded,
    store,
    [],
    problems,
  );
  if (result !== undefined) checkForDeadlock(loaded, result, problems);
  if (result !== undefined) problems.reportAll(checkStateSize(result, loaded, store.state, options.backend));
  const decided =
    result && procedure !== undefined
      ? await completeProcedurePlan(procedure, result, { shard, backend: options.backend }, problems)
      : result;
  const claims = listClaims(decided ? [...decided.deletes, ...decided.others] : planned.flat());
  const dataReads = indexResponses(connections.provider, data.calls());
  if (decided === undefined || problems.failed)
    return finish({ partial: planned.flat().map(toPartialChange), claims }, { dataReads });
  // A provisional plan is never shown or applied, and it could quote the secrets of the missing imports.
  const { isIncomplete, neighbours } = imports;
  const record = () => ({
    ...recordPriorState(store),
    skipped,
    downTargets,
    failed,
    responses: indexResponses(
      connections.provider,
      isIncomplete ? [] : recording.calls(decided.plan.coverage, neighbours),
    ),
  });
  // A procedure has no step batches.
  const families = procedure === undefined ? listFamilies(decided, loaded, connections.provider) : new Map();
  const savesState = needsSaving(decided, store);
  const stored = toStoredPlan(decided.plan);
  const plan = isIncomplete ? { ...stored, changes: stored.changes.map(withoutHostContent) } : stored;
  const removedSteps = listRemovedSteps(decided, loaded);
  return finish(
    { plan, reads: listReads(decided), claims, families, savesState, removedSteps },
    { dataReads, record },
  );
}

/** Adds the conditions to the plan of a procedure, and checks the shard's real state for unfinished applies. */
async function completeProcedurePlan(
  procedure: string,
  decided: PlanningResult,
  { shard, backend }: { readonly shard: ReturnType<ShardImports["connect"]>; readonly backend: StateBackend },
  problems: DiagnosticCollector,
): Promise<PlanningResult> {
  const unfinished = await checkUnfinishedApplies(decided.others, backend);
  problems.reportAll(unfinished);
  const notifiers = new Set(decided.others.flatMap(({ loaded }) => loaded?.notifiers ?? []));
  const foreignSteps = [...notifiers].flatMap((resource) => shard.findImported(resource) ?? []);
  const plan = describeProcedurePlan(procedure, decided, foreignSteps);
  return { ...decided, plan: { ...plan, diagnostics: [...plan.diagnostics, ...unfinished] } };
}

const emptyShardPlan: ShardPlan = {
  plan: undefined,
  partial: [],
  reads: [],
  claims: new Map(),
  families: new Map(),
  diagnostics: [],
  unmatched: [],
  savesState: false,
};

/** Returns the result for a shard that could not be opened. */
export const createFailedShardPlan = (diagnostics: readonly Diagnostic[]): PlanShardResult => ({
  plan: { ...emptyShardPlan, diagnostics },
  needs: { imports: [], machines: [] },
  dataReads: new Map(),
});

/** The codes of the errors that show an unavailable backend, as opposed to an invalid state. */
const outageCodes = new Set<string>(
  [requestFailures, objectFailures].flatMap(({ read, write }) => [read.code, write.code]),
);

/** Opens the state of a shard, or returns undefined after reporting why it is unusable. */
export async function openShardStore(
  { backend, project }: Pick<PlanShardOptions, "backend" | "project">,
  problems: DiagnosticCollector,
  keepsNote?: (note: string) => boolean,
): Promise<StateStore | undefined> {
  const source = findDeclaredProviderSource(project.configuration);
  const { store, problem, warnings } = await openStore(backend, source, keepsNote);
  if (problem !== undefined && outageCodes.has(problem.code)) throwBackendError(problem);
  problems.reportAll(problem === undefined ? warnings : [problem]);
  if (store !== undefined) checkForForeignResources(store.file, problems, project.configuration);
  return problems.failed ? undefined : store;
}

function withKnownData(provider: Provider, known: RecordedResponses): Provider {
  const { data } = createResponseLookup(provider, known);
  return { ...provider, readData: async (request) => data(request) ?? provider.readData(request) };
}

/** Omits the parts of a plan that cannot be stored, or that a plan file would not contain either. */
const toStoredPlan = ({ listBypassed: _, ...plan }: Plan): Plan => ({
  ...plan,
  changes: plan.changes.map((change) =>
    change.decision.existing === undefined
      ? change
      : { ...change, decision: withoutAdoptedSecrets(change.decision) },
  ),
});

/** Omits the diffs, because only a complete plan shows which of them could quote a secret. */
function toPartialChange(instance: PlannedInstance): PlannedChange {
  const { action, reasons, requiresReplace } = instance.decision;
  return {
    ...toPlannedChange(instance),
    decision: { action, reasons, requiresReplace, edits: [], drift: [] },
  };
}

const listReads = ({ reads }: PlanningResult): ShardPlan["reads"] =>
  reads.map(({ instance, object }) => ({
    ...toPlannedChange(instance),
    after: object ?? unknownValue(instance.type.objectType),
  }));

const listRemovedSteps = ({ refreshed }: PlanningResult, loaded: LoadedConfiguration): readonly string[] =>
  [...refreshed].flatMap(([address, instances]) => {
    const [first] = instances.values();
    const isStep = first?.subject.role === "step" && first.type.name !== "conn3x_facts";
    return isStep && !loaded.resources.has(address) ? address : [];
  });

const listClaims = (instances: readonly PlannedInstance[]): ShardPlan["claims"] =>
  new Map(
    instances.map(({ subject, wanted, realNames, priorPrivate, hasInterruptedCreate, unsettled }) => [
      subject.address,
      {
        priorPrivate,
        ...(hasInterruptedCreate && { hasInterruptedCreate }),
        ...(unsettled && { unsettled }),
        ...(wanted && { wanted }),
        ...(realNames && { realNames }),
      },
    ]),
  );

/** Finds the resources that need not wait for the previous step on other hosts. See `find-step-batches.ts`. */
function listFamilies(
  { others, expansions }: PlanningResult,
  loaded: LoadedConfiguration,
  { stepBatches }: Provider,
): ShardPlan["families"] {
  const changing = others.filter(
    ({ decision, subject }) => decision.action !== "none" && subject.role === "step",
  );
  const staysInShard = ({ accesses }: PlannedInstance) =>
    accesses.every(({ resource, of, key, host }) =>
      of === "all" ? host !== undefined : expansions.get(resource)?.owned?.keys.has(key),
    );
  return new Map(
    [...Map.groupBy(changing, ({ resource }) => resource)].flatMap(([address, instances]) => {
      const family =
        stepBatches && getStepFamily(stepBatches.familyOf, loaded.resources.get(address)!, instances);
      return family !== undefined && instances.every(staysInShard) ? [[address, family] as const] : [];
    }),
  );
}

function needsSaving(decided: PlanningResult, store: StateStore): boolean {
  const { moves, interruptedCreates, deposed, refreshed, bypassed, plan } = decided;
  if (moves.size + interruptedCreates.size + deposed.length > 0 || store.needsReencryption) return true;
  for (const instances of refreshed.values())
    for (const { changed } of instances.values()) if (changed) return true;
  for (const _ of bypassed.loadOutdated(new DiagnosticCollector())) return true;
  return !isSameJson(serializeCheckResults(plan.checks ?? []), store.state.checkResults);
}
