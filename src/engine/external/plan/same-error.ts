/** @module Matches an error from OpenTofu or Terraform, which has no diagnostic code, to a Conn3x diagnostic. */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";

/**
 * Maps the summaries of engine errors to Conn3x diagnostic codes. The keys are copied from HCL and OpenTofu 1.12, and
 * must not be changed when Conn3x's messages are reworded.
 */
const codeByEngineSummary: ReadonlyMap<string, string> = new Map([
  ["Ambiguous attribute key", "ambiguous-attribute-key"],
  ["Attempt to get attribute from null value", "null-attribute-access"],
  ["Attempt to index null value", "null-index-access"],
  ["Call to unknown function", "unknown-function"],
  ["Condition is null", "null-condition"],
  ["Duplicate object key", "duplicate-object-key"],
  ["Ephemeral value not allowed", "ephemeral-value-not-allowed"],
  ["Error in function call", "function-call-failed"],
  ["Inconsistent conditional result types", "inconsistent-conditional-types"],
  ["Incorrect condition type", "invalid-condition-type"],
  ["Incorrect key type", "invalid-object-key"],
  ["Invalid 'for' condition", "invalid-condition-type"],
  ["Invalid default value for optional attribute", "invalid-optional-default"],
  ["Invalid expanding argument value", "invalid-expanding-argument"],
  ["Invalid function argument", "invalid-function-argument"],
  ["Invalid index", "invalid-index"],
  ["Invalid number", "invalid-number"],
  ["Invalid object key", "invalid-object-key"],
  ["Invalid operand", "invalid-operand"],
  ["Invalid template interpolation value", "invalid-template-interpolation"],
  ["Invalid type specification", "invalid-type-constraint"],
  ["Iteration over non-iterable value", "non-iterable-value"],
  ["Iteration over null value", "null-iteration"],
  ["Missing map element", "missing-map-element"],
  ["Not enough function arguments", "too-few-function-arguments"],
  ["Null condition", "null-condition"],
  ["Null value as key", "invalid-object-key"],
  ["Operation failed", "operator-failed"],
  ["Splat of null value", "null-splat"],
  ["Too many function arguments", "too-many-function-arguments"],
  ["Unknown variable", "undeclared-reference"],
  ["Unsupported attribute", "unsupported-attribute"],
]);

/** Maps the codes of errors in `run_on` to the code of the error that the generated host lookup causes. */
const lookupCodeByRunOnCode: ReadonlyMap<string, string> = new Map([
  ["invalid-run-on", "null-attribute-access"],
  ["unknown-host", "invalid-index"],
]);

const formatLocation = ({ range }: Diagnostic): string | undefined =>
  range && `${range.file.name}:${range.file.lineOf(range.start)}`;

/** Returns whether an error from the engine reports the same problem as one from our own validation. */
export function isSameError(validationError: Diagnostic, engineError: Diagnostic): boolean {
  // OpenTofu and Terraform pass on errors from the Conn3x provider unchanged, so those errors can be matched by
  // summary.
  const isRelayed = validationError.summary === engineError.summary;
  const code = lookupCodeByRunOnCode.get(validationError.code) ?? validationError.code;
  const isSameKind = isRelayed || code === codeByEngineSummary.get(engineError.summary);
  return (
    isSameKind &&
    (engineError.range === undefined || formatLocation(validationError) === formatLocation(engineError))
  );
}
