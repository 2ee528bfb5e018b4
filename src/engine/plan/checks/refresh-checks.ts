/**
 * @module Evaluates checks and conditions in a refresh-only run. Failures are only warnings, because such a run does
 * not change any hosts.
 */

import { isNull } from "../../../values/value.ts";
import type { DiagnosticCollector } from "../../evaluate/diagnostic-collector.ts";
import type { LoadedResource } from "../../evaluate/load-configuration.ts";
import { ResourceValueStore } from "../../evaluate/names/resource-value-store.ts";
import { createScopeFactory, type ScopeFactory } from "../../evaluate/names/scope-factory.ts";
import {
  expandResource,
  getInstanceBindings,
  listInstanceKeys,
} from "../../evaluate/resources/instance-expansion.ts";
import { getInstanceSubject } from "../../evaluate/resources/instance-identity.ts";
import type { CheckResult } from "../../state/check-results.ts";
import { markedObject } from "../planned-instance.ts";
import type { PlanningOptions } from "../planning-state.ts";
import { hasGlobalValues } from "../shard-planning.ts";
import type { RefreshedInstances } from "../stored/refresh.ts";
import { evaluateCheckBlocks, variableCheckResults } from "./checks.ts";
import {
  conditionErrors,
  plannedCheckResult,
  unmetPostconditions,
  unmetPreconditions,
} from "./instance-conditions.ts";
import { evaluateOutputConditions } from "./output-conditions.ts";

type RefreshCheckOptions = Pick<PlanningOptions, "loaded" | "selection" | "shard"> & {
  readonly refreshed: RefreshedInstances;
};

/** Evaluates the selected checks and conditions against the refreshed objects and returns their results. */
export function evaluateRefreshChecks(
  options: RefreshCheckOptions,
  problems: DiagnosticCollector,
): readonly CheckResult[] {
  const { loaded, selection } = options;
  const values = new ResourceValueStore();
  const warn = (problem: Parameters<DiagnosticCollector["report"]>[0]) =>
    problems.report({ ...problem, severity: "warning" });
  const scopes = createScopeFactory(loaded.evalContext, values, warn);
  const instances = [...loaded.resources.values()].flatMap((resource) =>
    registerObservedInstances(resource, options, values, scopes),
  );
  const found = [
    ...instances.flatMap((instance) => checkInstance(instance, scopes)),
    ...(selection.isPartial || !hasGlobalValues(options)
      ? []
      : [...evaluateCheckBlocks(scopes, loaded), ...evaluateOutputConditions(scopes, loaded)]),
  ];
  for (const { diagnostics } of found) for (const problem of diagnostics) warn(problem);
  return [...found, ...variableCheckResults(scopes, loaded)];
}

type RefreshOnlyInstance = ReturnType<typeof registerObservedInstances>[number];

/**
 * Makes a resource's refreshed values available to expressions, and returns the instances that this run targets.
 * Returns an empty list if `count` or `for_each` cannot be evaluated.
 */
function registerObservedInstances(
  loaded: LoadedResource,
  { refreshed, selection }: RefreshCheckOptions,
  values: ResourceValueStore,
  scopes: ScopeFactory,
) {
  const { resource, type, module } = loaded;
  const { address } = resource;
  const { expansion } = expandResource(resource, scopes.scope({}, undefined, module));
  if (expansion === undefined) return [];
  values.declare(address, expansion, type.objectType);
  return listInstanceKeys(expansion).flatMap((key) => {
    const stored = refreshed.get(address)?.get(key);
    const exists = stored !== undefined && !isNull(stored.object);
    const object = exists ? markedObject(type, stored.object, stored.marks) : undefined;
    if (object !== undefined) values.set(address, key, object);
    const subject = stored?.subject ?? getInstanceSubject(resource, address, key, expansion);
    return selection.includes(address, subject)
      ? [{ loaded, self: getInstanceBindings(expansion, key), subject, object }]
      : [];
  });
}

function checkInstance({ loaded, self, subject, object }: RefreshOnlyInstance, scopes: ScopeFactory) {
  const { address } = subject;
  const unmet = [
    ...unmetPreconditions(loaded, self, scopes),
    ...(object === undefined ? [] : unmetPostconditions(loaded, self, object, scopes)),
  ];
  const result = plannedCheckResult(loaded, address, unmet);
  if (result === undefined) return [];
  // Postconditions cannot be evaluated for a missing object, so their result is unknown.
  const isUndetermined =
    object === undefined && loaded.lifecycle.postconditions.length > 0 && result.status === "pass";
  const diagnostics = conditionErrors(unmet).map((problem) => ({ address, ...problem }));
  return [{ ...result, ...(isUndetermined ? { status: "unknown" as const } : {}), diagnostics }];
}
