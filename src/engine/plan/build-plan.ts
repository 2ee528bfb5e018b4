/**
 * @module Creates the complete plan before any host is changed (rule X6). It refreshes the state, plans the resources in
 * dependency order and assembles the result.
 */

import { mayDecryptFiles } from "../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { findClosestName, suggestText } from "../../diagnostics/suggestions.ts";
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import { type InstanceKey, splitResourceAddress } from "../../values/address.ts";
import { isNull } from "../../values/value.ts";
import { InputTracer } from "../evaluate/ciphertexts/input-tracer.ts";
import type { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { ResourceValueStore } from "../evaluate/names/resource-value-store.ts";
import { createScopeFactory } from "../evaluate/names/scope-factory.ts";
import { CachingEvaluator } from "../evaluate/resources/cached-evaluation.ts";
import { withMaintenanceReasons } from "../maintenance/hosts-in-maintenance.ts";
import type { Plan } from "../plan.ts";
import { registerConfiguredInstances } from "../select/selection.ts";
import { resolveReplacements } from "../select/step-reference.ts";
import { type CheckResult, groupCheckResults } from "../state/check-results.ts";
import type { StateResource } from "../state/state.ts";
import { stepAddressExample } from "../step-address.ts";
import { BypassedInstances } from "./bypass/bypassed-instances.ts";
import { evaluateCheckBlocks, variableCheckResults } from "./checks/checks.ts";
import { destroyCheckResults, listCheckables } from "./checks/configured-checks.ts";
import { evaluateOutputConditions } from "./checks/output-conditions.ts";
import { evaluateRefreshChecks } from "./checks/refresh-checks.ts";
import { listForeignPendingRemovals } from "./foreign-instances.ts";
import { createHostLimiter } from "./host-limiter.ts";
import { buildHostSchedules } from "./host-schedules.ts";
import { checkHostAliases } from "./moves/check-host-aliases.ts";
import { checkRenamedRuns, type RemovedInstance } from "./moves/check-renamed-runs.ts";
import { findDuplicateHosts } from "./objects/duplicate-hosts.ts";
import { recordUnselected } from "./objects/untargeted-step-objects.ts";
import { createValueInterner } from "./objects/value-interner.ts";
import { isNewCommand } from "./onboarding/with-onboarding.ts";
import { evaluateNamedValues, keepStoredIfUnknown, planOutputs } from "./outputs.ts";
import { planResources } from "./plan-resources.ts";
import { assemblePlan, type PlanningResult } from "./planning-result.ts";
import type { PlannerWorkingState, PlanningOptions } from "./planning-state.ts";
import { checkSkippedReplacements } from "./requested-handlers.ts";
import { hasGlobalValues } from "./shard-planning.ts";
import { createLoginLookup } from "./ssh-settings-lookup.ts";
import { withConfiguredDrift } from "./stored/classify-drift.ts";
import { importNotConfiguredError } from "./stored/imports.ts";
import { checkMissingHosts, planDeletes } from "./stored/plan-deletions.ts";
import {
  loadStoredInstance,
  type RefreshedInstances,
  type RefreshOptions,
  refresh,
  refreshDeposed,
} from "./stored/refresh.ts";
import { refreshOnlyPlan } from "./stored/refresh-only.ts";
import { checkStillConfigured } from "./stored/validate-moved-and-removed.ts";
import { checkMissedNotifications, NeverAppliedInstances } from "./unapplied-instances.ts";

/**
 * Refreshes the state and plans all selected instances.
 *
 * @returns the plan with the data needed to apply it, or undefined if errors were reported
 */
export async function buildPlan(
  options: PlanningOptions,
  problems: DiagnosticCollector,
): Promise<PlanningResult | undefined> {
  const { loaded, mode, moves, selection } = options;
  const unmatched = options.shard?.unmatched ?? problems;
  const found = await readHosts(options, problems);
  if (problems.failed) return undefined;
  if (mode === "refresh-only") {
    registerConfiguredInstances(selection, loaded);
    unmatched.reportAll(selection.unknownNames());
    if (problems.failed) return undefined;
    const results = evaluateRefreshChecks({ ...options, refreshed: found.refreshed }, problems);
    const refreshPlan = refreshOnlyPlan(found.refreshed, loaded, problems.all);
    const plan = withChecks(
      await withConfiguredDrift(selection.narrow(refreshPlan), loaded),
      results,
      options,
    );
    const { refreshed, deposed, bypassed } = found;
    return { ...emptyPlanResult, plan, moves, refreshed, deposed, bypassed };
  }
  const planning = createPlanningState(options, found, problems);
  recordUnselected(planning);
  const results = mode === "normal" ? await planConfigured(planning, problems) : destroyCheckResults(loaded);
  if (problems.failed) registerConfiguredInstances(selection, loaded);
  found.bypassed.register();
  unmatched.reportAll(selection.unknownNames());
  if (problems.failed) return undefined;
  const replace = resolveReplaceOption(options, planning, problems);
  if (problems.failed) return undefined;
  const deletes = await planDeletes(planning, problems);
  const ending = deletes.map(({ subject }) => subject);
  if (mode === "normal") problems.reportAll(checkMissingHosts(loaded.configuration, ending));
  const staying = [...planning.planned.values()].flat();
  const neighbours = options.shard?.importNeighbours([...deletes, ...staying]) ?? [];
  problems.reportAll(findDuplicateHosts(staying));
  const outputs = planOutputsForMode(planning, problems);
  const hostSchedules = buildHostSchedules(
    planning,
    [...staying, ...deletes],
    problems,
    selection.coverage()?.failed,
  );
  if (problems.failed) return undefined;
  const done = await assemblePlan(
    { ...planning, neighbours, replace },
    deletes,
    outputs,
    hostSchedules,
    problems,
  );
  const excluded = pendingRemovals(planning);
  problems.reportAll([
    ...checkMissedNotifications(done.plan.changes, [...excluded, ...listForeignPendingRemovals(planning)]),
    ...checkHostAliases(done.plan.changes),
    ...checkRenamedRuns(done.plan.changes, excluded, loaded),
  ]);
  if (problems.failed) return undefined;
  const diagnostics = [
    ...done.plan.diagnostics,
    ...checkSkippedReplacements(done.plan.changes, planning.replace),
  ];
  const plan = selection.narrow({
    ...done.plan,
    diagnostics,
    changes: withMaintenanceReasons(done.plan.changes),
  });
  return { ...done, plan: withChecks(plan, results, options) };
}

function pendingRemovals({ selection, refreshed, planned }: PlannerWorkingState): readonly RemovedInstance[] {
  if (!selection.isPartial) return [];
  return [...refreshed].flatMap(([address, instances]) => {
    const configured = new Set(planned.get(address)?.map(({ key }) => key));
    return [...instances.values()]
      .filter(({ key, subject }) => !configured.has(key) && !selection.includes(address, subject))
      .map(({ subject, key, object }) => ({
        ...subject,
        ...splitResourceAddress(address),
        key,
        before: object,
      }));
  });
}

/**
 * Adds a result for every configured check to the plan. In a targeted or destroy run, checks that were not evaluated
 * are `unknown`. In a full run they pass, because they can only belong to objects with zero instances.
 */
function withChecks(
  plan: Plan,
  results: readonly CheckResult[],
  { loaded, selection, mode }: PlanningOptions,
): Plan {
  const isFullyEvaluated = mode !== "destroy" && !selection.isPartial;
  const checks = groupCheckResults(results, listCheckables(loaded), isFullyEvaluated ? "pass" : "unknown");
  return checks.length === 0 ? plan : { ...plan, checks };
}

const emptyPlanResult = {
  interruptedCreates: new Map(),
  deletes: [],
  others: [],
  reads: [],
  unappliedNotifiers: [],
  skippedRunOnceSteps: new Map(),
  excludedHandlers: new Map(),
  isSelected: () => true,
  expansions: new Map(),
  hostSchedules: new Map(),
  forgotten: new Set<string>(),
  verdicts: new Map(),
} satisfies Partial<PlanningResult>;

/**
 * The refreshed instances, plus the host concurrency limiter and the cache of SSH settings, which are reused for
 * planning.
 */
type RefreshResult = Pick<
  PlannerWorkingState,
  "refreshed" | "bypassed" | "interruptedCreates" | "deposed" | "window" | "share"
>;

async function readHosts(options: PlanningOptions, problems: DiagnosticCollector): Promise<RefreshResult> {
  const { loaded, provider, state, imports, events, mode, selection } = options;
  const window = createHostLimiter();
  const share = createValueInterner();
  const logins = createLoginLookup(loaded);
  const refreshOptions = (resources: ReadonlyMap<string, StateResource>): RefreshOptions => ({
    loaded,
    provider,
    resources,
    reads: (resource, subject) => selection.includes(resource, subject) && options.refresh,
    selects: (resource, subject) => selection.includes(resource, subject),
    logins,
    imports,
    ends: mode === "destroy",
    isFinal: mode === "refresh-only",
    events,
    window,
    share,
  });
  const bypassed = new BypassedInstances(options, ({ resource, type }, stored, found) =>
    loadStoredInstance(refreshOptions(state.resources), resource.address, type, stored, share, found),
  );
  // All reads start in the same tick, so that the queries for one host are sent together.
  const [refreshed, interruptedCreates, deposed] = await Promise.all([
    refresh(refreshOptions(bypassed.listRemainingResources()), problems),
    refresh(refreshOptions(options.interruptedCreates), problems),
    refreshDeposed(refreshOptions(state.resources), problems),
  ]);
  return {
    refreshed,
    bypassed,
    interruptedCreates: filterInterruptedObjects(interruptedCreates, refreshed, options.isUnsettled),
    deposed,
    window,
    share,
  };
}

function createPlanningState(
  options: PlanningOptions,
  found: RefreshResult,
  problems: DiagnosticCollector,
): PlannerWorkingState {
  const values = new ResourceValueStore();
  const scopes = createScopeFactory(options.loaded.evalContext, values, (problem) =>
    problems.report(problem),
  );
  return {
    ...options,
    ...found,
    replace: withStoredReplacements(options, found.refreshed),
    values,
    scopes,
    evaluator: new CachingEvaluator(scopes),
    inputTracer: isCheckoutUntrusted() ? InputTracer.create(options.loaded, scopes) : undefined,
    unapplied: new NeverAppliedInstances(),
    expansions: new Map(),
    planned: new Map(),
    reads: [],
  };
}

/**
 * Plans all configured resources, then evaluates locals, module variables, checks and output preconditions. It also
 * validates `import` and `moved` blocks.
 * @returns the results of the checks and conditions that were evaluated
 */
async function planConfigured(
  planning: PlannerWorkingState,
  problems: DiagnosticCollector,
): Promise<readonly CheckResult[]> {
  const { scopes, loaded, selection } = planning;
  await planResources(planning, problems);
  // Evaluating the values that no selected step uses would require the keys of their encrypted files.
  const skipsUnusedValues = selection.isPartial && mayDecryptFiles(loaded.configuration);
  const evaluatesAll = !problems.failed && hasGlobalValues(planning);
  if (evaluatesAll && !skipsUnusedValues) evaluateNamedValues(scopes, loaded);
  const isFullRun = evaluatesAll && !selection.isPartial;
  const checkResults = isFullRun
    ? [...evaluateCheckBlocks(scopes, loaded), ...evaluateOutputConditions(scopes, loaded)]
    : [];
  problems.reportAll(checkResults.flatMap(({ diagnostics }) => diagnostics));
  reportUnplannedImports(planning, problems);
  problems.reportAll(checkStillConfigured(planning));
  if (problems.failed) return [];
  const instances = [...planning.planned.values()].flat().flatMap(({ conditions }) => conditions ?? []);
  return [...checkResults, ...variableCheckResults(scopes, loaded), ...instances];
}

function planOutputsForMode(planning: PlannerWorkingState, problems: DiagnosticCollector): Plan["outputs"] {
  const { mode, selection, scopes, loaded, state } = planning;
  if (!hasGlobalValues(planning)) return [];
  if (mode === "destroy") return selection.isPartial ? [] : planOutputs(undefined, loaded, state, problems);
  const outputs = planOutputs(scopes, loaded, state, problems);
  return selection.isPartial ? keepStoredIfUnknown(outputs) : outputs;
}

/** Reports an error for each `import` block whose instance key is not in the resource's `count` or `for_each`. */
function reportUnplannedImports(
  { imports, planned }: PlannerWorkingState,
  problems: DiagnosticCollector,
): void {
  for (const target of imports.values()) {
    const instances = planned.get(target.resource);
    if (instances !== undefined && !instances.some(({ key }) => key === target.key))
      problems.report(importNotConfiguredError(target));
  }
}

const listStored = (refreshed: RefreshedInstances) =>
  [...refreshed].flatMap(([resource, instances]) =>
    [...instances.values()].map(({ subject }) => ({ ...subject, resource })),
  );

/** Adds the addresses of the selected stored instances that the step names in `-replace` stand for. */
function withStoredReplacements(
  { replace, selection }: PlanningOptions,
  refreshed: RefreshedInstances,
): ReadonlySet<string> {
  if (replace.size === 0) return replace;
  const { addresses } = resolveReplacements(replace, listStored(refreshed), (one) =>
    selection.includes(one.resource, one),
  );
  return replace.union(new Set(addresses));
}

/**
 * Returns the addresses for `-replace`, and reports the values that match nothing. A value may name a new command, so
 * all instances must have been planned.
 */
function resolveReplaceOption(
  { replace, selection, shard }: PlanningOptions,
  { refreshed, planned }: PlannerWorkingState,
  problems: DiagnosticCollector,
): ReadonlySet<string> {
  if (replace.size === 0) return replace;
  const newCommands = [...planned.values()].flat().filter(isNewCommand);
  const candidates = [
    ...listStored(refreshed),
    ...newCommands.map(({ subject, resource }) => ({ ...subject, resource })),
  ];
  const addresses = [...replace].flatMap((value) => {
    const resolved = resolveReplacements([value], candidates, (one) => selection.includes(one.resource, one));
    const [problem] = resolved.problems;
    if (problem !== undefined && shard !== undefined) shard.unresolvedReplacements.set(value, problem);
    else problems.reportAll(resolved.problems);
    return resolved.addresses;
  });
  const known = candidates.map(({ address }) => address);
  (shard?.unmatched ?? problems).reportAll(checkReplaceAddresses(new Set(addresses), known));
  return new Set(addresses);
}

/**
 * Returns an error for each `-replace` address that is not in the state.
 *
 * @param known the addresses of all stored instances and new commands
 */
export function checkReplaceAddresses(
  replace: Iterable<string>,
  known: readonly string[],
): readonly Diagnostic[] {
  const all = new Set(known);
  return [...replace]
    .filter((address) => !all.has(address))
    .map((address) => {
      const near = findClosestName(address, known);
      const hint =
        near === undefined ? 'Run "conn3x state list" to see the available addresses.' : suggestText(near);
      return errorDiagnostic(
        "replace-address-not-found",
        "Address for -replace not found",
        `${address} is not in the state. ${address.includes(".") ? "" : `${stepAddressExample} `}${hint}`,
      );
    });
}

/**
 * Filters the objects that an interrupted apply left behind. Objects from an interrupted create are always kept.
 * Objects from an interrupted update are kept only if the object in the state no longer exists on the host.
 */
function filterInterruptedObjects(
  interruptedCreates: RefreshedInstances,
  refreshed: RefreshedInstances,
  wasUpdating: (resource: string, key: InstanceKey) => boolean,
): RefreshedInstances {
  const representsInstance = (resource: string, key: InstanceKey): boolean => {
    const stored = refreshed.get(resource)?.get(key);
    return !wasUpdating(resource, key) || (stored !== undefined && isNull(stored.object));
  };
  return new Map(
    [...interruptedCreates].map(([resource, instances]) => [
      resource,
      new Map([...instances].filter(([key]) => representsInstance(resource, key))),
    ]),
  );
}
