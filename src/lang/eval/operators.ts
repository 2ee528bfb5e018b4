/** @module Evaluates the arithmetic, comparison and logical operators. */

import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { BigFloat } from "../../values/big-float.ts";
import { convert, isConversionError } from "../../values/convert.ts";
import { withMarks } from "../../values/marks.ts";
import { boolType, numberType, type Type } from "../../values/type.ts";
import { isUnevaluated } from "../../values/unevaluated-value.ts";
import { boolValue, isUnknown, numberValue, unknownValue, type Value } from "../../values/value.ts";
import type { BinaryExpression, BinaryOperator, Expression, UnaryExpression } from "../hcl/syntax-tree.ts";
import { equalValues } from "./equality.ts";
import { type Evaluator, reportFailure, withMarksOf } from "./evaluator.ts";
import type { EvaluationResult } from "./function-definition.ts";
import { evaluateOperand, reportUnevaluated } from "./unevaluated-operands.ts";

export function evaluateUnary(expression: UnaryExpression, evaluator: Evaluator): Value {
  const type = expression.operator === "!" ? boolType : numberType;
  const operand = convertOperand(
    expression.operand,
    evaluateOperand(expression.operand, evaluator),
    type,
    "unary",
    evaluator,
  );
  if (operand === undefined) return unknownValue(type);
  if (operand.data === null) return reportNullOperand(expression, type, evaluator);
  if (isUnknown(operand)) return operand;
  const { data } = operand;
  return withMarksOf(data instanceof BigFloat ? numberValue(data.neg()) : boolValue(data !== true), operand);
}

export function evaluateBinary(expression: BinaryExpression, evaluator: Evaluator): Value {
  const { operator } = expression;
  if (operator === "==" || operator === "!=") return evaluateEquality(expression, evaluator);
  if (operator === "&&" || operator === "||") return evaluateLogic(expression, operator, evaluator);
  const result = operator in arithmetic ? numberType : boolType;
  const left = convertOperand(
    expression.left,
    evaluateOperand(expression.left, evaluator),
    numberType,
    "left",
    evaluator,
  );
  const right = convertOperand(
    expression.right,
    evaluateOperand(expression.right, evaluator),
    numberType,
    "right",
    evaluator,
  );
  if (left === undefined || right === undefined) return unknownValue(result);
  if (left.data === null || right.data === null) return reportNullOperand(expression, result, evaluator);
  const value = applyNumericOperator(operator, left, right);
  if (typeof value === "object") return withMarksOf(value, left, right);
  reportFailure(
    evaluator,
    expression,
    "operator-failed",
    "Operation failed",
    `Error during operation: ${value}.`,
  );
  return unknownValue(result);
}

/**
 * Evaluates `&&` or `||`.
 *
 * Both operands are evaluated, but errors in one are discarded if the other determines the result. For example,
 * `x != null && x.enabled` is false if `x` is null. As in OpenTofu, a null operand of `&&` counts as false, and a null
 * operand of `||` is an error unless the other operand is true.
 */
function evaluateLogic(expression: BinaryExpression, operator: "&&" | "||", evaluator: Evaluator): Value {
  const outcomes = {
    left: evaluator.tryEvaluate(expression.left),
    right: evaluator.tryEvaluate(expression.right),
  };
  const left = convertOperand(expression.left, outcomes.left.value, boolType, "left", evaluator);
  const right = convertOperand(expression.right, outcomes.right.value, boolType, "right", evaluator);
  if (left === undefined || right === undefined) return unknownValue(boolType);
  const determinesResult = ({ data }: Value): boolean =>
    operator === "||" ? data === true : data === false || data === null;
  if (determinesResult(left) || determinesResult(right)) {
    reportAll(determinesResult(left) ? outcomes.left : outcomes.right, evaluator);
    return withMarksOf(boolValue(operator === "||"), left, right);
  }
  reportAll(outcomes.left, evaluator);
  // As in HCL, errors in the right operand are suppressed while the left operand is unknown, because the expression may
  // still short-circuit.
  const mayShortCircuit = isUnknown(left) && isUnknown(right) && !hasErrors(outcomes.left.diagnostics);
  if (!mayShortCircuit) reportAll(outcomes.right, evaluator);
  if (left.data === null || right.data === null) return reportNullOperand(expression, boolType, evaluator);
  const unknown = isUnknown(left) || isUnknown(right);
  return withMarksOf(
    unknown ? unknownValue(boolType, { notNull: true }) : boolValue(operator === "&&"),
    left,
    right,
  );
}

