/**
 * @module Creates the complete plan before any host is changed (X6). It refreshes the state, plans the resources in
 * dependency order and assembles the result.
 */

import { findConflicts } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { findClosestName, suggestText } from "../../diagnostics/suggestions.ts";
import type { InstanceKey } from "../../values/address.ts";
import { isNull } from "../../values/value.ts";
import { PhaseValues } from "../evaluate/names/phase-values.ts";
import { createWorld } from "../evaluate/names/world.ts";
import type { Problems } from "../evaluate/problems.ts";
import type { Plan } from "../plan.ts";
import { registerConfiguredInstances } from "../select/selection.ts";
import { type CheckResult, configuredChecks } from "../state/check-results.ts";
import type { StateResource } from "../state/state.ts";
import { makeChecks, metConditions } from "./checks/checks.ts";
import { configuredConditions, endingConditions } from "./checks/configured-checks.ts";
import { observedChecks } from "./checks/observed-checks.ts";
import { outputConditions } from "./checks/output-conditions.ts";
import { type Decided, decided } from "./decided.ts";
import { fleetsOf } from "./fleets.ts";
import { hostWindow } from "./host-window.ts";
import { lostNotifications, type PendingRemoval, Unapplied } from "./left-out.ts";
import { configuredLogins } from "./logins.ts";
import { namesOfOneHost } from "./objects/one-host.ts";
import { sharedValues } from "./objects/shared-values.ts";
import { recordUnselected } from "./objects/unselected-objects.ts";
import { evaluateNamedValues, outputsOfPart, planOutputs } from "./outputs.ts";
import { planResources } from "./plan-resources.ts";
import type { DecideOptions, Planning } from "./planning.ts";
import { withConfiguredDrift } from "./stored/configured-drift.ts";
import { lostHosts, planDeletes } from "./stored/deletes.ts";
import { notConfigured } from "./stored/imports.ts";
import { type RefreshedInstances, type RefreshOptions, refresh, refreshDeposed } from "./stored/refresh.ts";
import { refreshOnlyPlan } from "./stored/refresh-only.ts";
import { stillConfigured } from "./stored/still-configured.ts";

/**
 * Refreshes the state and plans all selected instances.
 *
 * @returns the plan with the data needed to apply it, or undefined if errors were reported
 */
export async function decide(options: DecideOptions, problems: Problems): Promise<Decided | undefined> {
  const { loaded, mode, moves, selection } = options;
  const found = await readHosts(options, problems);
  if (problems.failed) return undefined;
  if (mode === "refresh-only") {
    registerConfiguredInstances(selection, loaded);
    if (!problems.reportAll(selection.unknownNames())) return undefined;
    const results = observedChecks({ ...options, refreshed: found.refreshed }, problems);
    const seen = refreshOnlyPlan(found.refreshed, loaded, problems.all);
    const plan = withChecks(await withConfiguredDrift(selection.narrow(seen), loaded), results, options);
    return { ...nothingToDo, plan, moves, refreshed: found.refreshed, deposed: found.deposed };
  }
  const planning = begin(options, found, problems);
  recordUnselected(planning);
  const results = mode === "normal" ? await planConfigured(planning, problems) : endingConditions(loaded);
  if (problems.failed) registerConfiguredInstances(selection, loaded);
  problems.reportAll(selection.unknownNames());
  reportUnknownReplacements(planning, problems);
  if (problems.failed) return undefined;
  const deletes = await planDeletes(planning, problems);
  const ending = deletes.map(({ subject }) => subject);
  if (mode === "normal") problems.reportAll(lostHosts(loaded.configuration, ending));
  const staying = [...planning.planned.values()].flat();
  problems.reportAll([...findConflicts(staying), ...namesOfOneHost(staying)]);
  const outputs = outputsOf(planning, problems);
  const fleets = fleetsOf(loaded, [...staying, ...deletes], planning.world, problems);
  if (problems.failed) return undefined;
  const done = decided(planning, deletes, outputs, fleets, problems);
  if (!problems.reportAll(lostNotifications(done.plan.changes, pendingRemovals(planning)))) return undefined;
  return { ...done, plan: withChecks(selection.narrow(done.plan), results, options) };
}

function pendingRemovals({ selection, refreshed, planned }: Planning): readonly PendingRemoval[] {
  if (!selection.isPartial) return [];
  return [...refreshed].flatMap(([address, instances]) => {
    const configured = new Set(planned.get(address)?.map(({ key }) => key));
    return [...instances.values()]
      .filter(({ key, subject }) => !configured.has(key) && !selection.includes(address, subject))
      .map(({ subject, object }) => ({ ...subject, before: object }));
  });
}

/**
 * Adds a result for every configured check to the plan. A check without a result is unknown in a partial or destroy
 * run. In a full run it passes, because it has no instances.
 */
function withChecks(
  plan: Plan,
  results: readonly CheckResult[],
  { loaded, selection, mode }: DecideOptions,
): Plan {
  const isLookedAt = mode !== "destroy" && !selection.isPartial;
  const checks = configuredChecks(results, configuredConditions(loaded), isLookedAt ? "pass" : "unknown");
  return checks.length === 0 ? plan : { ...plan, checks };
}

