/**
 * @module Stops the hosts whose plan rests on the result of a read that has changed during the apply (rule L2). A step
 * whose plan still holds with the new result is applied as usual.
 */

import {
  type Diagnostic,
  errorDiagnostic,
  hasErrors,
  warningDiagnostic,
} from "../../diagnostics/diagnostic.ts";
import { findContradiction } from "../../revision/plan-consistency.ts";
import { isSkippedByCondition } from "../../revision/skipped-instances.ts";
import { memoize } from "../../values/memoize.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import { displayName } from "../../values/step-name.ts";
import type { Value } from "../../values/value.ts";
import type { LoadedResource } from "../evaluate/load-configuration.ts";
import type { InstanceBindings } from "../evaluate/names/instance-bindings.ts";
import type { ResourceValueStore } from "../evaluate/names/resource-value-store.ts";
import { expandByHost } from "../evaluate/resources/expand-by-host.ts";
import {
  getInstanceBindings,
  hasKey,
  type InstanceExpansion,
  listInstanceKeys,
} from "../evaluate/resources/instance-expansion.ts";
import { getInstanceSubject } from "../evaluate/resources/instance-identity.ts";
import { getRevision } from "../plan/idle-revisions.ts";
import { evaluateInstanceConfig } from "../plan/instance-config.ts";
import { withInstanceLocation } from "../plan/instance-diagnostics.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import type { PlanningResult } from "../plan/planning-result.ts";
import { type ApplyContext, locateDiagnostics, reportAll } from "./apply-context.ts";

/** Records that a read has another result than in the plan. */
export function recordOutdatedRead(context: ApplyContext, read: PlannedInstance): void {
  context.failureTracker.recordOutdatedRead(read);
  // A shard without any later change does not check its hosts.
  if (context.shard !== undefined) reportAll(context, locateDiagnostics(read, [uncheckedUsersWarning]));
}

/**
 * Returns the error that prevents the apply of an instance, if its own plan or that of an earlier unchanged step on its
 * host is outdated. Such a step may be an assertion, or a file that this instance needs.
 */
export async function checkOutdatedReads(
  context: ApplyContext,
  instance: PlannedInstance,
): Promise<Diagnostic | undefined> {
  const earlier = new Set(instance.loaded!.allPredecessors);
  const onHost = groupByHost(context.decided).get(instance.subject.host) ?? [];
  const unchanged = onHost.filter(
    ({ resource, decision }) => decision.action === "none" && earlier.has(resource),
  );
  return findFirstError(context, [...unchanged, instance]);
}

/** Reports the hosts with an outdated step that no later change has checked. Call it after the last task. */
export async function reportOutdatedReads(context: ApplyContext): Promise<void> {
  const { failureTracker, decided } = context;
  if (failureTracker.outdatedReads.size === 0) return;
  const missing = findMissingInstances(context);
  for (const [host, instances] of groupByHost(decided)) {
    if (instances.some((instance) => failureTracker.blocksHost(instance))) continue;
    const error = (await findFirstError(context, instances)) ?? missing.get(host);
    if (error !== undefined) reportAll(context, [error]);
  }
}

/** Returns the instances of each host. An unselected instance has not been planned, so it cannot be outdated. */
const groupByHost = memoize(({ others, isSelected }: PlanningResult) =>
  Map.groupBy(
    others.filter(({ resource, subject }) => isSelected(resource, subject)),
    ({ subject }) => subject.host,
  ),
);

/** Returns an error for each host on which an outdated read has added a key to the `for_each` of a step. */
function findMissingInstances(context: ApplyContext): ReadonlyMap<string | undefined, Diagnostic> {
  const { expansions, isSelected } = context.decided;
  const errors = new Map<string | undefined, Diagnostic>();
  for (const [address, planned] of expansions) {
    const loaded = context.loaded.resources.get(address)!;
    const read = findOutdatedRead(context, loaded);
    const current = read === undefined ? undefined : expandAgain(context, loaded);
    if (read === undefined || current === undefined) continue;
    for (const key of listInstanceKeys(current)) {
      const subject = getInstanceSubject(loaded.resource, address, key, current);
      if (hasKey(planned, key) || !isSelected(address, subject)) continue;
      const error = outdatedResultError(displayName(subject), read);
      errors.getOrInsert(subject.host, withInstanceLocation(subject, loaded.resource, error));
    }
  }
  return errors;
}

