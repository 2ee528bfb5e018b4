/** @module Compares a step with the others on its host once its condition is known, which the plan could not do. */
import { createConflictCheck, type DeclaredInstance, mergeRealNames } from "../../core/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { getDeclaredRoute } from "../../host/login/index.ts";
import { once } from "../../values/memoize.ts";
import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import type { ApplyTimePlan } from "./apply-time-plan.ts";

/** Returns the conflicts of an instance whose condition was unknown in the plan and has turned out to be true. */
export type LateConflictCheck = (instance: PlannedInstance, plan: ApplyTimePlan) => readonly Diagnostic[];

const getHost = ({ planned }: { readonly planned: Value }) => getDeclaredRoute(getPath(planned, at("ssh")));

const isTrue = ({ config }: { readonly config: Value }) => getPath(config, at("when"))?.data === true;

/** @param instances the instances that stay, in dependency order, including the unchanged ones */
export function createLateConflictCheck(instances: readonly PlannedInstance[]): LateConflictCheck {
  const check = createConflictCheck();
  const getUnrecorded = once(() => new Map(Map.groupBy(instances, getHost)));
  return (instance, plan) => {
    if (isTrue(instance) || !isTrue(plan)) return [];
    const host = getHost(plan);
    for (const other of getUnrecorded().get(host) ?? []) check(toDeclared(other));
    getUnrecorded().delete(host);
    return check(toDeclared({ ...instance, planned: plan.planned, marks: plan.marks }));
  };
}

const toDeclared = ({
  type,
  planned,
  loaded,
  existing,
  realNames,
  ...common
}: PlannedInstance): DeclaredInstance => ({
  ...common,
  type: type.name,
  after: planned,
  predecessors: loaded?.allPredecessors,
  range: loaded?.resource.range,
  realNames: mergeRealNames(existing?.realNames, realNames),
});
