/**
 * @module Implements rolling updates for OpenTofu and Terraform, which do not support them natively. Each batch of
 * hosts is planned and applied separately using `-target`.
 */

import { setTimeout as delay } from "node:timers/promises";
import { providerSchema } from "../../../core/index.ts";
import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { findStopReason } from "../../../host/rollout/host-batches.ts";
import type { Scope } from "../../../lang/eval/scope.ts";
import { getActionPhase } from "../../../revision/handlers/maintenance-change.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { getPath, isWhollyKnown } from "../../../values/nested-values.ts";
import { at } from "../../../values/path.ts";
import { pinnedAttributes } from "../../../values/schema/attribute-flags.ts";
import { displayName } from "../../../values/step-name.ts";
import { valuesEqual } from "../../../values/value-equality.ts";
import type { HostInMaintenance } from "../../apply-outcome.ts";
import { DiagnosticCollector } from "../../evaluate/diagnostic-collector.ts";
import type { Inventory } from "../../evaluate/hosts/inventory.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { ModuleInstance } from "../../evaluate/modules/module-instance.ts";
import { isPlannedAsSkipped } from "../../maintenance/rollout-priority.ts";
import { instanceLocation } from "../../plan/instance-diagnostics.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import { toPlanRollouts } from "../../rollout/host-schedule.ts";
import { type ScheduledPlan, scheduleHosts } from "../../rollout/schedule-hosts.ts";
import { getResourceAddress } from "../../step-address.ts";
import { selectBatchHandlers } from "./shared-handlers.ts";

/** One stage of a rolling update, usually a batch of hosts. Each stage is applied with a separate `apply` command. */
export interface RolloutStage {
  /**
   * The name of the `circuit` block that this host batch belongs to. It is undefined for the final stage, which applies
   * all remaining changes.
   */
  readonly circuit: string | undefined;
  /** The zero-based index of the host batch. */
  readonly batch: number;
  /** The number of hosts that may fail before the remaining batches are skipped. */
  readonly maxFailures: number;
  /** The time to wait before the stage starts, in milliseconds. */
  readonly pause: number;
  readonly changes: readonly PlannedChange[];
  /** The addresses of the shared handlers that must run in this stage, even if their triggers are unchanged. */
  readonly replace?: readonly string[];
}

export interface RolloutConfiguration {
  readonly configured: Pick<LoadedConfiguration, "circuits" | "resources">;
  readonly inventory: Inventory;
  /** The hosts that procedures have left in maintenance. A rollout starts with them. */
  readonly drainedByProcedures?: readonly HostInMaintenance[];
  /** Creates the scope in which a module's `rollout` expressions, such as the batch size, are evaluated. */
  scope(report: DiagnosticCallback, module?: ModuleInstance): Scope;
}

/**
 * Splits a plan into one stage per batch of hosts, followed by a final stage with the remaining changes.
 * @returns the stages in execution order, or an empty list if the plan does not need batches
 */
export function splitIntoStages(
  plan: Plan,
  source: RolloutConfiguration,
): { readonly stages: readonly RolloutStage[]; readonly problems: readonly Diagnostic[] } & Pick<
  Plan,
  "rollouts"
