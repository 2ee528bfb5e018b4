/** @module Builds conditions and choices, and folds those whose operands are literals. */
import { call, commonType, type Expr, hcl, literal, literalValue, type Operand, toExpr } from "./expr.ts";

export function not(operand: Expr): Expr {
  const value = literalValue(operand);
  if (value !== undefined) return literal(!value);
  const source = operand.shape?.kind === "negatable" ? operand.shape.opposite : `!(${operand.source})`;
  return { source, type: "bool", shape: { kind: "negatable", opposite: operand.source } };
}

/** Returns the conditions that must all be true for a condition to be true. */
export const conjuncts = (condition: Expr): readonly Expr[] =>
  condition.shape?.kind === "and"
    ? condition.shape.operands
    : literalValue(condition) === true
      ? []
      : [condition];

/** Checks whether a condition is certainly true whenever a premise is true. */
export function implies(premise: Expr, condition: Expr): boolean {
  const known = new Set(conjuncts(premise).map(({ source }) => source));
  const holds = (one: Expr): boolean =>
    known.has(one.source) ||
    (one.shape?.kind === "or" && one.shape.operands.some((option) => implies(premise, option)));
  return conjuncts(condition).every(holds);
}

function combine(kind: "and" | "or", given: readonly (Expr | undefined)[]): Expr {
  const neutral = kind === "and";
  const flat = given.flatMap((one) =>
    one === undefined ? [] : one.shape?.kind === kind ? one.shape.operands : [one],
  );
  const bySource = new Map(
    flat.filter((one) => literalValue(one) !== neutral).map((one) => [one.source, one]),
  );
  const operands = [...bySource.values()];
  if (operands.some((one) => literalValue(one) === !neutral || bySource.has(not(one).source)))
    return literal(!neutral);
  if (operands.length <= 1) return operands[0] ?? literal(neutral);
  const source = operands.map((one) => `(${one.source})`).join(neutral ? " && " : " || ");
  return { source, type: "bool", shape: { kind, operands } };
}

/** Builds a conjunction. Undefined operands are left out. */
export const and = (...operands: readonly (Expr | undefined)[]): Expr => combine("and", operands);

/** Builds a disjunction. Undefined operands are left out. */
export const or = (...operands: readonly (Expr | undefined)[]): Expr => combine("or", operands);

export function equals(leftOperand: Operand, rightOperand: Operand): Expr {
  const [left, right] = [toExpr(leftOperand), toExpr(rightOperand)];
  const [leftValue, rightValue] = [literalValue(left), literalValue(right)];
  if (leftValue !== undefined && rightValue !== undefined) return literal(leftValue === rightValue);
  if (rightValue === null && !left.nullable && left.type !== "any") return literal(false);
  if (typeof rightValue === "boolean" && left.type === "bool" && !left.nullable)
    return rightValue ? left : not(left);
  const { shape } = left;
  if (shape?.kind === "conditional" && rightValue !== undefined) {
    const [yes, no] = [equals(shape.yes, right), equals(shape.no, right)];
    if (literalValue(yes) !== undefined && literalValue(no) !== undefined)
      return conditional(shape.condition, yes, no);
  }
  const opposite = hcl("bool")`${left} != ${right}`.source;
  return { ...hcl("bool")`${left} == ${right}`, shape: { kind: "negatable", opposite } };
}

/** Checks whether an expression is a plain reference, or consists of literals and plain references. */
export function cannotFail({ source, shape }: Expr): boolean {
  if (shape?.kind === "list") return shape.items.every(cannotFail);
  if (shape?.kind === "object") return [...shape.entries.values()].every(cannotFail);
  return shape?.kind === "literal" || /^(var|local)\.[\w-]+$/.test(source);
}

/** Describes the result of an expression that returns one of several values. */
export function describeChoice(options: readonly Expr[]): Omit<Expr, "source"> {
  const filled = options.filter(({ source }) => !["null", "[]", "{}"].includes(source));
  const elements = new Set(filled.map(({ element }) => element ?? "any"));
  return {
    type: commonType(options),
    nullable: options.some(({ nullable }) => nullable),
    element: elements.size === 1 ? [...elements][0]! : "any",
  };
}

