/** @module Reports hosts that are in maintenance, and changes that would happen without a `before` action. */

import { describeStoredHost, isDelegated } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import {
  drainsRemovedHost,
  getActionPhase,
  runsBeforeAction,
} from "../../revision/handlers/maintenance-change.ts";
import { displayName } from "../../values/step-name.ts";
import { isNull } from "../../values/value.ts";
import type { HostInMaintenance } from "../apply-outcome.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import { describeHostsInMaintenance, warnPerBlock } from "../maintenance/block-warnings.ts";
import {
  findHostsInMaintenance,
  findPendingAfterActions,
  getMaintenanceKey,
  listHostsOfActions,
} from "../maintenance/hosts-in-maintenance.ts";
import { describeProcedureMaintenance } from "../maintenance/procedure-maintenance.ts";
import { isApplied, isPlannedAsSkipped } from "../maintenance/rollout-priority.ts";
import {
  findNewBeforeActions,
  getCircuitOnHost,
  isActiveBeforeAction,
  selectTriggered,
} from "../plan/new-before-actions.ts";
import { goneTargetAdvice } from "../plan/stored/gone-target-advice.ts";
import type { Plan, PlannedChange } from "../plan.ts";
import { getResourceAddress } from "../step-address.ts";

/**
 * Returns the problems that a plan reports about its `maintenance` blocks.
 *
 * @param drainedByProcedures the hosts that procedures have left in maintenance
 */
export function checkMaintenance(
  plan: Plan,
  loaded: Pick<LoadedConfiguration, "resources">,
  drainedByProcedures: readonly HostInMaintenance[],
): readonly Diagnostic[] {
  if (plan.mode !== "normal") return [];
  const pendingActions = findPendingAfterActions(plan.changes);
  const pending = listHostsOfActions(pendingActions);
  const resumed = listHostsOfActions(pendingActions.filter((action) => !isPlannedAsSkipped(action)));
  const inMaintenance = new Set(pending.map(getMaintenanceKey));
  const isInService = (action: PlannedChange) =>
    !listHostsOfActions([action]).some((one) => inMaintenance.has(getMaintenanceKey(one)));
  const isOnSkippedTarget = (action: PlannedChange) =>
    loaded.resources.get(getResourceAddress(action))?.resource.origin?.skipsDownTargets &&
    plan.coverage?.downTargets?.includes(action.ownKey!);
  const excluded = (plan.leftOut ?? []).filter(
    (action) => isActiveBeforeAction(action) && isInService(action) && !isOnSkippedTarget(action),
  );
  return [
    ...describeHostsInMaintenance(resumed, 'This plan runs the pending "after" actions.'),
    ...describeHostsInMaintenance(
      selectAbandoned(plan),
      "This plan removes or disables those actions without running them. Restore them and apply, or return the hosts to service manually.",
    ),
    ...describeProcedureMaintenance(drainedByProcedures, plan),
    ...warnPerBlock(
      selectPostponed([...pending, ...drainedByProcedures], plan, loaded),
      "maintenance-not-resumed-first",
      "More hosts than one batch will be out of service",
      (block, hosts) =>
        `This rollout starts with a removed host or with the host of a run_once step, while ${block} still keeps ${hosts} out of service. If too few hosts would remain, end that maintenance first by applying the previous configuration or repeating the procedure. If this warning remains, select the drained hosts with -limit, and omit -engine.`,
    ),
    ...warnPerBlock(
      selectOverlapping(pending, plan),
      "maintenance-overlaps",
      "Another circuit may return a host to service too early",
      (block, hosts) =>
        `This plan runs the maintenance of another circuit on ${hosts} while ${block} is unfinished there. If both use the same load balancer, finish that circuit first: select it with -step 'CIRCUIT/*', and omit -engine.`,
    ),
    ...checkNewActions(plan, loaded),
    ...checkTargetDeletions(plan),
    ...warnPerBlock(
      listHostsOfActions(selectTriggered(excluded, plan.changes, loaded)),
      "maintenance-not-selected",
      "Hosts will change without being taken out of service",
      (block, hosts) =>
        `This run changes steps that ${block} watches on ${hosts}, but excludes its actions. Remove the option that excludes them. If that is -target, use -step instead, which includes the actions.`,
    ),
    ...warnPerBlock(
      listHostsOfActions(selectCompleteReplacements(plan.changes)),
      "all-hosts-replaced",
      "No host will stay in service",
      (block, hosts) =>
        `The "before" actions of ${block} take ${hosts} out of service before any new host is ready. To avoid an outage, add the new hosts first, and remove the old hosts in a second apply.`,
    ),
  ];
}

/** Reports the new `before` actions that do not run ahead of the changes that they watch. */
function checkNewActions(
  { changes }: Plan,
  loaded: Pick<LoadedConfiguration, "resources">,
): readonly Diagnostic[] {
  const { inService, unfinished } = findNewBeforeActions(changes, loaded);
  const refusals = warnPerBlock(
    listHostsOfActions(inService.filter((action) => !runsBeforeAction(action))),
    "before-action-cannot-run",
    "Cannot take hosts out of service",
    (block, hosts) =>
      `This plan changes steps that ${block} watches on ${hosts}, and adds or enables one of its "before" actions. Such an action can only run first without -engine, and if the plan knows all its settings. Apply the action first, and make the other changes in a second apply.`,
  );
  return [
    ...refusals.map((refusal) => ({ ...refusal, severity: "error" as const })),
    ...warnPerBlock(
      listHostsOfActions(unfinished),
      "before-action-not-in-state",
      "Hosts will change without being taken out of service",
      (block, hosts) =>
        `The state shows no finished apply of this circuit on ${hosts}, so the "before" actions of ${block} will not run there. If these hosts are in service, apply the block first, and make the other changes in a second apply.`,
    ),
  ];
}

