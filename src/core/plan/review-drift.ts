/** @module Determines what an edit does to a change that was made on the host. */

import { isContentPlaceholder } from "../../revision/content-placeholder.ts";
import type { PlannedValuesAndAction } from "../../revision/decide-instance-action.ts";
import { parseDriftPolicy } from "../../revision/drift-policy.ts";
import { isUpToDate } from "../../revision/forecast.ts";
import { overwriteWarning } from "../../revision/hold.ts";
import { getFields, getPath } from "../../values/nested-values.ts";
import { pathEquals } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";
import type { PlanCheckResult } from "./plan-check-result.ts";

/**
 * Corrects a decision that reverts drift, now that the plan has read the host. A placeholder never equals the configured
 * content, so only that read shows that an edit has adopted the change to a private file.
 *
 * @returns the outcome, with a warning if an edit overwrites a change that the `warn` mode has kept so far
 */
export function reviewDrift(
  prior: Value,
  outcome: PlannedValuesAndAction,
  checked: PlanCheckResult,
): PlannedValuesAndAction {
  const { planned, decision, diagnostics } = outcome;
  const reverted = decision.reasons.find(({ kind }) => kind === "drift");
  const reasons = decision.reasons.filter((reason) => reason !== reverted);
  if (reverted === undefined || reasons.length === 0) return outcome;
  if (isUpToDate(checked) && reverted.paths!.every((path) => isContentPlaceholder(getPath(prior, path))))
    return { ...outcome, decision: { ...decision, reasons } };
  if (isUpToDate(checked) || parseDriftPolicy(getFields(planned)!).mode !== "warn") return outcome;
  // The warning about a kept change would be wrong for an edited `source` file, whose setting stays the same.
  const isKept = ({ code, attribute }: (typeof diagnostics)[number]) =>
    code === "setting-changed-on-host" &&
    reasons.some(({ paths = [] }) => paths.some((path) => attribute && pathEquals(path, attribute)));
  const warning = { ...overwriteWarning, attribute: reverted.paths![0]! };
  return { ...outcome, diagnostics: [...diagnostics.filter((one) => !isKept(one)), warning] };
}