async function findFirstError(
  context: ApplyContext,
  instances: readonly PlannedInstance[],
): Promise<Diagnostic | undefined> {
  for (const instance of instances) {
    const read = findOutdatedRead(context, instance.loaded!);
    if (read === undefined || (await isPlanValid(context, instance))) continue;
    return locateDiagnostics(instance, [outdatedResultError(displayName(instance.subject), read)])[0];
  }
  return undefined;
}

/** Returns the name of an outdated read that a resource uses, either in its settings or in its `for_each`. */
const findOutdatedRead = ({ failureTracker }: ApplyContext, { uses }: LoadedResource): string | undefined =>
  uses.map((resource) => failureTracker.outdatedReads.get(resource)).find(Boolean);

/** Checks whether the current values lead to the plan of an instance. An unknown value contradicts nothing. */
async function isPlanValid(context: ApplyContext, instance: PlannedInstance): Promise<boolean> {
  const { loaded, existing, decision, type, priorPrivate } = instance;
  const self = findCurrentBindings(context, instance);
  if (self === undefined) return false;
  const input = { loaded: loaded!, self, refreshed: existing };
  const evaluated = evaluateInstanceConfig(input, context.scopes, [], (found) => !hasErrors(found));
  if (evaluated === undefined) return false;
  const { config, marks } = evaluated;
  if (isDisabled(config) && isDisabled(instance.config)) return true;
  if (decision.action !== "none") return !contradicts(config, instance.config);
  if (!isWhollyKnown(config)) return true;
  // An unchanged instance does not keep its configuration, and only its kind can compare the settings with the object.
  const { decision: now, planned } = await context.provider.planResource({
    type: type.name,
    config,
    prior: existing!.object,
    priorPrivate,
    cover: null,
    isFinal: true,
    sensitivePaths: marks.map(({ path }) => path),
  });
  const keepsRevision = typeof getRevision(planned)?.data === "string";
  return keepsRevision || now.reasons.every(({ kind }) => kind === "invalidated");
}

/** Returns the current `each` of an instance, or undefined if the `for_each` of its step no longer has its key. */
function findCurrentBindings(
  context: ApplyContext,
  { loaded, self, key }: PlannedInstance,
): InstanceBindings | undefined {
  const expansion = expandAgain(context, loaded!);
  if (expansion === undefined) return self;
  return hasKey(expansion, key) ? getInstanceBindings(expansion, key) : undefined;
}

const getExpansionCache = memoize(
  (_: ResourceValueStore) => new Map<string, { version: number; expansion: InstanceExpansion | undefined }>(),
);

/**
 * Evaluates a step's own `for_each` with the current values, and returns undefined if it has none or is invalid. The
 * result covers all hosts, so it is reused until a value changes.
 */
function expandAgain(
  { scopes, values }: ApplyContext,
  { resource, module, uses }: LoadedResource,
): InstanceExpansion | undefined {
  if (!resource.origin?.ownKeys) return undefined;
  const cache = getExpansionCache(values);
  const version = uses.reduce((sum, used) => sum + values.version(used), 0);
  const cached = cache.get(resource.address);
  if (cached?.version === version) return cached.expansion;
  const { expansion } = expandByHost(resource, scopes.scope({}, undefined, module), () => []);
  cache.set(resource.address, { version, expansion });
  return expansion;
}

const isDisabled = (config: Value): boolean => isSkippedByCondition(getFields(config)!) === true;

const contradicts = (config: Value, planned: Value): boolean =>
  [...getFields(config)!].some(
    ([name, value]) =>
      isWhollyKnown(value) && findContradiction(getFields(planned)!.get(name)!, value) !== undefined,
  );

const uncheckedUsersWarning = warningDiagnostic(
  "read-outdated",
  "Result changed during the apply",
  "The result of this step has changed since the plan. If other hosts use it, apply again to update them.",
);

const outdatedResultError = (step: string, read: string): Diagnostic =>
  errorDiagnostic(
    "read-outdated",
    "Result changed during the apply",
    `${step} was planned with the result of ${read}, but the result has changed since then. Apply again to use the new result. If an earlier step changes it regularly, set known_in_plan = false on the read.`,
  );
