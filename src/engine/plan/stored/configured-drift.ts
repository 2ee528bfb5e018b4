/**
 * @module Determines which changes on a host count as drift. A change counts if an apply would revert it, or would do
 * so without `drift { mode = "warn" }`. The planner's logic is reused, so drift reports always agree with plans.
 */
import { findRevertedSettings } from "../../../core/index.ts";
import { getRootName } from "../../../revision/object-comparison.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import { applyIgnoreChanges } from "../ignored-changes.ts";
import { type ConfiguredInstance, configuredInstances } from "./configured-instances.ts";

/**
 * Removes the differences that a normal plan would not revert from a refresh-only plan, without contacting any host. If
 * an instance's configuration is missing or cannot be evaluated, all of its differences are kept.
 *
 * @param plan a refresh-only plan, in which `before` is the expected object and `after` is the actual object. Plans of
 *   other modes are returned unchanged.
 */
export async function withConfiguredDrift(plan: Plan, loaded: LoadedConfiguration): Promise<Plan> {
  if (plan.mode !== "refresh-only" || !plan.changes.some(hasDrift)) return plan;
  const instances = configuredInstances(plan, loaded);
  const changes: PlannedChange[] = [];
  // The changes are processed sequentially because each of them may open local files.
  for (const change of plan.changes) {
    const configured = hasDrift(change) ? instances.get(change.address) : undefined;
    changes.push(configured === undefined ? change : await filterDrift(change, configured));
  }
  return { ...plan, changes };
}

const hasDrift = ({ decision }: PlannedChange): boolean => decision.drift.length > 0;

async function filterDrift(
  change: PlannedChange,
  { resource: { lifecycle, type }, evaluate }: ConfiguredInstance,
): Promise<PlannedChange> {
  const written = evaluate();
  if (written === undefined) return change;
  const prior = unmarkDeep(change.after).value;
  const { ignoreChanges } = lifecycle;
  const config = applyIgnoreChanges(type.schema, unmarkDeep(written).value, prior, ignoreChanges);
  const names = await findRevertedSettings(
    change.type,
    { config, prior, lastApplied: unmarkDeep(change.before).value },
    ignoreChanges === "all" ? Object.keys(type.schema.attributes) : ignoreChanges.map(getRootName),
  );
  if (names === undefined) return change;
  const drift = change.decision.drift.filter(({ path }) => names.has(getRootName(path)));
  const reasons = drift.length === 0 ? [] : change.decision.reasons;
  return { ...change, decision: { ...change.decision, drift, reasons } };
}
