/** @module Merges the plans of all shards into the plan that a single process would have shown. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { DiagnosticCollector } from "../../engine/evaluate/diagnostic-collector.ts";
import type { Plan, PlannedChange } from "../../engine/plan.ts";
import { type AggregateCheckResult, combineStatuses } from "../../engine/state/check-results.ts";
import { compareKeys } from "../../engine/state/write-state.ts";
import { getResourceAddress } from "../../engine/step-address.ts";
import { compareText } from "../../values/set-order.ts";

/** The resource addresses in the order in which a plan lists their deletions, and their other changes. */
export type ChangeOrder = Readonly<Record<"deletes" | "others", readonly string[]>>;

/** Deposed objects follow the current objects of their resource. */
const compareInstances = (a: PlannedChange, b: PlannedChange): number =>
  Number(a.deposed !== undefined) - Number(b.deposed !== undefined) || compareKeys(a.key, b.key);

/** Sorts changes by resource and key, with the deletions first. Resources without a position come last, by address. */
export function sortChanges(changes: readonly PlannedChange[], order: ChangeOrder): readonly PlannedChange[] {
  const sort = (isDelete: boolean, resources: readonly string[]) => {
    const selected = changes.filter(({ decision }) => (decision.action === "delete") === isDelete);
    const groups = Map.groupBy(selected, getResourceAddress);
    return [...new Set([...resources, ...[...groups.keys()].sort(compareText)])].flatMap(
      (resource) => groups.get(resource)?.toSorted(compareInstances) ?? [],
    );
  };
  return [...sort(true, order.deletes), ...sort(false, order.others)];
}

/** Removes the repetitions of diagnostics that several shards have reported. */
export function mergeDiagnostics(diagnostics: readonly Diagnostic[]): readonly Diagnostic[] {
  const merged = new DiagnosticCollector();
  merged.reportAll(diagnostics);
  return merged.all;
}

/**
 * Merges the plans of the shards.
 *
 * @param plans the plans, starting with that of the root shard, which has the outputs and the data sources
 * @param diagnostics the warnings about the fleet as a whole
 */
export function mergePlans(
  plans: readonly Plan[],
  { order, rollouts, coverage }: Pick<Plan, "rollouts" | "coverage"> & { readonly order: ChangeOrder },
  diagnostics: readonly Diagnostic[],
): Plan {
  const { rollouts: _, coverage: __, ...root } = plans[0]!;
  const checks = mergeChecks(plans.flatMap((plan) => plan.checks ?? []));
  const merge = (select: (plan: Plan) => readonly PlannedChange[]) =>
    sortChanges(plans.flatMap(select), order);
  return {
    ...root,
    changes: withForeignDependants(merge(({ changes }) => changes)),
    diagnostics: mergeDiagnostics([...plans.flatMap((plan) => plan.diagnostics), ...diagnostics]),
    stateChanged: plans.some(({ stateChanged }) => stateChanged),
    ...(rollouts && { rollouts }),
    ...(coverage && { coverage, isPartial: true, leftOut: merge(({ leftOut = [] }) => leftOut) }),
    ...(root.surveys && { surveys: plans.flatMap(({ surveys = [] }) => surveys) }),
    ...(checks.length > 0 && { checks }),
  };
}

/** Adds the dependants in other shards to each replaced instance. Only the shard of a dependant knows the reference. */
function withForeignDependants(changes: readonly PlannedChange[]): readonly PlannedChange[] {
  const references = changes.flatMap(({ address: dependant, decision: { dependencies = [] } }) =>
    dependencies.flatMap(({ address, action }) => (action === "replace" ? { address, dependant } : [])),
  );
  const byReplaced = Map.groupBy(references, ({ address }) => address);
  return changes.map((change) => {
    const found = change.deposed === undefined ? byReplaced.get(change.address) : undefined;
    if (found === undefined) return change;
    const dependants = new Set([...(change.dependants ?? []), ...found.map(({ dependant }) => dependant)]);
    return { ...change, dependants: [...dependants].sort(compareText) };
  });
}

/** Every shard lists every checkable object, but has results only for its own instances and for the variables. */
function mergeChecks(checks: readonly AggregateCheckResult[]): readonly AggregateCheckResult[] {
  return [...Map.groupBy(checks, ({ address }) => address).values()].map((parts) => {
    const results = new Map(parts.flatMap(({ instances }) => instances).map((one) => [one.address, one]));
    const instances = [...results.values()].sort((a, b) => compareKeys(a.address, b.address));
    return instances.length === 0
      ? parts[0]!
      : { ...parts[0]!, instances, status: combineStatuses(instances) };
  });
}
