/** @module Evaluates a step's `retries` and `ignore_errors` settings into a retry policy. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { evaluate } from "../../lang/eval/evaluate.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import type { BigFloat } from "../../values/big-float.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import type { Value } from "../../values/value.ts";
import { invalidDurationError, parseDurationValue } from "../evaluate/hosts/host-schedule.ts";
import type { InstanceBindings } from "../evaluate/names/instance-bindings.ts";
import type { ScopeFactory } from "../evaluate/names/scope-factory.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";

export interface RetryPolicy {
  /** The maximum number of attempts, including the first. */
  readonly count: number;
  /** The delay between attempts, in milliseconds. */
  readonly interval: number;
  readonly ignoreErrors: boolean;
}

export type RetryPolicyOrErrors =
  | { readonly attempts: RetryPolicy; readonly problems?: undefined }
  | { readonly attempts?: undefined; readonly problems: readonly Diagnostic[] };

const singleAttempt: RetryPolicy = { count: 1, interval: 0, ignoreErrors: false };

/** The default values for the settings of a `retries` block. */
const retryDefaults = { count: 3, interval: 5000 };

/**
 * Evaluates the `retries` and `ignore_errors` settings of a resource instance.
 *
 * @param unknown how to handle an unknown value: `"error"` reports an error, and `"passed"` falls back to the default
 */
export function evaluateRetryPolicy(
  { loaded }: Pick<PlannedInstance, "loaded">,
  self: InstanceBindings,
  scopes: ScopeFactory,
  unknown: "error" | "passed" = "error",
): RetryPolicyOrErrors {
  const { retries, ignoreErrors } = loaded?.resource.origin ?? {};
  if (retries === undefined && ignoreErrors === undefined) return { attempts: singleAttempt };
  const problems: Diagnostic[] = [];
  const read = <T>(
    expression: Expression | undefined,
    fallback: T,
    parse: (value: Value) => T | undefined,
    createError: (range: Expression) => Diagnostic,
  ): T => {
    if (expression === undefined) return fallback;
    const { value, diagnostics } = evaluate(expression, scopes.scope(self, undefined, loaded?.module));
    problems.push(...diagnostics);
    if (value.data === null || (unknown === "passed" && !isWhollyKnown(value))) return fallback;
    const parsed = diagnostics.length > 0 ? fallback : parse(value);
    if (parsed === undefined) problems.push(createError(expression));
    return parsed ?? fallback;
  };
  const { count, interval } = retries === undefined ? singleAttempt : retryDefaults;
  const attempts: RetryPolicy = {
    count: read(retries?.attempts, count, parseAttemptCount, invalidAttemptsError),
    interval: read(retries?.interval, interval, parseDurationValue, invalidDurationError),
    ignoreErrors: read(
      ignoreErrors,
      false,
      ({ data }) => (typeof data === "boolean" ? data : undefined),
      invalidIgnoreErrorsError,
    ),
  };
  return problems.length > 0 ? { problems } : { attempts };
}

function parseAttemptCount({ data }: Value): number | undefined {
  const number =
    typeof data === "string" ? Number(data || Number.NaN) : (data as BigFloat | null)?.toNumber?.();
  return number !== undefined && Number.isInteger(number) && number >= 1 ? number : undefined;
}

const invalidAttemptsError = (range: Expression): Diagnostic =>
  errorDiagnostic(
    "invalid-retry-attempts",
    "Invalid number of attempts",
    'The setting "attempts" must be a whole number of at least 1.',
    { range },
  );

const invalidIgnoreErrorsError = (range: Expression): Diagnostic =>
  errorDiagnostic(
    "invalid-boolean",
    'Invalid value for "ignore_errors"',
    'The setting "ignore_errors" must be true or false, and its value must be known by the time the step runs.',
    {
      range,
    },
  );