function reportAll({ diagnostics }: EvaluationResult, evaluator: Evaluator): void {
  for (const diagnostic of diagnostics) evaluator.report(diagnostic);
}

function evaluateEquality(expression: BinaryExpression, evaluator: Evaluator): Value {
  const left = evaluateOperand(expression.left, evaluator);
  const right = evaluateOperand(expression.right, evaluator);
  const { equal, marks } = equalValues(left, right);
  if (equal === undefined) return withMarks(unknownValue(boolType, { notNull: true }), marks);
  return withMarks(boolValue(expression.operator === "==" ? equal : !equal), marks);
}

/** Converts an operand to the given type. Reports an error and returns undefined if the conversion fails. */
function convertOperand(
  expression: Expression,
  value: Value,
  type: Type,
  side: "left" | "right" | "unary",
  evaluator: Evaluator,
): Value | undefined {
  const conversion = convert(value, type);
  if (!isConversionError(conversion)) return conversion.value;
  const detail = `Unsuitable value for ${side} operand: ${conversion.error}.`;
  if (isUnevaluated(value)) reportUnevaluated(value, expression, evaluator);
  else reportFailure(evaluator, expression, "invalid-operand", "Invalid operand", detail);
  return undefined;
}

function reportNullOperand(expression: Expression, type: Type, evaluator: Evaluator): Value {
  reportFailure(
    evaluator,
    expression,
    "operator-failed",
    "Operation failed",
    `Error during operation: argument must not be null.`,
  );
  return unknownValue(type);
}

/**
 * Applies an arithmetic or comparison operator to two numbers. Returns an error message for an invalid operation such
 * as `0 / 0`.
 */
function applyNumericOperator(operator: BinaryOperator, left: Value, right: Value): Value | string {
  const result = operator in arithmetic ? numberType : boolType;
  if (!(left.data instanceof BigFloat && right.data instanceof BigFloat)) {
    return unknownValue(result, { notNull: true });
  }
  if (operator in comparison) {
    return boolValue(comparison[operator as keyof typeof comparison](left.data.compare(right.data)));
  }
  const { calculate, impossible } = arithmetic[operator as keyof typeof arithmetic];
  try {
    return numberValue(calculate(left.data, right.data));
  } catch (error) {
    if (error instanceof RangeError) return impossible;
    throw error;
  }
}

const comparison = {
  "<": (order: number) => order < 0,
  ">": (order: number) => order > 0,
  "<=": (order: number) => order <= 0,
  ">=": (order: number) => order >= 0,
} as const;

interface ArithmeticOperator {
  readonly calculate: (left: BigFloat, right: BigFloat) => BigFloat;
  /** The error message for operands whose result would be NaN. */
  readonly impossible: string;
}

const arithmetic = {
  "+": {
    calculate: (left, right) => left.add(right),
    impossible: "can't compute sum of opposing infinities",
  },
  "-": { calculate: (left, right) => left.sub(right), impossible: "can't subtract infinity from itself" },
  "*": { calculate: (left, right) => left.mul(right), impossible: "can't multiply zero by infinity" },
  "/": {
    calculate: (left, right) => left.div(right),
    impossible: "can't divide zero by zero or infinity by infinity",
  },
  "%": { calculate: (left, right) => left.mod(right), impossible: "can't use modulo with zero and infinity" },
} as const satisfies Record<string, ArithmeticOperator>;
