/** @module Fetches the content of replacements on their hosts before anything is deleted (rule X14). */

import { setTimeout as delay } from "node:timers/promises";
import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import { listEarlierResources } from "../evaluate/hosts/circuit-sequences.ts";
import { withoutSecrets } from "../evaluate/redact-diagnostics.ts";
import { createHostLimiter } from "../plan/host-limiter.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import { type ApplyContext, failInstance, getStopReason } from "./apply-context.ts";
import { buildApplyRequest } from "./apply-instance.ts";
import { reuseOriginalPlan } from "./apply-time-plan.ts";
import { evaluateRetryPolicy } from "./retry-policy.ts";

/**
 * Prefetches the content of the instances that take the place of a deleted object. After a failure, the circuit leaves
 * that host unchanged, because its other deletions may also belong to the old version.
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
  ].filter(({ subject, config }) => subject.role !== "handler" && isWhollyKnown(config));
  if (replacements.length === 0) return;
  const changing = new Set(
    context.decided.others.filter(({ decision }) => decision.action !== "none").map((one) => one.resource),
  );
  const limiter = createHostLimiter();
  await Promise.all(
    replacements.map((instance) => {
      const followsChanges = listEarlierResources(context.loaded, instance.loaded!).some((other) =>
        changing.has(other),
      );
      return limiter.run(instance.subject.host, () => prefetch(context, instance, followsChanges));
    }),
  );
}

async function prefetch(context: ApplyContext, instance: PlannedInstance, followsChanges: boolean) {
  const { provider, failureTracker, scopes, signal } = context;
  const { count = 1, interval } =
    evaluateRetryPolicy(instance, instance.self, scopes, "passed").attempts ?? {};
  const isBlocked = () =>
    failureTracker.isFailedOrSkipped(instance) ||
    (getStopReason(context) ?? failureTracker.getSkipReason(instance, [])) !== undefined;
  const request = buildApplyRequest(context, instance, reuseOriginalPlan(instance));
  for (let attempt = 1; !isBlocked(); attempt++) {
    const { diagnostics = [] } = (await provider.prefetch?.(request, followsChanges)) ?? {};
    if (!hasErrors(diagnostics) || getStopReason(context) !== undefined) return;
    if (attempt >= count) {
      failInstance(context, instance, withoutSecrets(diagnostics, instance.planned, instance.marks));
      failureTracker.blockHost(instance, `${instance.subject.address} failed`);
      return;
    }
    await delay(interval, undefined, { signal }).catch(() => undefined);
  }
}