/**
 * Refuses to drain a host that stays in its circuit while one of its objects must be deleted on an unreachable `run_on`
 * target. The deletion would fail, and the `after` actions would not return the host to service.
 */
function checkTargetDeletions({ changes }: Plan): readonly Diagnostic[] {
  const failing = changes.filter(
    ({ unreached, decision, before }) =>
      unreached && decision.action === "delete" && decision.keeps === undefined && isDelegated(before),
  );
  if (failing.length === 0) return [];
  const drained = listStayingHosts(changes).intersection(
    new Set(changes.filter(runsBeforeAction).map(getCircuitOnHost)),
  );
  const byTarget = Map.groupBy(
    failing.filter((deletion) => drained.has(getCircuitOnHost(deletion))),
    ({ before }) => describeStoredHost(before),
  );
  return [...byTarget.values()].map(([first]) =>
    errorDiagnostic(
      "removed-target-unreachable",
      "Cannot remove an object from an unreachable run_on target",
      `This plan removes ${displayName(first!)}, whose target is unreachable. The apply would take ${first!.host} out of service, and then fail before its "after" actions. ${goneTargetAdvice(first!.before)}`,
    ),
  );
}

/** Returns the actions that drain removed hosts, for each circuit that gains hosts and keeps none in service. */
const selectCompleteReplacements = (changes: readonly PlannedChange[]): readonly PlannedChange[] =>
  [
    ...Map.groupBy(
      changes.filter((change) => getActionPhase(change) === "before"),
      ({ circuit }) => circuit,
    ).values(),
  ].flatMap((actions) => {
    const remaining = actions.filter(({ after }) => !isNull(after));
    const isReplaced = remaining.length > 0 && remaining.every(({ before }) => isNull(before));
    const hosts = new Set(remaining.map(({ host }) => host));
    // A renamed action is also deleted and created, but on the same hosts.
    return isReplaced ? actions.filter((one) => drainsRemovedHost(one) && !hosts.has(one.host)) : [];
  });

/** Returns the hosts that stay in their circuits, as keys from `getCircuitOnHost`. */
const listStayingHosts = (changes: readonly PlannedChange[]): ReadonlySet<string> =>
  new Set(changes.filter(({ after }) => !isNull(after)).map(getCircuitOnHost));

/** Returns the hosts in maintenance that stay in their circuit, although all their `after` actions are removed or disabled. */
function selectAbandoned({ changes, isPartial }: Plan): readonly HostInMaintenance[] {
  // A partial plan does not show which actions are missing from the state.
  const pending = isPartial ? [] : findHostsInMaintenance(changes);
  if (pending.length === 0) return [];
  const staying = listStayingHosts(changes);
  const active = changes.filter(
    (change) => getActionPhase(change) === "after" && !isNull(change.after) && !isPlannedAsSkipped(change),
  );
  const configured = new Set(listHostsOfActions(active).map(getMaintenanceKey));
  return pending.filter(
    (one) => staying.has(getCircuitOnHost(one)) && !configured.has(getMaintenanceKey(one)),
  );
}

/** Returns the hosts in maintenance on which the plan begins the maintenance of another circuit. */
function selectOverlapping(
  pending: readonly HostInMaintenance[],
  { changes }: Plan,
): readonly HostInMaintenance[] {
  if (pending.length === 0) return [];
  const drains = Map.groupBy(changes.filter(runsBeforeAction), ({ host }) => host);
  return pending.filter(({ circuit, host }) => drains.get(host)?.some((other) => other.circuit !== circuit));
}

/** Returns the drained hosts that a rollout reaches only after a removed host or the host of a `run_once` step. */
function selectPostponed(
  drained: readonly HostInMaintenance[],
  { rollouts = [], changes }: Plan,
  { resources }: Pick<LoadedConfiguration, "resources">,
): readonly HostInMaintenance[] {
  if (drained.length === 0) return [];
  const leading = changes.filter(
    (change) =>
      drainsRemovedHost(change) ||
      (isApplied(change) && resources.get(getResourceAddress(change))?.resource.origin?.runOnce),
  );
  const draining = new Set(changes.filter(runsBeforeAction).map(({ circuit }) => circuit));
  return rollouts.flatMap(({ circuit, batches: [first = [], ...later] }) => {
    const own = drained.filter(
      (one) => one.circuit === circuit || (one.isProcedure && draining.has(circuit)),
    );
    const inService = new Set(first.filter((name) => !own.some(({ host }) => host === name)));
    const isPreceded = leading.some((one) => one.circuit === circuit && inService.has(one.host!));
    const postponed = new Set(later.flat());
    return isPreceded ? own.filter(({ host }) => postponed.has(host)) : [];
  });
}
