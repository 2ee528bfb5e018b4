import { isBarrierAddress } from "../../compiler/index.ts";
import { resourceAddress, splitResourceAddress } from "../../values/address.ts";
import { once } from "../../values/memoize.ts";
import { compareText } from "../../values/set-order.ts";
import { isNull, unknownValue, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { evaluateCheckBlocks, variableCheckResults } from "../plan/checks/checks.ts";
import { listCheckables } from "../plan/checks/configured-checks.ts";
import { conditionResult } from "../plan/checks/instance-conditions.ts";
import { evaluateOutputConditions } from "../plan/checks/output-conditions.ts";
import { excludedHostsError } from "../plan/failed-hosts.ts";
import { evaluateOutputs } from "../plan/outputs.ts";
import { hasGlobalValues } from "../plan/shard-planning.ts";
import { toMovedObject } from "../plan/stored/moved-blocks.ts";
import { refreshedToStateInstance } from "../plan/stored/refresh.ts";
import {
  type AggregateCheckResult,
  type CheckResult,
  groupCheckResults,
  serializeCheckResults,
} from "../state/check-results.ts";
import type { StateOutput } from "../state/state.ts";
import { encodeOutput, outputValue } from "../state/stored-object.ts";
import { type ApplyContext, isRecreated, locateDiagnostics, reportAll } from "./apply-context.ts";
import { storeAppliedInputs } from "./store-applied-inputs.ts";
import { storeBarriers } from "./store-barriers.ts";
import { updateDivisions } from "./update-divisions.ts";

/** Saves the outputs, the check results and the applied inputs after the last task. */
export async function storeFinalResults(context: ApplyContext): Promise<void> {
  const { mode, isPartial = false, coverage } = context.decided.plan;
  if (coverage?.failed && hasGlobalValues(context))
    context.counter.reportAll([excludedHostsError(coverage.failed)]);
  const changesOutputs = mode === "normal" || (mode === "destroy" && !isPartial);
  if (changesOutputs && hasGlobalValues(context)) storeOutputs(context);
  storeChecks(context);
  storeBarriers(context);
  await storeAppliedInputs(context);
  context.store.reencrypt();
}

/** Saves moves, imports and refresh results to the state before any change is applied. */
export function storeRefreshed(context: ApplyContext): void {
  const { decided, store } = context;
  for (const move of decided.moves.values()) {
    const { from, to } = move;
    const unsettled = store.begun.isUpdating(from.resource, from.key);
    for (const object of store.state.objects(from.resource, from.key)) {
      store.remove(from.resource, from.key, object.deposed);
      store.put(to.type, to.name, toMovedObject(object, move), to.module);
    }
    if (unsettled) store.beginUpdate(resourceAddress(to), to.key);
  }
  for (const [address, instances] of decided.interruptedCreates) {
    for (const { key, object } of instances.values()) if (isNull(object)) store.settle(address, key);
  }
  for (const { resource, key, object, stored } of decided.deposed)
    if (isNull(object)) store.remove(resource, key, stored.deposed);
  storeRefreshedInstances(context);
  updateDivisions(context);
}

/** Saves the instances that the refresh changed or imported, and removes those that no longer exist. */
function storeRefreshedInstances({ decided, loaded, store, counter }: ApplyContext): void {
  const changing = once(
    () =>
      new Set(
        decided.others.flatMap(({ decision, existing }) => (decision.action === "none" ? [] : existing)),
      ),
  );
  // An instance that is skipped because of a hold stays in the state, even without its object (rule D1).
  const staying = once(
    () =>
      new Set(
        decided.others.flatMap(({ decision, existing }) =>
          decision.action === "none" && !isNull(existing!.object) ? existing!.stored : [],
        ),
      ),
  );
  // A deleted object stays in the state until its creation begins, which a freeze or a failure can prevent. A hold that
  // is added afterwards would otherwise take the step for a new one.
  const recreated = once(() => Map.groupBy(decided.others.filter(isRecreated), ({ resource }) => resource));
  // An invalid object of an unselected host is left as it is. A run that includes the host reports it.
  const outdated = decided.bypassed.loadOutdated(new DiagnosticCollector());
  for (const instances of [...[...decided.refreshed.values()].map((byKey) => byKey.values()), outdated]) {
    for (const refreshed of instances) {
      const { resource: address, key, type, object, changed, importing } = refreshed;
      if (!changed || (isNull(object) && staying().has(refreshed.stored))) continue;
      if (importing !== undefined) counter.count("imported");
      const { module, name } = splitResourceAddress(address);
      if (isNull(object)) {
        const begun = store.begun.resources.get(address)?.instances.get(key);
        if (
          begun === undefined &&
          recreated()
            .get(address)
            ?.some((one) => one.key === key)
        )
          continue;
        store.remove(address, key);
        // The resource in the state no longer exists on the host, but an interrupted run may have created its
        // replacement. Keep the crash recovery journal entry so that the replacement is still tracked.
        if (begun !== undefined) store.begin(type.name, name, begun, module);
        continue;
      }
      const unsettled = store.begun.isUpdating(address, key);
      const stored = refreshedToStateInstance(refreshed, loaded);
      // As in OpenTofu, a pending change keeps its old dependencies, which order the deletions after a failed run.
      const dependencies = changing().has(refreshed)
        ? mergeDependencies(refreshed.stored.dependencies, stored.dependencies)
        : stored.dependencies;
      store.put(type.name, name, { ...stored, dependencies }, module);
      // If an earlier update was interrupted, keep the instance flagged as partially updated. Only a successful apply
      // may clear that flag, not a refresh.
      if (unsettled) store.beginUpdate(address, key);
    }
  }
}

/** Adds the new dependencies of a pending change, except for barriers. A missing one shows that the handlers are new (rule C16). */
function mergeDependencies(old: readonly string[], configured: readonly string[]): readonly string[] {
  const added = configured.filter((address) => !isBarrierAddress(address));
  return [...new Set([...old, ...added])].sort(compareText);
}

/** Evaluates the outputs and saves them. An output that refers to a failed instance keeps its previous value. */
function storeOutputs(context: ApplyContext): void {
  const { decided, loaded, store, scopes } = context;
  const problems = new DiagnosticCollector();
  const failedOutputs = decided.plan.mode === "destroy" ? [] : findFailedOutputs(context, problems);
  const values: ReadonlyMap<string, Value> =
    decided.plan.mode === "destroy" ? new Map() : evaluateOutputs(scopes, loaded, problems);
  reportAll(context, problems.all);
  const before = store.state.outputs;
  const after = new Map<string, StateOutput>();
  for (const [name, value] of values) {
    if (failedOutputs.includes(name)) {
      if (before.has(name)) after.set(name, before.get(name)!);
      continue;
    }
    const sensitive = loaded.configuration.outputs.get(name)?.sensitive ?? false;
    const output = encodeOutput(value, sensitive) ?? before.get(name);
    if (output !== undefined) after.set(name, output);
  }
  if (!areOutputsEqual(before, after)) store.setOutputs(after);
}

/** Returns the names of outputs whose preconditions fail. These outputs keep their previous values. */
function findFailedOutputs(
  { scopes, loaded }: ApplyContext,
  problems: DiagnosticCollector,
): readonly string[] {
  return evaluateOutputConditions(scopes, loaded).flatMap(({ output, diagnostics }) => {
    problems.reportAll(diagnostics);
    return diagnostics.length > 0 && output !== undefined ? [output] : [];
  });
}

/**
 * Saves the results of checks and conditions. They are re-evaluated after a normal apply, and copied from the plan in
 * other modes.
 */
function storeChecks(context: ApplyContext): void {
  const { decided, store } = context;
  const checks = decided.plan.mode === "normal" ? evaluateChecks(context) : (decided.plan.checks ?? []);
  const text = serializeCheckResults(checks);
  if (!isSameJson(text, store.state.checkResults)) store.setCheckResults(text);
}

function evaluateChecks(context: ApplyContext): readonly AggregateCheckResult[] {
  const { scopes, loaded, decided } = context;
  const isWhole = decided.plan.isPartial !== true;
  const isGlobal = isWhole && hasGlobalValues(context);
  const checkResults = isGlobal ? evaluateCheckBlocks(scopes, loaded) : [];
  reportAll(
    context,
    checkResults.flatMap(({ diagnostics }) => diagnostics),
  );
  const results = [
    ...checkResults,
    ...variableCheckResults(scopes, loaded),
    ...(isGlobal ? evaluateOutputConditions(scopes, loaded) : []),
    ...evaluateInstanceConditions(context),
  ];
  return groupCheckResults(results, listCheckables(loaded), isWhole ? "pass" : "unknown");
}

/**
 * Re-evaluates the preconditions and postconditions of all resource instances. Unchanged instances are included,
 * because their conditions may refer to values that this apply changed.
 */
function evaluateInstanceConditions(context: ApplyContext): readonly CheckResult[] {
  const { decided, scopes, values } = context;
  return decided.others.flatMap((instance) => {
    const { loaded, self, resource, key, subject, type, decision } = instance;
    if (loaded === undefined || instance.conditions === undefined) return [];
    const object = values.instance(resource, key) ?? unknownValue(type.objectType);
    const result = conditionResult(loaded, self, { address: subject.address, object }, scopes);
    if (result === undefined) return [];
    if (decision.action === "none") reportAll(context, locateDiagnostics(instance, result.diagnostics));
    return [result];
  });
}

/** Compares two JSON strings, ignoring whitespace. JSON that was read from a state file is formatted differently. */
export const isSameJson = (a: string, b: string): boolean =>
  a === b || JSON.stringify(JSON.parse(a)) === JSON.stringify(JSON.parse(b));

function areOutputsEqual(a: ReadonlyMap<string, StateOutput>, b: ReadonlyMap<string, StateOutput>): boolean {
  return (
    a.size === b.size && [...a].every(([name, output]) => b.has(name) && isSameOutput(output, b.get(name)!))
  );
}

function isSameOutput(a: StateOutput, b: StateOutput): boolean {
  const [left, right] = [outputValue(a), outputValue(b)];
  return a.sensitive === b.sensitive && left !== undefined && right !== undefined && valuesEqual(left, right);
}
