/** @module Fetches the content of replacements on their hosts before anything is deleted (rule X14). */

import { setTimeout as delay } from "node:timers/promises";
import { listReadPaths } from "../../core/index.ts";
import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { memoize } from "../../values/memoize.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import { listEarlierResources } from "../evaluate/hosts/circuit-sequences.ts";
import { withoutSecrets } from "../evaluate/redact-diagnostics.ts";
import { createHostLimiter } from "../plan/host-limiter.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import { type ApplyContext, failInstance, getStopReason } from "./apply-context.ts";
import { buildApplyRequest } from "./apply-instance.ts";
import { reuseOriginalPlan } from "./apply-time-plan.ts";
import { evaluateRetryPolicy } from "./retry-policy.ts";

/**
 * Prefetches the content of the instances that take the place of a deleted object, and of their suppliers. After a
 * failure, the circuit leaves that host unchanged, because its other deletions may also belong to the old version.
 */
export async function prefetchReplacements(
  context: ApplyContext,
  instances: readonly PlannedInstance[],
): Promise<void> {
  const toStepKey = ({ resource, subject }: PlannedInstance) => `${resource} ${subject.host}`;
  const deleting = instances.filter(
    ({ decision: { action, keeps, createFirst } }) =>
      (action === "delete" || action === "replace") && keeps === undefined && !createFirst,
  );
  // A version in a `for_each` key turns the replacement into a deletion and a creation.
  const losingKeys = new Set(deleting.filter(({ decision }) => decision.action === "delete").map(toStepKey));
  const replacements = [
    ...deleting.filter(({ decision }) => decision.action === "replace"),
    ...instances
      .filter((one) => one.decision.action === "create" && losingKeys.has(toStepKey(one)))
      // The error of a failed prefetch names this setting as the way to fetch the content in the step's turn.
      .filter(({ loaded }) => !loaded!.lifecycle.createBeforeDestroy),
  ].filter(({ subject }) => subject.role !== "handler");
  if (replacements.length === 0) return;
  const changing = new Set(
    context.decided.others.filter(({ decision }) => decision.action !== "none").map((one) => one.resource),
  );
  const byHost = Map.groupBy(instances, ({ subject }) => subject.host);
  const limiter = createHostLimiter();
  const start = memoize(async (instance: PlannedInstance): Promise<void> => {
    const earlier = listEarlierResources(context.loaded, instance.loaded!);
    const suppliers = findSuppliers(instance, earlier, byHost.get(instance.subject.host)!);
    if (suppliers.length === 0 && !isWhollyKnown(instance.config)) return;
    await Promise.all(suppliers.map(start));
    const followsChanges = earlier.some((other) => changing.has(other));
    await limiter.run(instance.subject.host, () => prefetch(context, instance, followsChanges));
  });
  await Promise.all(replacements.map(start));
}

/** Returns the earlier instances that create or update a path that an instance reads, such as the download of an archive. */
function findSuppliers(
  { type, planned }: PlannedInstance,
  earlier: readonly string[],
  onHost: readonly PlannedInstance[],
): readonly PlannedInstance[] {
  const paths = listReadPaths(type.schema, planned);
  return onHost.filter(
    (one) =>
      paths.some((path) => path === getFields(one.planned)?.get("id")?.data) &&
      ["create", "update", "replace"].includes(one.decision.action) &&
      earlier.includes(one.resource) &&
      !one.loaded!.lifecycle.createBeforeDestroy,
  );
}

async function prefetch(context: ApplyContext, instance: PlannedInstance, followsChanges: boolean) {
  const { provider, failureTracker, scopes, signal } = context;
  const { attempts = 1, interval } =
    evaluateRetryPolicy(instance, instance.self, scopes, "passed").policy?.retries ?? {};
  const isBlocked = () =>
    failureTracker.isFailedOrSkipped(instance) ||
    (getStopReason(context) ?? failureTracker.getSkipReason(instance, [])) !== undefined;
  const request = buildApplyRequest(context, instance, reuseOriginalPlan(instance));
  for (let attempt = 1; !isBlocked(); attempt++) {
    const { diagnostics = [] } = (await provider.prefetch?.(request, followsChanges)) ?? {};
    if (!hasErrors(diagnostics) || getStopReason(context) !== undefined) return;
    if (attempt >= attempts) {
      failInstance(context, instance, withoutSecrets(diagnostics, instance.planned, instance.marks));
      failureTracker.blockHost(instance, `${instance.subject.address} failed`);
      return;
    }
    await delay(interval, undefined, { signal }).catch(() => undefined);
  }
}
