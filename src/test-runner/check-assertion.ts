/** @module Evaluates an `assert` block, and explains a failure with the values of its references. */
import { literalString, visitExpression } from "../compiler/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../diagnostics/diagnostic.ts";
import { didYouMean } from "../diagnostics/suggestions.ts";
import { evaluate } from "../lang/eval/evaluate.ts";
import { findReferences } from "../lang/eval/references.ts";
import type { Scope } from "../lang/eval/scope.ts";
import { quote } from "../lang/hcl/print/quote.ts";
import type { Expression } from "../lang/hcl/syntax-tree.ts";
import { convert, isConversionError } from "../values/convert.ts";
import { showValue } from "../values/format-value.ts";
import { withMarks } from "../values/marks.ts";
import { getStep } from "../values/nested-values.ts";
import { boolType } from "../values/type.ts";
import { isUnknown, type Value } from "../values/value.ts";
import type { Assertion } from "./test-file.ts";

/** The number of lines of one value that a failure shows. */
const maxValueLines = 40;

/** Returns the errors of an assertion on one host, or an empty list if it holds. */
export function checkAssertion(
  { condition, message }: Assertion,
  scope: Scope,
  host: string,
): readonly Diagnostic[] {
  const { value, diagnostics } = evaluate(condition, scope);
  if (hasErrors(diagnostics)) return diagnostics.map((one) => ({ ...one, host }));
  const converted = convert(value, boolType);
  const result = isConversionError(converted) ? undefined : converted.value;
  if (result?.data === true) return [];
  const fail = (summary: string, reason: string | undefined) => {
    const detail = [reason, describeReferences(condition, scope), describeDifference(condition, scope)]
      .filter(Boolean)
      .join("\n\n");
    return [errorDiagnostic("test-assertion-failed", summary, detail, { range: condition, host })];
  };
  if (result?.data === false)
    return fail("Test assertion failed", message && evaluateMessage(message, scope));
  return result !== undefined && isUnknown(result)
    ? fail(
        "Unknown condition",
        "The condition depends on a value that the plan does not know. Use command = apply, or give the result of a read in the mock host's reads.",
      )
    : fail("Invalid condition", "The condition must be true or false.");
}

function evaluateMessage(message: Expression, scope: Scope): string {
  const { value, diagnostics } = evaluate(message, scope);
  if (hasErrors(diagnostics)) return `The error_message is invalid: ${diagnostics[0]!.summary}.`;
  return typeof value.data === "string" && value.marks === undefined ? value.data : showValue(value);
}

/** Returns one indented line or block for each reference, such as `action.config is "none"`. */
function describeReferences(condition: Expression, scope: Scope): string {
  const lines = findReferences(condition).flatMap(({ root, steps, range }) => {
    // A part of a sensitive value is sensitive too.
    const value = steps.reduce<Value | undefined>((outer, step) => {
      const inner = outer && getStep(outer, step);
      return inner && withMarks(inner, outer.marks ?? []);
    }, scope.lookup(root));
    if (value === undefined) return [];
    // Quotes reveal the white space at the ends of a short string.
    const isShort = typeof value.data === "string" && value.data.length <= 120 && value.marks === undefined;
    const shown = (isShort ? quote(value.data as string) : showValue(value, 2)).split("\n");
    const more = shown.length > maxValueLines ? [`  … (${shown.length - maxValueLines} more lines)`] : [];
    return `  ${range.file.text.slice(range.start, range.end)} is ${[...shown.slice(0, maxValueLines), ...more].join("\n")}`;
  });
  return [...new Set(lines)].join("\n");
}

/** Points to the first line in which two compared strings differ, because long values are cut off. */
function describeDifference(condition: Expression, scope: Scope): string | undefined {
  if (condition.kind !== "binary" || condition.operator !== "==") return undefined;
  const [left, right] = [condition.left, condition.right].map((side) => {
    const { data, marks } = evaluate(side, scope).value;
    return typeof data === "string" && marks === undefined ? data.split(/(?<=\n)/) : undefined;
  });
  if (left === undefined || right === undefined || left.length + right.length <= 2) return undefined;
  const index = [...left, undefined].findIndex((line, at) => line !== right[at]);
  const show = (line: string | undefined) => (line === undefined ? "(no more lines)" : quote(line));
  return `The strings first differ in line ${index + 1}:\n  left:  ${show(left[index])}\n  right: ${show(right[index])}`;
}

/**
 * Returns an error for each name in `contains(handlers, "NAME")` that is not a handler, because the negation of such
 * a call could never fail.
 */
export function checkHandlerNames(
  { condition }: Assertion,
  declared: readonly string[],
): readonly Diagnostic[] {
  const errors: Diagnostic[] = [];
  visitExpression(condition, (node) => {
    const [set, item] = node.kind === "call" && node.name === "contains" ? node.args : [];
    const name =
      set?.kind === "variable" && set.name === "handlers" && item ? literalString(item) : undefined;
    if (name !== undefined && !declared.includes(name))
      errors.push(
        errorDiagnostic(
          "invalid-test-file",
          `Unknown handler "${name}"`,
          `The module has no such handler.${didYouMean(name, declared)}`,
          { range: item! },
        ),
      );
  });
  return errors;
}
