/**
 * @module Determines the reason to display for each planned change, using information from the Conn3x provider and from
 * the OpenTofu or Terraform plan.
 */

import { noChangeDecision } from "../../../revision/decide-instance-action.ts";
import type { Decision, InstancePlanAction, Reason } from "../../../revision/plan-decision.ts";
import { hasLiveCondition } from "../../../revision/skipped-instances.ts";
import { findDifferences } from "../../../revision/value-differences.ts";
import { BigFloat } from "../../../values/big-float.ts";
import type { Json } from "../../../values/json/json-tree.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { getFields } from "../../../values/nested-values.ts";
import type { Path, PathStep } from "../../../values/path.ts";
import { isNull, nullValue, type Value } from "../../../values/value.ts";
import type { ProviderSideChannel } from "../provider/provider-side-channel.ts";

export type PlannedAction = InstancePlanAction;

/** One resource change from an external engine's plan. */
export interface ExternalResourceChange {
  readonly type: string;
  readonly action: PlannedAction;
  /**
   * The attributes before the change, with sensitive values marked. The value is null if the resource is being created.
   */
  readonly before: Value;
  readonly after: Value;
  /** The engine's `action_reason`, such as `replace_because_tainted`. */
  readonly reason: string | undefined;
  readonly replacePaths: readonly (readonly Json[])[];
}

/** The additional information that is needed to determine why a resource change was planned. */
export interface ChangeExplanationContext {
  readonly log: ProviderSideChannel;
  /** Whether the plan was created in destroy mode. */
  readonly destroys: boolean;
  /** The reason why the refresh did not find the object, or undefined if the object is not missing. */
  readonly gone: Reason | undefined;
  /**
   * Returns the reason for deleting an instance, for example because its host was removed.
   *
   * @param isStillConfigured whether the resource still exists in the configuration
   */
  readonly removalReason: (isStillConfigured: boolean) => Reason;
}

/**
 * Builds the {@link Decision} (action and reasons) for one resource change. The action comes from the engine's plan.
 * The reasons come from the Conn3x provider, if it recorded any.
 */
export function explainChange(change: ExternalResourceChange, context: ChangeExplanationContext): Decision {
  const { action, type, before, after } = change;
  if (action === "none") {
    const fields = getFields(before);
    const stored = fields && hasLiveCondition(fields) ? unmarkDeep(before).value : undefined;
    const recorded = stored && context.log.decision(type, stored, stored);
    if (recorded?.isSuspended) return recorded;
    const machine = context.log.findMachine(before);
    return machine === undefined ? noChangeDecision : { ...noChangeDecision, machine };
  }
  const forced = action === "replace" ? findForcedReplacementReason(change.reason) : undefined;
  const prior = unmarkDeep(before).value;
  const planned = unmarkDeep(after).value;
  // For a forced replacement such as `-replace`, OpenTofu passes a null prior state to the provider. The provider's
  // result is therefore recorded under a null prior state.
  const providerDecision = context.log.decision(
    type,
    forced === undefined ? prior : nullValue(prior.type),
    planned,
  );
  const requiresReplace = change.replacePaths.map(pathFromJson);
  const base = providerDecision ?? deriveDecision(prior, planned);
  return {
    ...base,
    action,
    reasons: forced === undefined ? determineReasons(change, base, context, requiresReplace) : [forced],
    requiresReplace: providerDecision?.requiresReplace ?? requiresReplace,
  };
}

/**
 * Computes the attribute changes by comparing the prior and planned values. This fallback is used if the Conn3x
 * provider did not plan the resource, for example because it belongs to another provider. The caller fills in the
 * action and the reasons.
 */
function deriveDecision(prior: Value, planned: Value): Decision {
  return isNull(prior) || isNull(planned)
    ? noChangeDecision
    : { ...noChangeDecision, edits: findDifferences(prior, planned) };
}

function determineReasons(
  { action, reason }: ExternalResourceChange,
  { reasons, edits }: Decision,
  { destroys, gone, removalReason }: ChangeExplanationContext,
  requiresReplace: readonly Path[],
): readonly Reason[] {
  switch (action) {
    case "create":
      if (gone !== undefined) return [gone];
      return reasons.length > 0 ? reasons : [{ kind: "create" }];
    case "delete":
      if (reason === "deposed") return [{ kind: "deposed" }];
      if (destroys) return [{ kind: "destroy" }];
      return [removalReason(reason === "delete_because_each_key")];
    case "replace":
      return reasons.length > 0 ? reasons : [{ kind: "cannot_update", paths: requiresReplace }];
    default:
      return reasons.length > 0
        ? reasons
        : [{ kind: "config", paths: toTopLevelPaths(edits.map(({ path }) => path)) }];
  }
}

/**
 * Returns the reason for a replacement that was forced by a taint, `-replace` or `replace_triggered_by`. Returns
 * undefined for any other replacement.
 */
function findForcedReplacementReason(reason: string | undefined): Reason | undefined {
  switch (reason) {
    case "replace_because_tainted":
      return { kind: "last_apply_failed" };
    case "replace_by_request":
      return { kind: "requested" };
    case "replace_by_triggers":
      return { kind: "dependency_updated" };
    default:
      return undefined;
  }
}

/** Reduces paths to their top-level attributes and removes duplicates. */
function toTopLevelPaths(paths: readonly Path[]): readonly Path[] {
  const names = paths.flatMap(([step]) =>
    step !== undefined && "attribute" in step ? [step.attribute] : listStepKeys(step),
  );
  return [...new Set(names)].map((attribute) => [{ attribute }]);
}

const listStepKeys = (step: PathStep | undefined): readonly string[] =>
  step !== undefined && "key" in step ? [step.key] : [];

const pathFromJson = (steps: readonly Json[]): Path =>
  steps.map((step) => (step instanceof BigFloat ? { index: step.toNumber() } : { attribute: String(step) }));