> {
  const problems = new DiagnosticCollector();
  if (plan.mode !== "normal") return { stages: [], problems: [] };
  const scheduled: ScheduledPlan<PlannedChange> = {
    instances: plan.changes,
    inventory: source.inventory,
    drainedByProcedures: source.drainedByProcedures ?? [],
    getHost: ({ host }) => host,
    getOrigin: (change) => source.configured.resources.get(getResourceAddress(change))?.resource.origin,
    isChanging,
    toChange: (change) => change,
  };
  const batchedCircuits = [...source.configured.circuits.values()].flatMap(({ circuit, module }) => {
    if (circuit.rollout === undefined && !circuit.drainsHosts) return [];
    const scope = source.scope((problem) => problems.report(problem), module);
    // Shared facts are not targeted, so the engine gathers them on all hosts as a dependency of the first batch.
    const circuitChanges = plan.changes.filter(
      (change) =>
        change.circuit === circuit.name &&
        change.host !== undefined &&
        !change.isShared &&
        !isSharedFacts(getResourceAddress(change), source),
    );
    const fleet = scheduleHosts(circuit, circuitChanges, scheduled, scope, problems);
    // A maintenance needs a stage even without batches, because it begins between the approval and the stage's plan.
    const needsStages = fleet.batches > 1 || (circuit.drainsHosts && circuitChanges.some(beginsMaintenance));
    return needsStages ? [{ circuit: circuit.name, own: circuitChanges, fleet }] : [];
  });
  if (problems.failed || batchedCircuits.length === 0) return { stages: [], problems: problems.all };
  const before = findCircuitDependencies(source);
  const stages = sortCircuits(batchedCircuits, before).flatMap(({ circuit, own: circuitChanges, fleet }) => {
    // Every host depends on a `run_once` step. Its own host comes later if the step is skipped and others are in maintenance.
    const batches = Map.groupBy(circuitChanges, (change) =>
      scheduled.getOrigin(change)?.runOnce && isPlannedAsSkipped(change)
        ? 0
        : fleet.batchOf.get(change.host!),
    );
    const shared = plan.changes.filter(
      (change) => change.circuit === circuit && change.isShared && isChanging(change),
    );
    return Array.from({ length: fleet.batches }, (_, batch): RolloutStage => {
      const onHosts = batches.get(batch) ?? [];
      const { notified, replace } = selectBatchHandlers(shared, onHosts, batch === 0, source.configured);
      return {
        circuit,
        batch,
        maxFailures: fleet.maxFailures,
        pause: batch === 0 ? 0 : fleet.pause,
        changes: [...onHosts, ...notified],
        ...(replace.length > 0 && { replace }),
      };
    });
  });
  const staged = new Set(stages.flatMap(({ changes }) => changes));
  const rest = plan.changes.filter((change) => !staged.has(change) && isChanging(change));
  return {
    stages: [...stages, createFinalStage(rest)],
    problems: problems.all,
    ...toPlanRollouts(batchedCircuits.map(({ fleet }) => fleet)),
  };
}

/** Creates the stage that applies the changes outside the host batches. */
export const createFinalStage = (changes: readonly PlannedChange[]): RolloutStage => ({
  circuit: undefined,
  batch: 0,
  maxFailures: 0,
  pause: 0,
  changes,
});

const isSharedFacts = (resource: string, { configured }: RolloutConfiguration): boolean =>
  configured.resources.get(resource)?.resource.origin?.sharesFacts === true;

/** Checks whether a change deletes the stored instance of an `after` action, which begins a maintenance. */
export const beginsMaintenance = (change: PlannedChange): boolean =>
  (change.decision.action === "replace" || change.decision.action === "delete") &&
  getActionPhase(change) === "after";

export const isChanging = ({ decision, movedFrom }: PlannedChange): boolean =>
  decision.action !== "none" || movedFrom !== undefined;

/**
 * Derives the dependencies between `circuit` blocks from the dependencies between their resources, and returns a lookup
 * function.
 */
function findCircuitDependencies(source: RolloutConfiguration): (circuit: string) => ReadonlySet<string> {
  const { configured } = source;
  const circuitOf = (resource: string) => configured.resources.get(resource)?.resource.origin?.circuit;
  const before = new Map<string, Set<string>>();
  for (const [address, { allPredecessors }] of configured.resources) {
    const circuit = circuitOf(address);
    if (circuit === undefined) continue;
    const others = before.getOrInsertComputed(circuit, () => new Set());
    for (const other of allPredecessors.filter((one) => !isSharedFacts(one, source)).map(circuitOf))
      if (other !== undefined && other !== circuit) others.add(other);
  }
  return (circuit) => before.get(circuit) ?? new Set();
}

/** Sorts `circuit` blocks so that dependencies come first. Independent blocks stay in configuration order. */
function sortCircuits<T extends { readonly circuit: string }>(
  all: readonly T[],
  before: (circuit: string) => ReadonlySet<string>,
): readonly T[] {
  const done = new Set<T>();
  const visit = (one: T): void => {
    if (done.has(one)) return;
    for (const other of all) if (before(one.circuit).has(other.circuit)) visit(other);
    done.add(one);
  };
  for (const one of all) visit(one);
  return [...done];
}

/**
 * Returns a message if a rollout must skip a batch because too many hosts have failed.
 *
 * @param failed the changes of earlier batches that have failed, or that leave their host in maintenance
 */
