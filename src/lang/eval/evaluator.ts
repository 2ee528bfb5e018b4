/**
 * @module Defines the context that is passed around while an expression is evaluated. It is used to look up names,
 * evaluate subexpressions and report errors.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { withMarks } from "../../values/marks.ts";
import { dynamicType } from "../../values/type.ts";
import { unknownValue, type Value, type ValueMark } from "../../values/value.ts";
import type { Expression } from "../hcl/syntax-tree.ts";
import type { EvaluationResult } from "./function-definition.ts";
import type { Scope } from "./scope.ts";

/** The context in which an expression is evaluated. */
export interface Evaluator {
  readonly scope: Scope;
  readonly evaluate: (expression: Expression) => Value;
  readonly report: DiagnosticCallback;
  /**
   * Whether evaluation is inside a `for` expression or splat over a sensitive collection. Its elements are not
   * individually marked as sensitive, but error messages must still not reveal them.
   */
  readonly secret: boolean;
  /**
   * Creates a child evaluator for a nested scope, such as the body of a `for` expression. The child shares the parent's
   * diagnostics. It hides values in error messages if the parent does, or if `secret` is true.
   */
  readonly withScope: (scope: Scope, secret: boolean) => Evaluator;
  /** Adds to the expression's count of loop iterations. Returns false once the total exceeds {@link maximumItems}. */
  readonly countItems: (items: number) => boolean;
  /**
   * Evaluates a subexpression and returns its diagnostics instead of reporting them, so that the caller can discard
   * them.
   */
  readonly tryEvaluate: (expression: Expression) => EvaluationResult;
}

/**
 * The maximum total number of loop iterations in one expression, and of elements in the result of a function. Without
 * a limit, nested `for` expressions or repeated concatenation could run out of memory.
 */
export const maximumItems = 2_000_000;

/** An unknown value of unknown type. It stands in for any value that could not be determined. */
export const dynamicUnknown: Value = unknownValue(dynamicType);

/** Reports an error at a source range and returns {@link dynamicUnknown}, so that evaluation can continue. */
export function reportFailure(
  evaluator: Evaluator,
  range: SourceRange,
  code: string,
  summary: string,
  detail: string,
): Value {
  evaluator.report(
    errorDiagnostic(code, summary, detail, {
      range: { file: range.file, start: range.start, end: range.end },
    }),
  );
  return dynamicUnknown;
}

/** Returns `value` with the sensitive and ephemeral marks of all `sources`. */
export function withMarksOf(value: Value, ...sources: readonly Value[]): Value {
  const marks = new Set<ValueMark>();
  for (const source of sources) for (const mark of source.marks ?? []) marks.add(mark);
  return withMarks(value, marks);
}

/**
 * Returns a user-facing message for a `RangeError`. V8's messages about stack and size limits are reworded, and other
 * messages are returned unchanged.
 */
export function describeRangeError({ message }: RangeError): string {
  if (/call stack/.test(message)) return "a value or expression is nested too deeply";
  return /^Invalid (?:string|array|count)|[Mm]aximum|too (?:large|big)/.test(message)
    ? "the result would be too large"
    : message;
}
