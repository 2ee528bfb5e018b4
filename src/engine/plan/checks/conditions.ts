/**
 * @module Evaluates custom conditions and reports those that fail or are still unknown.
 * Source: https://opentofu.org/docs/language/expressions/custom-conditions/
 */
import type { CustomCondition } from "../../../compiler/index.ts";
import {
  type Diagnostic,
  type DiagnosticCodeAndSummary,
  errorDiagnostic,
  hasErrors,
} from "../../../diagnostics/diagnostic.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import type { Scope } from "../../../lang/eval/scope.ts";
import { convert, isConversionError } from "../../../values/convert.ts";
import { containsAnyMark } from "../../../values/marks.ts";
import { boolType, stringType } from "../../../values/type.ts";
import { isUnknown } from "../../../values/value.ts";
import { type CheckResult, combineStatuses } from "../../state/check-results.ts";

/** A condition that failed, could not be evaluated or is still unknown. */
export interface UnmetCondition {
  readonly status: Exclude<CheckResult["status"], "pass">;
  /** The diagnostic for the condition. Its severity is "error" regardless of the status. */
  readonly diagnostic: Diagnostic;
}

/** The diagnostic codes and summaries for failed, invalid and deferred conditions. */
export interface ConditionDiagnosticTitles {
  readonly failed: DiagnosticCodeAndSummary;
  readonly unclear: DiagnosticCodeAndSummary;
  readonly later: DiagnosticCodeAndSummary;
}

/** Evaluates conditions and returns those that did not pass, including those whose result is unknown. */
export const findUnmetConditions = (
  conditions: readonly CustomCondition[],
  scope: Scope,
  titles: ConditionDiagnosticTitles,
): readonly UnmetCondition[] =>
  conditions.flatMap((condition) => evaluateCondition(condition, scope, titles) ?? []);

function evaluateCondition(
  { condition, message }: CustomCondition,
  scope: Scope,
  titles: ConditionDiagnosticTitles,
): UnmetCondition | undefined {
  const range = condition;
  const { value, diagnostics } = evaluate(condition, scope);
  const [problem] = diagnostics.filter(({ severity }) => severity === "error");
  if (problem !== undefined) return { status: "error", diagnostic: problem };
  const result = convert(value, boolType);
  if (isConversionError(result) || result.value.data === null) {
    const detail = "The condition must evaluate to true or false.";
    return {
      status: "error",
      diagnostic: errorDiagnostic(titles.unclear.code, titles.unclear.summary, detail, { range }),
    };
  }
  if (isUnknown(result.value)) {
    const detail =
      "The condition depends on values that are not known yet. It will be checked when this plan is applied.";
    return {
      status: "unknown",
      diagnostic: errorDiagnostic(titles.later.code, titles.later.summary, detail, { range }),
    };
  }
  if (result.value.data === true) return undefined;
  return {
    status: "fail",
    diagnostic: errorDiagnostic(
      titles.failed.code,
      titles.failed.summary,
      evaluateErrorMessage(message, scope),
      { range },
    ),
  };
}

/**
 * Evaluates a condition's `error_message`. Returns a generic message if the result is sensitive, unknown or invalid.
 */
function evaluateErrorMessage(message: CustomCondition["message"], scope: Scope): string {
  const { value, diagnostics } = evaluate(message, scope);
  const text = convert(value, stringType);
  const isShown = !hasErrors(diagnostics) && !isConversionError(text) && !containsAnyMark(text.value);
  return isShown && typeof text.value.data === "string"
    ? text.value.data
    : "The condition is false. Its error message cannot be shown because it is sensitive, unknown or not a string.";
}

/** Combines the failed and unknown conditions of a resource, output or `check` block into one result for the state. */
export function toCheckResult(
  kind: CheckResult["kind"],
  address: string,
  found: readonly UnmetCondition[],
): CheckResult {
  const messages = found.flatMap((each) => (each.status === "fail" ? [each.diagnostic.detail] : []));
  return { kind, address, status: combineStatuses(found), messages };
}
