/**
 * @module Which changes on a host are drift: those that a plan would put back, or would but for `drift { mode = "warn" }`.
 * The plan's own decision is asked, so that the two cannot disagree.
 */
import { settingsPutBack } from "../../../core/index.ts";
import { topName } from "../../../revision/comparison.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import type { Loaded } from "../../evaluate/load.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import { withStored } from "../ignored-changes.ts";
import { type ConfiguredInstance, configuredInstances } from "./configured-instances.ts";

/**
 * No host is asked. Where an instance's configuration is missing or cannot be evaluated, every difference counts.
 *
 * @param plan of mode `refresh-only`: `before` is what was expected, `after` what was found. Any other is returned as it is
 */
export async function withConfiguredDrift(plan: Plan, loaded: Loaded): Promise<Plan> {
  if (plan.mode !== "refresh-only" || !plan.changes.some(hasDrift)) return plan;
  const instances = configuredInstances(plan, loaded);
  const changes: PlannedChange[] = [];
  // One after another: each may open local files.
  for (const change of plan.changes) {
    const configured = hasDrift(change) ? instances.get(change.address) : undefined;
    changes.push(configured === undefined ? change : await narrowed(change, configured));
  }
  return { ...plan, changes };
}

const hasDrift = ({ decision }: PlannedChange): boolean => decision.drift.length > 0;

async function narrowed(
  change: PlannedChange,
  { resource: { lifecycle, type }, evaluate }: ConfiguredInstance,
): Promise<PlannedChange> {
  const written = evaluate();
  if (written === undefined) return change;
  const prior = unmarkDeep(change.after).value;
  const { ignoreChanges } = lifecycle;
  const config = withStored(type.schema, unmarkDeep(written).value, prior, ignoreChanges);
  const names = await settingsPutBack(
    change.type,
    { config, prior, lastApplied: unmarkDeep(change.before).value },
    ignoreChanges === "all" ? Object.keys(type.schema.attributes) : ignoreChanges.map(topName),
  );
  if (names === undefined) return change;
  const drift = change.decision.drift.filter(({ path }) => names.has(topName(path)));
  const reasons = drift.length === 0 ? [] : change.decision.reasons;
  return { ...change, decision: { ...change.decision, drift, reasons } };
}