/**
 * Builds a choice between two values. HCL converts both results of `? :` to a common type, so values that may have
 * different types are selected from a list. For example, `true ? { a = 1 } : { b = "x" }` is `{ a = "1" }`, and
 * `true ? [1] : "x"` is an error. A value that could fail is evaluated only if it is selected.
 */
export function conditional(condition: Expr, yesOperand: Operand, noOperand: Operand): Expr {
  const [yes, no] = [toExpr(yesOperand), toExpr(noOperand)];
  const value = literalValue(condition);
  if (value !== undefined) return value ? yes : no;
  if (yes.source === no.source) return yes;
  if (no.shape?.kind === "conditional" && no.shape.condition.source === not(condition).source)
    return conditional(condition, yes, no.shape.yes);
  const result = describeChoice([yes, no]);
  if (result.type === "bool" && !result.nullable) {
    if (literalValue(no) !== undefined)
      return literalValue(no) ? or(not(condition), yes) : and(condition, yes);
    if (literalValue(yes) !== undefined)
      return literalValue(yes) ? or(condition, no) : and(not(condition), no);
  }
  const isScalar = (type: string | undefined) => type === "string" || type === "number" || type === "bool";
  const keepsTypes =
    literalValue(yes) === null ||
    literalValue(no) === null ||
    isScalar(result.type) ||
    (result.type === "list" && isScalar(result.element));
  const { source } = keepsTypes
    ? hcl("any")`${condition} ? ${yes} : ${no}`
    : hcl("any")`[${onlyIf(condition, yes)}, ${onlyIf(not(condition), no)}][${condition} ? 0 : 1]`;
  return { ...result, source, shape: { kind: "conditional", condition, yes, no } };
}

const onlyIf = (condition: Expr, value: Expr): Expr =>
  cannotFail(value) ? value : hcl("any")`${condition} ? ${value} : null`;

/** Returns the values among which an expression chooses. */
export const listBranches = (value: Expr): readonly Expr[] =>
  value.shape?.kind === "conditional"
    ? [value.shape.yes, value.shape.no].flatMap(listBranches)
    : value.shape?.kind === "try"
      ? value.shape.options.flatMap(listBranches)
      : [value];

/** Builds `try(…)`, which returns the first value that can be evaluated. */
export function firstValid(...operands: readonly Operand[]): Expr {
  const all = operands.map(toExpr).flatMap((one) => (one.shape?.kind === "try" ? one.shape.options : [one]));
  const last = all.findIndex((one) => literalValue(one) !== undefined);
  const options = last < 0 ? all : all.slice(0, last + 1);
  if (options.length === 1) return options[0]!;
  return { ...call("any", "try", ...options), ...describeChoice(options), shape: { kind: "try", options } };
}

/** Replaces null, which stands for an omitted parameter, with a default value. */
export function orElse(value: Expr | undefined, fallback: Operand): Expr {
  if (value === undefined || literalValue(value) === null) return toExpr(fallback);
  if (!value.nullable) return value;
  const { shape } = value;
  if (shape?.kind === "conditional")
    return conditional(shape.condition, orElse(shape.yes, fallback), orElse(shape.no, fallback));
  if (shape?.kind === "try") return firstValid(...shape.options.map((one) => orElse(one, fallback)));
  return conditional(not(equals(value, null)), { ...value, nullable: false }, fallback);
}

/** Applies a function to a value, or to each branch of a choice, so that literal branches are folded. Null stays null. */
export function mapValue(value: Expr, convert: (value: Expr) => Expr): Expr {
  const { shape } = value;
  if (literalValue(value) === null) return value;
  if (shape?.kind === "conditional")
    return conditional(shape.condition, mapValue(shape.yes, convert), mapValue(shape.no, convert));
  if (!value.nullable) return convert(value);
  if (shape?.kind === "try") {
    const converted = shape.options.map((one) => mapValue(one, convert));
    // A conversion inside `try` could fail unnoticed, so only conversions that change nothing stay inside.
    if (converted.every((one, at) => one.source === shape.options[at]!.source))
      return firstValid(...converted);
  }
  const converted = convert({ source: value.source, type: value.type, element: value.element ?? "any" });
  return converted.source === value.source
    ? { ...converted, nullable: true }
    : conditional(equals(value, null), null, converted);
}