export function findSkipReason(
  { circuit, batch, maxFailures }: RolloutStage,
  failed: readonly PlannedChange[],
): string | undefined {
  const { size } = new Set(failed.filter((one) => one.circuit === circuit).map(({ host }) => host));
  return circuit === undefined ? undefined : findStopReason(batch, size, maxFailures);
}

/** Waits for the configured pause between two host batches. Returns early if the signal is aborted. */
export async function pauseBefore({ pause }: RolloutStage, signal: AbortSignal | undefined): Promise<void> {
  if (pause > 0)
    await delay(pause, undefined, { ...(signal === undefined ? {} : { signal }) }).catch(() => undefined);
}

/** Returns the name of a `pinned` attribute, such as the versions of an upgrade, that differs from its approved value. */
function findChangedPinnedAttribute(
  approved: PlannedChange,
  { type, after }: PlannedChange,
): string | undefined {
  const schema = providerSchema.resources.get(type);
  return (schema === undefined ? [] : pinnedAttributes(schema)).find((name) => {
    const [shown, now] = [approved.after, after].map((object) => getPath(unmarkDeep(object).value, at(name)));
    return shown !== undefined && now !== undefined && isWhollyKnown(shown) && !valuesEqual(shown, now);
  });
}

/**
 * Returns an error if a batch's plan contains an action that the user did not approve, or a change that has failed or
 * that a failure blocks.
 */
export function checkAgainstApprovedPlan(
  batch: Plan,
  approved: Plan,
  blocked: Pick<ReadonlySet<string>, "has">,
): Diagnostic | undefined {
  const approvedChanges = new Map(approved.changes.map((change) => [change.address, change]));
  for (const change of batch.changes) {
    const { address, decision } = change;
    if (decision.action === "none") continue;
    if (blocked.has(address))
      return errorDiagnostic(
        "rollout-blocked-by-failure",
        "Rollout blocked by an earlier failure",
        `${displayName(change)} has failed or was skipped after a failure, and the engine cannot apply the remaining changes without it. Fix the failure, then apply again.`,
        instanceLocation(change),
      );
    const shown = approvedChanges.get(address);
    // The old instance was removed by a failed apply, or to begin a maintenance.
    if (decision.action === "create" && shown?.decision.action === "replace") continue;
    // A shared handler runs in several batches, so an earlier batch may already have created it.
    if (change.isShared && shown !== undefined && shown.decision.action !== "none") continue;
    const isSameAction = shown?.decision.action === decision.action;
    const attribute = isSameAction ? findChangedPinnedAttribute(shown, change) : undefined;
    if (isSameAction && attribute === undefined) continue;
    const problem =
      attribute === undefined
        ? `would now be ${actionParticiples[decision.action]}, but the approved plan did not include this action`
        : `would now have other ${attribute} than in the approved plan`;
    return errorDiagnostic(
      "rollout-plan-changed",
      "Plan changed during the rollout",
      `${displayName(change)} ${problem}. The hosts in this batch and in later batches were not changed. Create a new plan and apply it.`,
      instanceLocation(change),
    );
  }
  return undefined;
}

/**
 * Returns an error if the plan for one batch of hosts would also create or update resources that belong to another
 * batch.
 */
export function checkBatchHosts(batch: Plan, { circuit, changes }: RolloutStage): Diagnostic | undefined {
  if (circuit === undefined) return undefined;
  const hosts = new Set(changes.filter(({ isShared }) => !isShared).map(({ host }) => host));
  const early = batch.changes.find(
    (change) =>
      change.circuit === circuit &&
      !change.isShared &&
      !hosts.has(change.host) &&
      change.type !== "conn3x_facts" &&
      !["none", "delete"].includes(change.decision.action),
  );
  return (
    early &&
    errorDiagnostic(
      "rollout-order-unsupported",
      "External engine cannot preserve the rollout order",
      `This batch would also apply ${displayName(early)}, which is on a host outside the batch. The hosts in this batch and in later batches were not changed. Apply that host first with -limit=${early.host}.`,
      instanceLocation(early),
    )
  );
}

const actionParticiples = {
  create: "created",
  update: "updated",
  replace: "replaced",
  delete: "deleted",
} as const;
