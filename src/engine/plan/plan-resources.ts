/**
 * @module Plans the instances of all resources, in dependency order.
 */

import { isLiveReadType, isPendingWait, isWaitType, mayCover, mayInvalidate } from "../../core/index.ts";
import { findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { adaptOptimization } from "../../platform/v8/flags.ts";
import type { Reason } from "../../revision/plan-decision.ts";
import { type InstanceKey, instanceAddress } from "../../values/address.ts";
import { memoize } from "../../values/memoize.ts";
import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { listEarlierResources } from "../evaluate/hosts/circuit-sequences.ts";
import type { LoadedResource } from "../evaluate/load-configuration.ts";
import type { InstanceBindings } from "../evaluate/names/instance-bindings.ts";
import { getInstanceBindings, listInstanceKeys } from "../evaluate/resources/instance-expansion.ts";
import { getInstanceSubject } from "../evaluate/resources/instance-identity.ts";
import { changingDependencies } from "./change-reasons.ts";
import { expandForSelection } from "./expand-for-selection.ts";
import { listFleetInstances, listUnappliedForeignKeys } from "./foreign-instances.ts";
import { startInGroups } from "./host-limiter.ts";
import { findUsedResults } from "./onboarding/find-used-results.ts";
import { createOrphanedEditFinder, type OrphanedEditFinder } from "./orphaned-edits.ts";
import { indexPendingRemovals } from "./pending-removals.ts";
import { planData } from "./plan-data-sources.ts";
import { type InstanceToPlan, planInstance, planUnselectedInstance } from "./plan-instance.ts";
import { markedObject, type PlannedInstance } from "./planned-instance.ts";
import { toPlanPart } from "./planning-result.ts";
import type { PlannerWorkingState } from "./planning-state.ts";
import { listJoiningInstances } from "./shared-runs.ts";
import { isHeldMissing } from "./stored/refresh.ts";
import { evaluateReplaceTriggers } from "./triggered-replacement.ts";
import { setUnappliedValue } from "./unapplied-instances.ts";

/**
 * Plans all resources concurrently. Each resource starts as soon as the resources that it refers to are planned.
 * `depends_on` affects only the apply order and does not delay planning, which lets more queries be sent to a host
 * together.
 */
export async function planResources(
  planning: PlannerWorkingState,
  problems: DiagnosticCollector,
): Promise<void> {
  const started = new Map<string, Promise<void>>();
  const orphans = createOrphanedEditFinder(planning);
  const reads = new Set(
    [...planning.loaded.resources].flatMap(([address, { type }]) =>
      isLiveReadType(type.name) || mayCover(type.name) ? [address] : [],
    ),
  );
  // The provider must know which objects stay missing before it plans the steps that follow them (rule D1).
  const isSequential = [...planning.refreshed.values()].some((all) => [...all.values()].some(isHeldMissing));
  for (const [address, resource] of planning.loaded.resources) {
    // A data source can be read during planning only if its dependencies have no pending changes, so plan them first.
    const needed = resource.resource.mode === "data" ? resource.after : resource.references;
    const earlier = [
      ...orphans.listPrerequisites(resource),
      ...(isSequential
        ? listEarlierResources(planning.loaded, resource)
        : listInvalidators(planning, resource)),
      ...listReadPrerequisites(planning, resource, reads),
      ...(listWaits(planning, resource) ?? []),
    ];
    const before = [...needed, ...earlier].map((reference) => started.get(reference));
    started.set(
      address,
      Promise.all(before).then(() => planResource(planning, resource, orphans, problems)),
    );
  }
  await Promise.all(started.values());
}

/** Orders the plan around reads and mounts, so that the provider has seen all earlier changes and no later one (L2, L5). */
function listReadPrerequisites(
  { loaded }: PlannerWorkingState,
  resource: LoadedResource,
  reads: ReadonlySet<string>,
): readonly string[] {
  if (reads.size === 0) return [];
  const earlier = listEarlierResources(loaded, resource);
  return reads.has(resource.resource.address) ? earlier : earlier.filter((address) => reads.has(address));
}

/** Returns the waits and reboots that a resource depends on, or undefined if it does not gather facts after them (L2). */
function listWaits(
  { loaded }: PlannerWorkingState,
  dependent: LoadedResource,
): readonly string[] | undefined {
  if (findAttribute(dependent.resource.body, "after_waits") === undefined) return undefined;
  return dependent.allPredecessors.filter((address) => isWaitType(loaded.resources.get(address)!.type.name));
}

/** Returns the hosts on which one of the given waits and reboots will run. */
const findWaitingHosts = ({ planned }: PlannerWorkingState, waits: readonly string[]) =>
  new Set(
    waits
      .flatMap((address) => planned.get(address) ?? [])
      .filter(({ decision, planned: after }) => isPendingWait({ decision, after }))
      .map(({ subject }) => subject.host),
  );

/** Returns the earlier resources whose planned changes can make the provider repeat a stored step. */
function listInvalidators(
  { loaded, refreshed }: PlannerWorkingState,
  resource: LoadedResource,
): readonly string[] {
  if (!refreshed.has(resource.resource.address)) return [];
  return listEarlierResources(loaded, resource).filter((address) =>
    mayInvalidate(loaded.resources.get(address)!.type.name, resource.type.name),
  );
}

/**
 * Checks whether an interrupted run had started to change an instance, using the old address if the instance was moved.
 */
function isUnsettled(
  { moves, isUnsettled }: PlannerWorkingState,
  resource: string,
  key: InstanceKey,
): boolean {
  const from = moves.size === 0 ? undefined : moves.get(instanceAddress(resource, key))?.from;
  return isUnsettled(from?.resource ?? resource, from === undefined ? key : from.key);
}

/**
 * Returns the reason why `replace_triggered_by` or `-replace` forces the replacement of an instance, if either does.
 */
function findReplaceReason(
  planning: PlannerWorkingState,
  loaded: LoadedResource,
  key: InstanceKey,
  self: InstanceBindings,
  problems: DiagnosticCollector,
): Reason | undefined {
  const triggered = evaluateReplaceTriggers(loaded, self, planning, (problem) => problems.report(problem));
  if (triggered !== undefined) return triggered;
  return planning.replace.size > 0 && planning.replace.has(instanceAddress(loaded.resource.address, key))
    ? { kind: "requested" }
    : undefined;
}

async function planResource(
  planning: PlannerWorkingState,
  loaded: LoadedResource,
  orphans: OrphanedEditFinder,
  problems: DiagnosticCollector,
): Promise<void> {
  const { values } = planning;
  const { address } = loaded.resource;
  // If a referenced resource failed to plan, any error in this resource would only be a consequence of that failure.
  if (!loaded.references.every((reference) => planning.planned.has(reference))) return;
  const instances = expandInstances(planning, loaded, orphans, problems);
  if (instances === undefined) return;
  if (loaded.resource.mode === "data") {
    const chosen = instances.filter(({ subject }) => planning.selection.includes(address, subject));
    if (await planData(planning, loaded, chosen, problems)) planning.planned.set(address, []);
    return;
  }
  const selected = selectInstances(planning, loaded, instances, problems);
  if (selected === undefined) return;
  const plan = (instance: InstanceToPlan) =>
    planning.window.run(instance.subject.host, () => planInstance(instance, planning, problems));
  let planned = await startInGroups(selected, plan);
  if (planned.includes(undefined)) return;
  const joining = listJoiningInstances(planning, planned as PlannedInstance[], problems);
  if (joining.size > 0)
    planned = await Promise.all(
      [...selected].map((one, i) =>
        joining.has(planned[i]!) ? plan({ ...one, joinsRun: true }) : planned[i],
      ),
    );
  if (planned.includes(undefined)) return;
  const { unapplied } = planning;
  const missing = planning.selection.isPartial
    ? planned.flatMap(
        (instance) => unapplied.findMissingFacts(instance!) ?? unapplied.findMissingResults(instance!) ?? [],
      )
    : [];
  if (!problems.reportAll(missing)) return;
  const left = instances.filter((instance) => !selected.has(instance)).map(planUnselectedInstance);
  const done = [...planned, ...left].filter((instance) => instance !== undefined);
  for (const instance of done)
    values.set(address, instance.key, markedObject(instance.type, instance.planned, instance.marks));
  planning.planned.set(address, done);
  planning.shard?.onResourcePlanned(done);
  planning.onPlanned?.(
    toPlanPart(
      planning,
      planned.filter((instance) => instance !== undefined),
    ),
  );
}

/**
 * Returns the instances that options such as `-target` select. Reports an error and returns undefined if a selected
 * instance refers to an excluded instance that is not in the state yet.
 */
function selectInstances(
  planning: PlannerWorkingState,
  { resource, notifiers }: LoadedResource,
  instances: readonly InstanceToPlan[],
  problems: DiagnosticCollector,
): ReadonlySet<InstanceToPlan> | undefined {
  const { selection, unapplied, values } = planning;
  if (!selection.isPartial) return new Set(instances);
  const notifying = notifiers
    .flatMap((address) => listFleetInstances(planning, address, resource.origin?.isShared === true))
    .filter(mayBeInEffect);
  const notified = new Set(notifying.map(({ subject }) => subject.host));
  const selected = new Set<InstanceToPlan>();
  for (const instance of instances) {
    const { subject, refreshed } = instance;
    const missing = unapplied.notifying(instance);
    const isNotified = subject.isShared ? notified.size > 0 : notified.has(subject.host);
    // Creating a handler also runs it, so its creation is deferred until a run in which a step notifies it.
    const isEarly = refreshed === undefined && missing.length > 0 && !isNotified;
    if (!selection.includes(resource.address, subject) || isEarly) {
      if (refreshed === undefined) unapplied.add(instance, planning.scopes, values);
      continue;
    }
    const problem = unapplied.neededBy(instance, planning.loaded);
    if (problem !== undefined) {
      problems.report(problem);
      return undefined;
    }
    for (const step of missing) setUnappliedValue(values, step);
    selected.add(instance);
  }
  return selected;
}

const mayBeInEffect = ({ planned }: PlannedInstance): boolean =>
  getPath(planned, at("applied"))?.data !== false;

/**
 * Expands a resource into the instances to plan. Returns undefined if its `count` or `for_each` is invalid or unknown.
 */
function expandInstances(
  planning: PlannerWorkingState,
  loaded: LoadedResource,
  orphans: OrphanedEditFinder,
  problems: DiagnosticCollector,
): readonly InstanceToPlan[] | undefined {
  const { resource, type } = loaded;
  const { address } = resource;
  const { expansion, diagnostics } = expandForSelection(planning, loaded);
  problems.reportAll(diagnostics);
  if (expansion === undefined) return undefined;
  planning.expansions.set(address, expansion);
  const load = planning.bypassed.createValueLoader(address, problems);
  planning.values.declare(address, expansion, type.objectType, load);
  const stored = planning.refreshed.get(address);
  const dependencies: InstanceToPlan["dependencies"] = (referring) =>
    changingDependencies(referring, (other) => listFleetInstances(planning, other, false));
  const followsOtherHosts = mayFollowOtherHosts(planning, loaded);
  const listRemovals = indexPendingRemovals(planning, loaded);
  const waits = listWaits(planning, loaded);
  const waiting = waits && findWaitingHosts(planning, waits);
  const usesReads = loaded.uses.some((used) =>
    isLiveReadType(planning.loaded.resources.get(used)!.type.name),
  );
  const recordsAll = planning.adopts === true && planning.replace.size === 0;
  const isRecordable = recordsAll && !getUsedResults(planning.loaded).has(address);
  const keys = planning.bypassed.omit(address, listInstanceKeys(expansion));
  adaptOptimization(keys.length * planning.loaded.resources.size);
  const toInstance = (key: InstanceKey): InstanceToPlan => {
    const self = getInstanceBindings(expansion, key);
    const refreshed = stored?.get(key);
    const subject = refreshed?.subject ?? getInstanceSubject(resource, address, key, expansion);
    return {
      loaded,
      key,
      subject,
      self,
      validated: planning.validated.get(subject.address),
      share: planning.share,
      inputTracer: planning.inputTracer,
      dependencies,
      refreshed,
      interruptedCreate: planning.interruptedCreates.get(address)?.get(key),
      unsettled: isUnsettled(planning, address, key),
      followsOtherHosts,
      usesReads,
      ...(waiting && { followsWait: waiting.has(subject.host) }),
      ...(listRemovals && { removals: listRemovals(subject) }),
      ...(planning.adopts && { checksRunConditions: true }),
      ...(isRecordable &&
        refreshed === undefined &&
        !subject.isShared && { recordableAs: subject.role === "handler" ? "handler" : "step" }),
      replacing: findReplaceReason(planning, loaded, key, self, problems),
      ...(refreshed !== undefined && orphans.isOrphaned(loaded, refreshed) && { isOrphanedEdit: true }),
    };
  };
  for (const key of listUnappliedForeignKeys(planning, loaded, expansion))
    planning.unapplied.add(toInstance(key), planning.scopes, planning.values);
  return keys.map(toInstance);
}

const getUsedResults = memoize(findUsedResults);

/** Checks whether a resource depends on one that may have no instance on the same host. */
const mayFollowOtherHosts = ({ loaded }: PlannerWorkingState, resource: LoadedResource): boolean =>
  listEarlierResources(loaded, resource).some((address) => {
    const { mode, origin } = loaded.resources.get(address)!.resource;
    return (
      mode !== "data" && (origin?.runOnce === true || origin?.circuit !== resource.resource.origin?.circuit)
    );
  });
