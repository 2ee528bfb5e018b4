/** @module Adds to the plan of a procedure the conditions under which its steps act. */

import { isLiveReadType, leavesHostUnchanged } from "../../core/index.ts";
import { isIdle, isUpToDate, markIdle, unmarkIdle } from "../../revision/forecast.ts";
import { isSkippedByCondition } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import { findReferencedInstances, indexByResource } from "../plan/change-reasons.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import type { PlanningResult } from "../plan/planning-result.ts";
import type { Plan, PlannedChange, ProcedureCondition } from "../plan.ts";
import { findMaintenanceWindows, getPhase } from "./maintenance-windows.ts";

/**
 * Returns the plan to show for a procedure. Each step and handler has its condition, and is marked as idle if it has
 * nothing to do on the host as the plan found it. The run does not rely on these marks, and checks every step again.
 *
 * @param foreignSteps the steps of other shards that can notify a handler. They already have their marks.
 */
export function describeProcedurePlan(
  procedure: string,
  { plan, others }: PlanningResult,
  foreignSteps: readonly PlannedInstance[] = [],
): Plan {
  const idle = findIdleInstances(others, foreignSteps);
  const instances = new Map(others.map((instance) => [instance.subject.address, instance]));
  const describe = (change: PlannedChange): PlannedChange => {
    const instance = instances.get(change.address)!;
    const decision = unmarkIdle(change.decision);
    return {
      ...change,
      condition: getCondition(instance),
      decision: idle.has(instance) ? markIdle(decision) : decision,
    };
  };
  return { ...plan, procedure, changes: plan.changes.map(describe) };
}

/** Returns whether `when` is false, or undefined if it depends on the result of an earlier step. */
const isSkipped = ({ config }: PlannedInstance): boolean | undefined =>
  isSkippedByCondition(getFields(config)!);

function getCondition(instance: PlannedInstance): ProcedureCondition {
  const phase = getPhase(instance);
  if (phase === "before") return "before_change";
  if (phase === "on_error" || phase === "finally") return phase;
  if (instance.subject.role === "handler") return "notified";
  if (isSkipped(instance) === undefined) return "when";
  return isUpToDate(instance.decision) ? "outdated" : "always";
}

function findIdleInstances(
  instances: readonly PlannedInstance[],
  foreignSteps: readonly PlannedInstance[],
): ReadonlySet<PlannedInstance> {
  const idle = new Set<PlannedInstance>();
  const changing: PlannedInstance[] = [];
  const changingHosts = new Set<string | undefined>();
  for (const instance of instances) {
    const { subject, decision, type } = instance;
    if (subject.role === "handler" || getPhase(instance) === "before" || isSkipped(instance)) continue;
    const onlyReads = type.name === "conn3x_facts" || isLiveReadType(type.name);
    if (onlyReads || (isUpToDate(decision) && !changingHosts.has(subject.host))) idle.add(instance);
    else if (!leavesHostUnchanged(type.name)) {
      changing.push(instance);
      changingHosts.add(subject.host);
    }
  }
  const checks = instances.filter(
    (one) => leavesHostUnchanged(one.type.name) && !idle.has(one) && !isSkipped(one),
  );
  const foreign = foreignSteps.filter((step) => !isIdle(step.decision) && !isSkipped(step));
  const notifiers = indexByResource([...changing, ...checks, ...foreign]);
  for (const handler of instances.filter(({ subject }) => subject.role === "handler")) {
    if (findReferencedInstances(handler, notifiers).length === 0) idle.add(handler);
    else changing.push(handler);
  }
  const windows = findMaintenanceWindows(instances);
  const entered = new Set(
    changing.flatMap(
      (instance) => windows.get(instance.subject.host)?.filter(({ watches }) => watches(instance)) ?? [],
    ),
  );
  for (const window of [...windows.values()].flat())
    if (!entered.has(window)) for (const action of window.before) idle.add(action);
  return idle;
}