const nothingToDo = {
  begun: new Map(),
  deletes: [],
  others: [],
  reads: [],
  unappliedNotifiers: [],
  expansions: new Map(),
  fleets: new Map(),
  forgotten: new Set<string>(),
} satisfies Partial<Decided>;

/** The stored, interrupted and deposed instances after the refresh, with the helpers that planning reuses. */
type OnHosts = Pick<Planning, "refreshed" | "begun" | "deposed" | "window" | "share">;

async function readHosts(options: DecideOptions, problems: Problems): Promise<OnHosts> {
  const { loaded, provider, state, imports, events, mode, selection } = options;
  const window = hostWindow();
  const share = sharedValues();
  const logins = configuredLogins(loaded);
  const reading = (resources: ReadonlyMap<string, StateResource>): RefreshOptions => ({
    loaded,
    provider,
    resources,
    reads: (resource, subject) => selection.includes(resource, subject) && options.refresh,
    logins,
    imports,
    ends: mode === "destroy",
    events,
    window,
    share,
  });
  // All reads start in the same tick, so that the queries for one host are sent together.
  const [refreshed, begun, deposed] = await Promise.all([
    refresh(reading(state.resources), problems),
    refresh(reading(options.begun), problems),
    refreshDeposed(reading(state.resources), problems),
  ]);
  return { refreshed, begun: begunObjects(begun, refreshed, options.isUnsettled), deposed, window, share };
}

function begin(options: DecideOptions, found: OnHosts, problems: Problems): Planning {
  const values = new PhaseValues();
  const world = createWorld(options.loaded.surroundings, values, (problem) => problems.report(problem));
  return {
    ...options,
    ...found,
    values,
    world,
    unapplied: new Unapplied(),
    expansions: new Map(),
    planned: new Map(),
    reads: [],
  };
}

/**
 * Plans all configured resources, then evaluates named values, checks and output preconditions, and validates imports
 * and moves.
 *
 * @returns the results of the checks and conditions that this run evaluates
 */
async function planConfigured(planning: Planning, problems: Problems): Promise<readonly CheckResult[]> {
  const { world, loaded, selection } = planning;
  await planResources(planning, problems);
  if (!problems.failed) evaluateNamedValues(world, loaded);
  const isWhole = !problems.failed && !selection.isPartial;
  const made = isWhole ? [...makeChecks(world, loaded), ...outputConditions(world, loaded)] : [];
  problems.reportAll(made.flatMap(({ diagnostics }) => diagnostics));
  reportUnplannedImports(planning, problems);
  problems.reportAll(stillConfigured(planning));
  if (problems.failed) return [];
  const instances = [...planning.planned.values()].flat().flatMap(({ conditions }) => conditions ?? []);
  return [...made, ...metConditions(world, loaded), ...instances];
}

function outputsOf({ mode, selection, world, loaded, state }: Planning, problems: Problems): Plan["outputs"] {
  if (mode === "destroy") return selection.isPartial ? [] : planOutputs(undefined, loaded, state, problems);
  const outputs = planOutputs(world, loaded, state, problems);
  return selection.isPartial ? outputsOfPart(outputs) : outputs;
}

/** Reports import blocks that target an instance key which the resource does not have. */
function reportUnplannedImports({ imports, planned }: Planning, problems: Problems): void {
  for (const target of imports.values()) {
    const instances = planned.get(target.resource);
    if (instances !== undefined && !instances.some(({ key }) => key === target.key))
      problems.report(notConfigured(target));
  }
}

/** Reports `-replace` addresses that are not in the state. */
function reportUnknownReplacements({ replace, refreshed }: Planning, problems: Problems): void {
  if (replace.size === 0) return;
  const known = [...refreshed.values()].flatMap((instances) =>
    [...instances.values()].map(({ subject }) => subject.address),
  );
  problems.reportAll(unknownReplacements(replace, known));
}

/**
 * Returns an error for each `-replace` address that is not in the state.
 *
 * @param known the addresses of all stored instances
 */
export function unknownReplacements(
  replace: Iterable<string>,
  known: readonly string[],
): readonly Diagnostic[] {
  const all = new Set(known);
  return [...replace]
    .filter((address) => !all.has(address))
    .map((address) => {
      const near = findClosestName(address, known);
      const hint =
        near === undefined ? "Run conn3x state list to see the available addresses." : suggestText(near);
      return errorDiagnostic(
        "replace-address-not-found",
        "Address for -replace not found",
        `${address} is not in the state. ${hint}`,
      );
    });
}

/**
 * Filters the objects left by an interrupted run to those that now represent their instances. An object from an
 * interrupted create is always kept. An object from an interrupted update is kept only if the stored object no longer
 * exists on the host.
 */
function begunObjects(
  begun: RefreshedInstances,
  refreshed: RefreshedInstances,
  wasUpdating: (resource: string, key: InstanceKey) => boolean,
): RefreshedInstances {
  const counts = (resource: string, key: InstanceKey): boolean => {
    const stored = refreshed.get(resource)?.get(key);
    return !wasUpdating(resource, key) || (stored !== undefined && isNull(stored.object));
  };
  return new Map(
    [...begun].map(([resource, instances]) => [
      resource,
      new Map([...instances].filter(([key]) => counts(resource, key))),
    ]),
  );
}
