/**
 * @module Maps actions and their reasons to the names in OpenTofu's JSON formats.
 * Source: https://opentofu.org/docs/internals/machine-readable-ui/#planned-change,
 * https://opentofu.org/docs/internals/json-format/#plan-representation
 */

import { describeDataLoss, describeWeakening } from "../../core/index.ts";
import type { FileDiff } from "../../revision/file-diff.ts";
import type { InstancePlanAction, Reason } from "../../revision/plan-decision.ts";
import { getRevocation, listFileDiffs } from "../../revision/plan-decision.ts";
import { formatPath } from "../../values/path.ts";
import type { PlannedChange } from "../plan.ts";
import { explainReasons } from "./explain-reasons.ts";

/** The name of each action in OpenTofu's machine-readable UI. */
export const uiActionNames: Record<InstancePlanAction, string> = {
  none: "noop",
  create: "create",
  update: "update",
  replace: "replace",
  delete: "delete",
};

/** Returns the `actions` list of a change in a JSON plan. */
export function getPlanActions({
  decision: { action, keeps, createFirst },
}: PlannedChange): readonly string[] {
  if (action === "delete" && (keeps === "forgotten" || keeps === "host_removed")) return ["forget"];
  if (action === "replace" && keeps === "forgotten") return ["forget", "create"];
  return action === "replace" && createFirst ? ["create", "delete"] : planActions[action];
}

const planActions: Record<InstancePlanAction, readonly string[]> = {
  none: ["no-op"],
  create: ["create"],
  update: ["update"],
  replace: ["delete", "create"],
  delete: ["delete"],
};

/**
 * Returns the `action_reason` of a change, such as `replace_because_tainted`, or undefined if OpenTofu would omit it.
 */
export function getActionReason({ decision, key, repetition }: PlannedChange): string | undefined {
  const has = (kind: Reason["kind"]): boolean => decision.reasons.some((reason) => reason.kind === kind);
  if (decision.action === "replace") {
    // No attribute forces the replacement, so the cause is `replace_triggered_by`.
    const isTriggered = has("dependency_updated") || has("dependency_replaced");
    if (isTriggered && decision.requiresReplace.length === 0) return "replace_by_triggers";
    if (has("last_apply_failed")) return "replace_because_tainted";
    return has("requested") ? "replace_by_request" : "replace_because_cannot_update";
  }
  if (decision.action !== "delete" || has("destroy") || has("deposed")) return undefined;
  const isStillConfigured = has("host_removed") || decision.reasons.some(({ keyRemoved }) => keyRemoved);
  if (repetition === undefined && !isStillConfigured) return "delete_because_no_resource_config";
  if (repetition !== undefined && repetition !== inferRepetition(key))
    return "delete_because_wrong_repetition";
  if (repetition === "single") return "delete_because_enabled_false";
  return typeof key === "number" ? "delete_because_count_index" : "delete_because_each_key";
}

/** Returns the repetition mode that an instance key implies: `single`, `count` or `each`. */
const inferRepetition = (key: PlannedChange["key"]): PlannedChange["repetition"] =>
  key === undefined ? "single" : typeof key === "number" ? "count" : "each";

/**
 * Returns the reason for a change as the machine-readable UI names it, such as `tainted`, `requested` or
 * `cannot_update`.
 */
export const getUiReason = (change: PlannedChange): string | undefined =>
  getActionReason(change)
    ?.replace(/^replace_because_/, "")
    .replace("replace_by_triggers", "replace_triggered_by")
    .replace("replace_by_request", "requested");

/** Returns the Conn3x-specific JSON fields that explain why a change is planned and whether it loses data. */
export function reasonData(change: PlannedChange) {
  const dataLoss = describeDataLoss(change);
  const weakens = describeWeakening(change);
  const fileDiffs = listFileDiffs(change.decision).map(fileDiffData);
  return {
    ...decisionData(change.decision, explainReasons(change)),
    ...(dataLoss === undefined ? {} : { data_loss: dataLoss }),
    ...(getRevocation(change.decision) && { revokes_access: true }),
    ...(weakens.length === 0 ? {} : { weakens: [...weakens] }),
    ...(fileDiffs.length === 0 ? {} : { file_diffs: fileDiffs }),
  };
}

const fileDiffData = ({ path, action, removedLines, addedLines, hunks, hidden }: FileDiff) => ({
  ...(path === undefined ? {} : { path }),
  action,
  removed_lines: removedLines,
  added_lines: addedLines,
  ...(hidden === undefined ? { hunks: hunks.map((hunk) => ({ ...hunk })) } : { hidden }),
});

const decisionData = (
  { keeps, found, besides, dependencies = [] }: PlannedChange["decision"],
  reasons: readonly Reason[],
) => ({
  ...(reasons[0] === undefined
    ? {}
    : { reason: found !== undefined && reasons[0].kind === "create" ? "taken_over" : reasons[0].kind }),
  reasons: reasons.map(({ kind, paths, dependencies, rebuilt, imported, restored, cause }) => ({
    kind,
    ...(rebuilt ? { rebuilt } : {}),
    ...(imported ? { imported } : {}),
    ...(restored ? { restored } : {}),
    ...(cause === undefined ? {} : { cause }),
    ...(paths === undefined || paths.length === 0 ? {} : { paths: paths.map(formatPath) }),
    ...(dependencies === undefined || dependencies.length === 0 ? {} : { dependencies }),
  })),
  ...(dependencies.length === 0 ? {} : { dependencies }),
  ...(keeps === undefined ? {} : { keeps }),
  ...(found === undefined ? {} : { found }),
  ...(besides === undefined ? {} : { besides }),
});
