/** @module Detects drift by comparing the hosts with the last applied values. It never locks or modifies the state. */

import type { Configuration } from "../../compiler/index.ts";
import type { Provider } from "../../core/index.ts";
import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { parseDriftPolicy } from "../../revision/drift-policy.ts";
import type { UnmanagedCheckRequest } from "../../survey/report/host-findings.ts";
import { type InstanceKey, instanceAddress } from "../../values/address.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import { getInstanceSubject } from "../evaluate/resources/instance-identity.ts";
import type { ShardBoundary } from "../evaluate/resources/shard-boundary.ts";
import type { VariableInput } from "../evaluate/variables/input-value.ts";
import type { EventSink } from "../event.ts";
import { isHostFailure } from "../plan/failed-hosts.ts";
import { loadWithHostData } from "../plan/read-host-data.ts";
import type { ShardPlanning } from "../plan/shard-planning.ts";
import { createLoginLookup } from "../plan/ssh-settings-lookup.ts";
import { withConfiguredDrift } from "../plan/stored/classify-drift.ts";
import { configuredInstances } from "../plan/stored/configured-instances.ts";
import { addMissingInstances, type MissingInstancePredicate } from "../plan/stored/missing-instances.ts";
import { applyCountMoves, applyMovedBlocks, collectMovedBlocks } from "../plan/stored/moved-blocks.ts";
import { withPendingReasons } from "../plan/stored/pending-work.ts";
import { getLastAppliedObject, type RefreshedInstances, refresh } from "../plan/stored/refresh.ts";
import { refreshOnlyPlan } from "../plan/stored/refresh-only.ts";
import { findRunOnceHosts, keepRunOnceHosts, type RunOnceHosts } from "../plan/stored/run-once-hosts.ts";
import type { Plan } from "../plan.ts";
import { createSelection, type InstanceSelection, registerConfiguredInstances } from "../select/selection.ts";
import type { RunFilterOptions } from "../select/selection-options.ts";
import { peekState } from "../state/read-without-lock.ts";
import { checkNotSharded } from "../state/sharded-marker.ts";
import { MutableState, type StateFile, type StateResource } from "../state/state.ts";
import type { StateLocation } from "../state/state-backend.ts";
import type { UnfinishedChanges } from "../state/unfinished-changes.ts";
import { prepareProvider } from "./prepare-provider.ts";

/**
 * The options for drift detection. Filters such as `-target` limit it to the matching instances and their dependencies.
 */
export interface DriftOptions extends RunFilterOptions {
  readonly configuration: Configuration;
  readonly provider: Provider;
  /** The values of input variables, lowest precedence first. */
  readonly variables: readonly VariableInput[];
  readonly statePath: StateLocation;
  readonly events: EventSink;
  /** Whether to return a plan despite the errors that hosts have caused. */
  readonly keepsGoing?: boolean | undefined;
  /** Set if a drift check also surveys its hosts for unmanaged objects. */
  readonly survey?: UnmanagedCheckRequest | undefined;
  /** Restricts the check to one shard of a fleet. */
  readonly shard?: ShardBoundary & Pick<ShardPlanning, "unmatched">;
  /** The hosts of a sharded run, which the state of one shard does not show. */
  readonly runOnceHosts?: RunOnceHosts | undefined;
  /** Returns the errors that prevent the check, before any host is read. */
  readonly checkState?: (state: StateFile) => Plan["diagnostics"];
}

/**
 * Reads the hosts and returns a `refresh-only` plan whose changes contain the drift. The plan is undefined after an
 * error.
 */
