/** @module Evaluates a step's `retries` and `ignore_errors` settings. */
import { type RetryPolicy, readRetryPolicy } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { evaluate } from "../../lang/eval/evaluate.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import { isNull, stringValue, type Value } from "../../values/value.ts";
import type { InstanceBindings } from "../evaluate/names/instance-bindings.ts";
import type { ScopeFactory } from "../evaluate/names/scope-factory.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";

export interface FailurePolicy {
  readonly retries?: RetryPolicy | undefined;
  readonly ignoreErrors: boolean;
}

export type FailurePolicyOrErrors =
  | { readonly policy: FailurePolicy; readonly problems?: undefined }
  | { readonly policy?: undefined; readonly problems: readonly Diagnostic[] };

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
): FailurePolicyOrErrors {
  const { retries, ignoreErrors } = loaded?.resource.origin ?? {};
  const problems: Diagnostic[] = [];
  const read = (expression: Expression | undefined): Value | undefined => {
    if (expression === undefined) return undefined;
    const { value, diagnostics } = evaluate(expression, scopes.scope(self, undefined, loaded?.module));
    problems.push(...diagnostics);
    if (diagnostics.length > 0 || isNull(value)) return undefined;
    // No setting accepts an empty string.
    return isWhollyKnown(value) ? value : unknown === "error" ? stringValue("") : undefined;
  };
  const policy =
    retries &&
    readRetryPolicy(
      (name) => read(retries[name]),
      (name, error) => problems.push({ ...error, range: retries[name]! }),
    );
  const ignores = read(ignoreErrors)?.data ?? false;
  if (typeof ignores !== "boolean") problems.push(invalidIgnoreErrorsError(ignoreErrors!));
  return problems.length > 0 ? { problems } : { policy: { retries: policy, ignoreErrors: ignores === true } };
}

const invalidIgnoreErrorsError = (range: Expression): Diagnostic =>
  errorDiagnostic(
    "invalid-boolean",
    'Invalid value for "ignore_errors"',
    'The setting "ignore_errors" must be true or false, and its value must be known by the time the step runs.',
    { range },
  );
