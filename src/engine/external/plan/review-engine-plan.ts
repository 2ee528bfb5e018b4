/**
 * @module Passes the plan of OpenTofu or Terraform to `reviewPlan`, and the verdicts to the provider. Handlers are never
 * marked as idle, because only the apply of these engines can skip one (rule C15).
 */
import {
  type Change,
  mergeRealNames,
  omitClaimedWarnings,
  type PlanReview,
  reviewPlan,
  withDeliveredFiles,
} from "../../../core/index.ts";
import { type Diagnostic, hasErrors } from "../../../diagnostics/diagnostic.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { withoutSecrets } from "../../evaluate/redact-diagnostics.ts";
import { withInstanceLocation } from "../../plan/instance-diagnostics.ts";
import { describeRetentions } from "../../plan/objects/retained-object-warnings.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import { getResourceAddress } from "../../step-address.ts";
import type { ProviderSideChannel } from "../provider/provider-side-channel.ts";

type Resources = Pick<LoadedConfiguration, "resources">;

/**
 * Returns the plan with its final decisions, and the errors that prevent its apply.
 *
 * @param excluded the changes of the whole configuration that options such as `-step` exclude from the run. Their
 *   configured objects count as declared, or their stored objects in a destroy run.
 */
export async function reviewEnginePlan(
  plan: Plan,
  log: ProviderSideChannel,
  loaded: Resources,
  excluded: Plan["changes"] = [],
): Promise<{ readonly plan: Plan; readonly errors: readonly Diagnostic[] }> {
  const changes = await withDeliveredFiles(
    plan.changes.map((one) => toChange(one, log, loaded)),
    log,
  );
  const unselected = excluded.map(
    (one): Change => ({
      ...toChange(plan.mode === "destroy" ? { ...one, after: one.before } : one, log, loaded),
      outside: "unselected",
    }),
  );
  const review = reviewPlan([...changes, ...unselected], "external");
  if (hasErrors(review.conflicts)) return { plan, errors: review.conflicts };
  for (const [{ type, before, subject }, { retention, kept, decision }] of review.verdicts) {
    if (decision.runEvidence?.obstacle) log.approved.evidence.set(subject.address, decision.runEvidence);
    if (retention !== undefined) log.keep(type, before, decision.keeps!);
    if (kept !== undefined) log.keepParts(type, before, kept);
  }
  const errors = changes.flatMap((change, i) => {
    const found = review.verdicts.get(change)?.errors;
    return (found === undefined ? [] : withoutSecrets(found, change.after, change.marks)).map((error) =>
      withInstanceLocation(plan.changes[i]!, loaded.resources.get(change.resource)?.resource, error),
    );
  });
  return { plan: applyReview(plan, changes, review, log), errors };
}

/** Marks the changes of a saved plan that do nothing on their host. */
export function reviewSavedPlan(plan: Plan, log: ProviderSideChannel, loaded: Resources): Plan {
  const changes = plan.changes.map((one) => toChange(one, log, loaded));
  return applyReview(plan, changes, reviewPlan(changes, "final"), log);
}

/** Drops the engine's warnings that blame the object of a stored instance of its plan. */
export const withoutClaimedWarnings = (
  diagnostics: readonly Diagnostic[],
  { changes }: Plan,
): readonly Diagnostic[] =>
  omitClaimedWarnings(diagnostics, () =>
    changes.map(({ address, type, before }) => ({ address, type, object: unmarkDeep(before).value })),
  );

const applyReview = (
  plan: Plan,
  changes: readonly Change[],
  review: PlanReview,
  { approved }: ProviderSideChannel,
): Plan => ({
  ...plan,
  changes: plan.changes.map((change, i) => {
    const verdict = review.verdicts.get(changes[i]!);
    if (approved.evidence.has(change.address)) return approved.withEvidence(change);
    return verdict === undefined ? change : { ...change, decision: verdict.decision };
  }),
  diagnostics: [...plan.diagnostics, ...describeRetentions(review, changes), ...review.hazards],
});

function toChange(change: PlannedChange, log: ProviderSideChannel, { resources }: Resources): Change {
  const { type, decision } = change;
  const { value: after, paths: marks } = unmarkDeep(change.after);
  const before = change.before === change.after ? after : unmarkDeep(change.before).value;
  const resource = getResourceAddress(change);
  const loaded = resources.get(resource);
  const desired = log.desiredObject(type, after);
  const priorRealNames = log.realNames(type, before);
  return {
    ...desired,
    ...{ type, decision, before, after, marks, resource, priorRealNames },
    subject: change,
    predecessors: loaded?.allPredecessors,
    references: loaded?.references,
    range: loaded?.resource.range,
    // The provider did not plan this instance. A later run that targets it will check it for conflicts.
    mayContradict: desired === undefined || loaded === undefined,
    mayBePending: true,
    realNames: mergeRealNames(priorRealNames, desired?.realNames),
    deferredErrors: loaded && desired?.deferredErrors,
    removalErrors: decision.action === "none" ? undefined : log.removalErrors(type, before),
  };
}
