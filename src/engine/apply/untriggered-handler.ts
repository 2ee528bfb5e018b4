/**
 * @module Skips a handler at apply time if the steps that notify it were expected to change but did not. The handler is
 * written back to the state without being run.
 */
import type { ApplyResponse } from "../../core/index.ts";
import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import type { ApplyContext } from "./apply-context.ts";
import type { ApplyTimePlan } from "./apply-time-plan.ts";

/**
 * Re-plans a handler during the apply, and skips it if none of the steps that notify it actually changed. A handler is
 * never skipped if its last run failed or the user forced it to run, for example with `-replace`.
 *
 * @returns the response to save for the skipped handler, or undefined if the handler must run
 */
export async function skipUntriggeredHandler(
  { provider }: Pick<ApplyContext, "provider">,
  { decision, subject, existing, type }: PlannedInstance,
  { config }: ApplyTimePlan,
): Promise<ApplyResponse | undefined> {
  // An empty `requiresReplace` means that the user forced the replacement or the last apply failed, so the handler must
  // run.
  if (subject.role !== "handler" || decision.action !== "replace" || decision.requiresReplace.length === 0)
    return undefined;
  const { object: prior, private: priorPrivate } = existing!;
  const { planned, requiresReplace, ...response } = await provider.planResource({
    type: type.name,
    prior,
    config,
    priorPrivate,
  });
  if (hasErrors(response.diagnostics) || requiresReplace.length > 0) return undefined;
  if (valuesEqual(planned, prior)) return { state: prior, private: priorPrivate, diagnostics: [] };
  return provider.applyResource({
    type: type.name,
    prior,
    config,
    planned,
    plannedPrivate: response.private,
  });
}
