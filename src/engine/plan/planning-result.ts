/** @module Combines the planned actions of all instances into the displayed plan and the data needed to apply it. */

import type { Verdict } from "../../core/index.ts";
import { once } from "../../values/memoize.ts";
import { compareText } from "../../values/set-order.ts";
import type { Value } from "../../values/value.ts";
import type { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import type { InstanceExpansion } from "../evaluate/resources/instance-expansion.ts";
import type { InstanceIdentity } from "../evaluate/resources/instance-identity.ts";
import { storableVariables } from "../evaluate/variables/ephemeral-values.ts";
import type { Plan, PlannedChange, StreamedResourceChanges } from "../plan.ts";
import { type HostRolloutSchedule, toPlanRollouts } from "../rollout/host-schedule.ts";
import type { BypassedInstances } from "./bypass/bypassed-instances.ts";
import { findReferencedInstances, indexByResource, withReasons } from "./change-reasons.ts";
import { withOnboarding } from "./onboarding/with-onboarding.ts";
import type { InstanceToPlan } from "./plan-instance.ts";
import {
  objectName,
  type PlannedDataSourceRead,
  type PlannedInstance,
  toPlannedChange,
} from "./planned-instance.ts";
import type { PlannerWorkingState } from "./planning-state.ts";
import { reviewInstances } from "./review-instances.ts";
import { hideSensitiveFileDiffs, quotesExistingContent } from "./sensitive-file-diffs.ts";
import type { MovedInstancesByAddress } from "./stored/moved-blocks.ts";
import { isLeftUntouched } from "./stored/plan-deletions.ts";
import { hasStateChanged, type RefreshedInstance, type RefreshedInstances } from "./stored/refresh.ts";

/** The result of planning: the plan that is shown to the user, and the internal data needed to apply it. */
export interface PlanningResult {
  readonly plan: Plan;
  readonly refreshed: RefreshedInstances;
  /** The unselected instances that are absent from {@link refreshed} and {@link others}. */
  readonly bypassed: BypassedInstances;
  readonly moves: MovedInstancesByAddress;
  /** The objects that an interrupted apply had started to create, as they were found on the hosts. */
  readonly interruptedCreates: RefreshedInstances;
  /** The refreshed deposed objects that earlier runs left behind. */
  readonly deposed: readonly RefreshedInstance[];
  /** The planned deletions, including deposed objects, ordered with dependents first. */
  readonly deletes: readonly PlannedInstance[];
  /** All instances that are not deleted, including unchanged ones, in dependency order. */
  readonly others: readonly PlannedInstance[];
  readonly reads: readonly PlannedDataSourceRead[];
  /** The steps that would notify a planned handler, but are excluded from this run and are not in the state yet. */
  readonly unappliedNotifiers: readonly InstanceToPlan[];
  /** The values of the new `run_once` instances that this run excludes and whose `when` is false. */
  readonly skippedRunOnceSteps: ReadonlyMap<InstanceToPlan, Value>;
  /** The handlers in the state that this run excludes, by host. */
  readonly excludedHandlers: ReadonlyMap<string | undefined, readonly PlannedInstance[]>;
  /** Checks whether options such as `-limit` include an instance of a resource in this run. */
  readonly isSelected: (resource: string, subject: InstanceIdentity) => boolean;
  readonly expansions: ReadonlyMap<string, InstanceExpansion>;
  /**
   * The order and batches in which hosts are applied, keyed by the name of the `circuit` block. A block has no entry if
   * it uses the default order and failure policy and does not configure a rollout.
   */
  readonly hostSchedules: ReadonlyMap<string, HostRolloutSchedule>;
  /**
   * The names (see {@link objectName}) of the objects that are removed from the state but stay on the host, for example
   * because another instance also manages them.
   */
  readonly forgotten: ReadonlySet<string>;
  /** The results of `reviewPlan`, by {@link objectName}. */
  readonly verdicts: ReadonlyMap<string, Verdict>;
}

/** Builds the complete plan from the planned actions of the individual instances. */
export async function assemblePlan(
  planning: PlannerWorkingState & {
    /** The instances of other shards that may manage the same objects. */
    readonly neighbours: readonly PlannedInstance[];
  },
  deletions: readonly PlannedInstance[],
  outputs: Plan["outputs"],
  hostSchedules: PlanningResult["hostSchedules"],
  problems: DiagnosticCollector,
): Promise<PlanningResult> {
  const {
    loaded,
    mode,
    selection,
    moves,
    refreshed,
    bypassed,
    interruptedCreates,
    deposed,
    expansions,
    planned,
    reads,
    unapplied,
  } = planning;
  const addresses = [...loaded.resources.keys()];
  const own = addresses.flatMap((address) => planned.get(address) ?? []);
  const imported = addresses.flatMap((address) => planning.shard?.findImported(address) ?? []);
  const configured = withReasons(own, imported.length === 0 ? own : [...own, ...imported]);
  const all = [...deletions, ...withOnboarding(planning, deletions, configured, problems)];
  const { instances, verdicts } = await reviewInstances(planning, all, planning.neighbours, problems);
  const [deletes, others] = [instances.slice(0, deletions.length), instances.slice(deletions.length)];
  const left = [
    ...deletes.filter(({ decision }) => isLeftUntouched(decision)),
    ...others.filter(({ decision }) => decision.keeps === "forgotten"),
  ];
  const dependants = findDependantsOfReplaced(others);
  const deferredReads = reads.flatMap(({ instance, object }) =>
    object === undefined ? [instance.subject.address] : [],
  );
  const plan: Plan = {
    mode,
    isPartial: selection.isPartial,
    changes: hideSensitiveFileDiffs(
      instances
        .map((instance) => toChange(instance, { moves, refreshed }))
        .map((change) => withDependants(change, dependants)),
      selection.coverage(),
      [...instances, ...planning.neighbours].flatMap(({ realNames, existing }) => [
        realNames,
        existing?.realNames,
      ]),
      planning.neighbours.map((one) => toPlannedChange(one)),
    ),
    ...toPlanRollouts(hostSchedules.values()),
    ...(deferredReads.length > 0 && { deferredReads }),
    ...(!bypassed.isEmpty && { listBypassed: once(() => bypassed.listChanges()) }),
    outputs,
    diagnostics: problems.all,
    stateChanged: hasStateChanged(refreshed),
    variables: storableVariables(loaded),
    planTime: loaded.planTime,
  };
  const retained = [...verdicts].flatMap(([name, { retention }]) => (retention ? name : []));
  const forgotten = new Set([...retained, ...left.map(objectName)]);
  const unappliedNotifiers = others.flatMap((instance) => unapplied.notifying(instance));
  return {
    plan,
    refreshed,
    bypassed,
    moves,
    interruptedCreates,
    deposed,
    deletes,
    others,
    reads,
    unappliedNotifiers,
    skippedRunOnceSteps: unapplied.skipped,
    isSelected: (resource, subject) => selection.includes(resource, subject),
    excludedHandlers: Map.groupBy(
      others.filter(
        ({ resource, subject }) => subject.role === "handler" && !selection.includes(resource, subject),
      ),
      ({ subject }) => subject.host,
    ),
    expansions,
    hostSchedules,
    forgotten,
    verdicts,
  };
}

/**
 * Converts newly planned instances to changes that can be displayed while planning is still in progress. Replacements
 * are omitted, and so are edits of files, adoptions and maintenance actions, whose description can depend on an
 * instance that is planned later.
 */
export function toPlanPart(
  planning: PlannerWorkingState,
  instances: readonly PlannedInstance[],
): StreamedResourceChanges {
  const settled = instances.filter(
    ({ decision, currentFiles, loaded }) =>
      decision.action !== "replace" &&
      !decision.fileDiffs &&
      !currentFiles &&
      !quotesExistingContent({ decision }) &&
      !loaded?.resource.origin?.maintenance,
  );
  const referred = new Set(settled.flatMap(({ accesses }) => accesses.map(({ resource }) => resource)));
  const others = [...referred].flatMap((address) => planning.planned.get(address) ?? []);
  return {
    mode: planning.mode,
    variables: storableVariables(planning.loaded),
    changes: withReasons(settled, others).map((instance) => toChange(instance, planning)),
  };
}

const toChange = (
  instance: PlannedInstance,
  { moves, refreshed }: Pick<PlannerWorkingState, "moves" | "refreshed">,
): PlannedChange =>
  toPlannedChange(
    instance,
    moves.get(instance.subject.address),
    refreshed.get(instance.resource)?.get(instance.key),
  );

function withDependants(
  change: PlannedChange,
  dependants: ReadonlyMap<string, readonly string[]>,
): PlannedChange {
  const addresses = change.deposed === undefined ? dependants.get(change.address) : undefined;
  return addresses === undefined ? change : { ...change, dependants: addresses };
}

/**
 * Finds the instances that refer to a replaced instance and are updated or replaced by the same plan.
 *
 * @returns their sorted addresses, by the address of the replaced instance
 */
function findDependantsOfReplaced(
  instances: readonly PlannedInstance[],
): ReadonlyMap<string, readonly string[]> {
  const replaced = instances.filter(({ decision }) => decision.action === "replace");
  const found = new Map<string, string[]>();
  if (replaced.length === 0) return found;
  const among = indexByResource(replaced);
  for (const instance of instances) {
    const { action } = instance.decision;
    if (action !== "update" && action !== "replace") continue;
    for (const other of findReferencedInstances(instance, among)) {
      found.getOrInsert(other.subject.address, []).push(instance.subject.address);
    }
  }
  for (const addresses of found.values()) addresses.sort(compareText);
  return found;
}
