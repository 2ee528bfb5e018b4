/**
 * @module Defines the evaluator, which gives the code for each kind of expression access to the scope, to
 * subexpressions and to error reporting.
 */

import type { Report } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { withMarks } from "../../values/marks.ts";
import { dynamicType } from "../../values/type.ts";
import { type Mark, unknownValue, type Value } from "../../values/value.ts";
import type { Expression } from "../hcl/tree.ts";
import type { EvaluationResult } from "./function-definition.ts";
import type { Scope } from "./scope.ts";

/** The context in which an expression is evaluated. */
export interface Evaluator {
  readonly scope: Scope;
  readonly evaluate: (expression: Expression) => Value;
  readonly report: Report;
  /**
   * Whether evaluation is inside a `for` expression or splat over a sensitive value. The elements of such a value are
   * not marked individually, but diagnostics must still not quote them.
   */
  readonly secret: boolean;
  /**
   * Creates a nested evaluator with the given scope that reports to the same diagnostics. It is secret if either this
   * evaluator or `secret` is.
   */
  readonly withScope: (scope: Scope, secret: boolean) => Evaluator;
  /**
   * Adds to the number of visited items. Returns false once the whole expression has visited more than
   * {@link maximumItems}.
   */
  readonly countItems: (items: number) => boolean;
  /**
   * Evaluates a subexpression and returns its diagnostics instead of reporting them, so that the caller can discard
   * them.
   */
  readonly tryEvaluate: (expression: Expression) => EvaluationResult;
}

/**
 * The maximum number of items that one expression may visit. Without a limit, nested `for` expressions could exhaust
 * the memory.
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

/** Returns `value` with the marks of all `sources`. */
export function withMarksOf(value: Value, ...sources: readonly Value[]): Value {
  const marks = new Set<Mark>();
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