export async function detectDrift(
  options: DriftOptions,
): Promise<{ readonly plan: Plan | undefined; readonly diagnostics: Plan["diagnostics"] }> {
  const { configuration, provider, events, shard } = options;
  const problems = new DiagnosticCollector();
  const failure = () => ({ plan: undefined, diagnostics: problems.all });
  const planTime = new Date();
  const stateless = await loadWithHostData(options, planTime, problems);
  if (options.keepsGoing && problems.failedHosts.size > 0) {
    const rest = await detectDrift({
      ...options,
      failed: [...(options.failed ?? []), ...problems.failedHosts],
    });
    const diagnostics = [...problems.all.filter(isHostFailure), ...rest.diagnostics];
    return { plan: rest.plan && { ...rest.plan, diagnostics }, diagnostics };
  }
  const { file, begun, problem } = await peekState(options.statePath);
  const loaded =
    problems.failed || file === undefined
      ? stateless
      : keepRunOnceHosts(stateless, options.runOnceHosts ?? findRunOnceHosts(stateless, file, begun));
  await prepareProvider(loaded, options, problems, { listUses: () => [], checksLogins: false });
  const refusal = problem ?? (configuration.fleet === undefined ? checkNotSharded(file) : undefined);
  if (refusal !== undefined) problems.report(refusal);
  else if (file !== undefined) problems.reportAll(options.checkState?.(file) ?? []);
  if (problems.failed || file === undefined) return failure();
  const state = new MutableState(file);
  const selection = createSelection(options, loaded, state, "refresh-only");
  const chosen = selectStoredResources(state.resources, loaded, selection);
  (shard?.unmatched ?? problems).reportAll(selection.unknownNames());
  if (problems.failed) return failure();
  const logins = createLoginLookup(loaded);
  const refreshed = await refresh(
    { loaded, provider, resources: chosen, reads: () => true, logins, events, isFinal: true },
    problems,
  );
  // A check changes nothing, so it reports the objects of a failed host as unread, like those of an unreachable one.
  const isTolerated = (one: Diagnostic) => options.keepsGoing && one.host !== undefined && isHostFailure(one);
  const hasFailed = () => hasErrors(problems.all.filter((one) => !isTolerated(one)));
  if (hasFailed()) return failure();
  const stored = listStoredAddresses(state, loaded);
  const isMissing: MissingInstancePredicate = (resource, subject) =>
    !stored.has(subject.address) && selection.includes(resource, subject);
  const plan = selection.narrow(await buildDriftPlan(refreshed, loaded, isMissing, problems.all, begun));
  if (options.survey === undefined) return { plan, diagnostics: problems.all };
  const { surveyHosts } = await import("../inspect/survey-hosts.ts");
  const decoding = { loaded, provider, resources: state.resources, reads: () => false, logins, events };
  const surveyed = await surveyHosts(plan, options.survey, {
    ...{ loaded, provider, selected: refreshed },
    stored: selection.isPartial ? await refresh(decoding, problems) : refreshed,
  });
  problems.reportAll(surveyed.diagnostics);
  const diagnostics = problems.all;
  return hasFailed() ? failure() : { plan: { ...surveyed.plan, diagnostics }, diagnostics };
}

/**
 * Returns the addresses of all instances in the state after applying `moved` blocks. Errors in those blocks are
 * ignored, because a plan reports them.
 */
function listStoredAddresses(stored: MutableState, loaded: LoadedConfiguration): ReadonlySet<string> {
  const { state } = applyCountMoves(
    applyMovedBlocks(stored, collectMovedBlocks(loaded.configuration), new DiagnosticCollector()),
    loaded,
  );
  return new Set(
    [...state.resources].flatMap(([resource, { instances }]) =>
      [...instances.keys()].map((key) => instanceAddress(resource, key)),
    ),
  );
}

/**
 * Filters the resources in the state by options such as `-target` and `-limit`. These options may also refer to
 * instances that are in the configuration but not yet in the state.
 */
function selectStoredResources(
  stored: MutableState["resources"],
  loaded: LoadedConfiguration,
  selection: InstanceSelection,
): ReadonlyMap<string, StateResource> {
  if (!selection.isPartial) return stored;
  const includes = (address: string, key: InstanceKey): boolean =>
    selection.includes(address, getInstanceSubject(loaded.resources.get(address)?.resource, address, key));
  registerConfiguredInstances(selection, loaded);
  return new Map(
    [...stored].map(([address, resource]) => [
      address,
      { ...resource, instances: new Map([...resource.instances].filter(([key]) => includes(address, key))) },
    ]),
  );
}

/**
 * Converts refresh results into a `refresh-only` plan whose changes contain the differences from the last apply, and the
 * pending work.
 *
 * @param begun the unfinished changes in the journal, if there is one
 */
export async function buildDriftPlan(
  refreshed: RefreshedInstances,
  loaded: LoadedConfiguration,
  isMissing: MissingInstancePredicate,
  diagnostics: Plan["diagnostics"],
  begun?: UnfinishedChanges,
): Promise<Plan> {
  const plan = refreshOnlyPlan(withLastAppliedBaseline(refreshed), loaded, diagnostics);
  const drift = await withConfiguredDrift(
    { ...plan, changes: plan.changes.map(withoutIgnoredDrift) },
    loaded,
  );
  const configured = configuredInstances(drift, loaded);
  return addMissingInstances(withPendingReasons(drift, configured, refreshed, begun), configured, isMissing);
}

/**
 * Makes drift detection compare against the last applied values instead of the last refreshed values. Otherwise a
 * refresh would hide drift by saving it to the state.
 */
const withLastAppliedBaseline = (refreshed: RefreshedInstances): RefreshedInstances =>
  new Map(
    [...refreshed].map(([address, instances]) => [
      address,
      new Map(
        [...instances].map(([key, instance]) => [
          key,
          { ...instance, before: getLastAppliedObject(instance) },
        ]),
      ),
    ]),
  );

/** Removes the settings listed in `drift.ignore` from the drift reported for a resource instance. */
function withoutIgnoredDrift(change: Plan["changes"][number]): Plan["changes"][number] {
  const fields = change.before.data;
  if (!isEntries(fields)) return change;
  const { ignore } = parseDriftPolicy(fields);
  if (ignore.size === 0) return change;
  const drift = change.decision.drift.filter(({ path: [step] }) => {
    return step === undefined || !("attribute" in step) || !ignore.has(step.attribute);
  });
  return { ...change, decision: { ...change.decision, drift } };
}
