/**
 * @module Determines which changes on a host count as drift: the changes that an apply would revert, and those that
 * `drift { mode = "warn" }` only warns about. It reuses the planner's logic, so drift reports always agree with plans.
 */
import { findRevertedSettings, type LocalScans } from "../../../core/index.ts";
import { getRootName } from "../../../revision/edits-and-drift.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import { applyIgnoreChanges } from "../ignored-changes.ts";
import { type ConfiguredInstance, configuredInstances } from "./configured-instances.ts";

/**
 * Filters the drift in a refresh-only plan down to the differences that a normal apply would revert. This does not
 * contact any host. If an instance's configuration is missing or cannot be evaluated, all of its differences are kept.
 * @param plan a refresh-only plan, in which `before` is the expected object and `after` is the actual object. Other
 *   plans are returned unchanged.
 */
export async function withConfiguredDrift(plan: Plan, loaded: LoadedConfiguration): Promise<Plan> {
  if (plan.mode !== "refresh-only" || !plan.changes.some(hasDrift)) return plan;
  const instances = configuredInstances(plan, loaded);
  const changes: PlannedChange[] = [];
  // Process the changes one at a time, because evaluating each one may open local files.
  const scans: LocalScans = { localTrees: new Map(), ansibleScans: new Map() };
  for (const change of plan.changes) {
    const configured = hasDrift(change) ? instances.get(change.address) : undefined;
    changes.push(configured === undefined ? change : await filterDrift(change, configured, scans));
  }
  return { ...plan, changes };
}

const hasDrift = ({ decision }: PlannedChange): boolean => decision.drift.length > 0;

async function filterDrift(
  change: PlannedChange,
  { resource: { lifecycle, type }, evaluate }: ConfiguredInstance,
  scans: LocalScans,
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
    scans,
  );
  if (names === undefined) return change;
  const drift = change.decision.drift.filter(({ path }) => names.has(getRootName(path)));
  const reasons = drift.length === 0 ? [] : change.decision.reasons;
  return { ...change, decision: { ...change.decision, drift, reasons } };
}
