/**
 * @module Evaluates expressions to values with the semantics of HCL.
 *
 * Each error becomes a diagnostic with a source range. Evaluation then continues with an unknown value, so that one
 * pass finds all errors in an expression. Source: HCL Native Syntax Specification, "Expressions".
 */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceFile } from "../../diagnostics/source.ts";
import { BigFloat } from "../../values/big-float.ts";
import { dynamicType } from "../../values/type.ts";
import { boolValue, nullValue, numberValue, tupleValue, type Value } from "../../values/value.ts";
import type { Expression, TemplatePart } from "../hcl/syntax-tree.ts";
import { checkValueSize } from "./check-value-size.ts";
import { evaluateConditional } from "./conditional.ts";
import { describeRangeError, type Evaluator, maximumItems, reportFailure } from "./evaluator.ts";
import { evaluateFor } from "./for-expression.ts";
import { evaluateCall } from "./function-call.ts";
import type { EvaluationResult } from "./function-definition.ts";
import { evaluateObject } from "./object-expression.ts";
import { evaluateBinary, evaluateUnary } from "./operators.ts";
import type { Scope } from "./scope.ts";
import { evaluateSplat } from "./splat.ts";
import { evaluateTemplate } from "./template.ts";
import { evaluateTraversal } from "./traversal.ts";

/**
 * Evaluates an expression in a scope and returns its value and diagnostics. Any part that fails evaluates to an unknown
 * value.
 */
export function evaluate(expression: Expression, scope: Scope): EvaluationResult {
  return evaluateWithDiagnostics(expression, scope, false, { items: 0 });
}

/** Counts the loop iterations of one expression, so that nested `for` expressions cannot exhaust the memory. */
interface LoopIterationCounter {
  items: number;
}

function evaluateWithDiagnostics(
  expression: Expression,
  scope: Scope,
  secret: boolean,
  counter: LoopIterationCounter,
): EvaluationResult {
  const diagnostics: Diagnostic[] = [];
  const evaluator = createEvaluator(scope, diagnostics, secret, counter);
  try {
    const value = evaluator.evaluate(expression);
    checkValueSize(value.type);
    return { value, diagnostics };
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    const value = reportFailure(
      evaluator,
      expression,
      "value-too-large",
      "Value too large",
      `Failed to evaluate this expression: ${describeRangeError(error)}.`,
    );
    return { value, diagnostics };
  }
}

/**
 * Evaluates a parsed template file. The result is a string, unless the template is a single interpolation, whose value
 * is returned unconverted.
 */
export function evaluateTemplateFile(
  file: SourceFile,
  parts: readonly TemplatePart[],
  scope: Scope,
): EvaluationResult {
  return evaluate({ kind: "template", form: "quoted", parts, file, start: 0, end: file.text.length }, scope);
}

function createEvaluator(
  scope: Scope,
  diagnostics: Diagnostic[],
  secret: boolean,
  counter: LoopIterationCounter,
): Evaluator {
  const evaluator: Evaluator = {
    scope,
    secret,
    evaluate: (expression) => evaluateNode(expression, evaluator),
    report: (diagnostic) => {
      // A `for` expression can produce the same error for thousands of elements, so duplicates are dropped.
      if (!diagnostics.some((other) => isSameDiagnostic(other, diagnostic))) diagnostics.push(diagnostic);
    },
    withScope: (inner, isSecret) => createEvaluator(inner, diagnostics, secret || isSecret, counter),
    countItems: (items) => {
      counter.items += items;
      return counter.items <= maximumItems;
    },
    tryEvaluate: (expression) => evaluateWithDiagnostics(expression, scope, secret, counter),
  };
  return evaluator;
}

function isSameDiagnostic(a: Diagnostic, b: Diagnostic): boolean {
  return (
    a.summary === b.summary &&
    a.detail === b.detail &&
    a.range?.start === b.range?.start &&
    a.range?.end === b.range?.end &&
    a.range?.file === b.range?.file
  );
}

function evaluateNode(expression: Expression, evaluator: Evaluator): Value {
  switch (expression.kind) {
    case "number": {
      const number = BigFloat.parse(expression.text);
      if (number !== undefined) return numberValue(number);
      return reportFailure(
        evaluator,
        expression,
        "invalid-number",
        "Invalid number",
        `The number ${expression.text} is outside the supported range.`,
      );
    }
    case "keyword":
      return expression.value === null ? nullValue(dynamicType) : boolValue(expression.value);
    case "template":
      return evaluateTemplate(expression.parts, evaluator);
    case "variable":
    case "attributeAccess":
    case "index":
      return evaluateTraversal(expression, evaluator);
    case "splat":
      return evaluateSplat(expression, evaluator);
    case "call":
      return evaluateCall(expression, evaluator);
    case "unary":
      return evaluateUnary(expression, evaluator);
    case "binary":
      return evaluateBinary(expression, evaluator);
    case "conditional":
      return evaluateConditional(expression, evaluator);
    case "parentheses":
      return evaluator.evaluate(expression.inner);
    case "meant":
      return evaluator.evaluate(expression.prefersMeaning ? expression.meaning : expression.written);
    case "tuple":
      return tupleValue(expression.items.map(evaluator.evaluate));
    case "object":
      return evaluateObject(expression, evaluator);
    case "for":
      return evaluateFor(expression, evaluator);
  }
}
