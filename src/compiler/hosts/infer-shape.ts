/**
 * @module Infers at compile time whether `hosts` and `ssh` values are strings or objects, and which attributes the
 * objects may have. The compiler can then omit unused settings and secrets from its output.
 */
import type { Expression, ForExpression } from "../../lang/hcl/syntax-tree.ts";
import type { LocalValues } from "../check/provider-dependency.ts";
import type { VariableBlock } from "../model.ts";
import { isKnownString, literalKey } from "./literal-expressions.ts";
import { memoiseLocalAnalysis } from "./local-value-analysis.ts";
import { elementShapeFromType, shapeFromType, unionShapes, type ValueShape } from "./type-shapes.ts";

/**
 * The input variables and local values of a module, which static analysis uses to resolve `var.*` and `local.*`
 * references.
 */
export interface VariablesAndLocals {
  readonly variables: ReadonlyMap<
    string,
    Pick<VariableBlock, "sensitive" | "type"> & Partial<Pick<VariableBlock, "default">>
  >;
  readonly locals: LocalValues;
}

interface ShapeInferenceContext extends Pick<VariablesAndLocals, "variables"> {
  readonly shapeOfLocal: (name: string) => ValueShape | undefined;
  /** Infers whether the elements of a map in `locals` are strings or objects, and which attributes they have. */
  readonly elementsOfLocal: (name: string) => ValueShape | undefined;
  /** The inferred structure (string or object) of each `for` variable that is in scope, keyed by name. */
  readonly bound: ReadonlyMap<string, InferredLoopVariableType>;
}

/**
 * The inferred type of a `for` loop variable. It is `"instance"` if the loop iterates over another provider's resource,
 * such as `aws_instance.web`, and undefined if the type cannot be inferred.
 */
type InferredLoopVariableType = ValueShape | "instance" | undefined;

function createContext({ variables, locals }: VariablesAndLocals): ShapeInferenceContext {
  const context: ShapeInferenceContext = {
    variables,
    shapeOfLocal: memoiseLocalAnalysis(locals, (local) => inferValueShape(local, context), undefined),
    elementsOfLocal: memoiseLocalAnalysis(locals, (local) => inferMapShape(local, context), undefined),
    bound: new Map(),
  };
  return context;
}

/**
 * Infers whether an expression is a string or an object, and which attributes it may have. Returns undefined if this
 * cannot be determined at compile time.
 */
export const inferShape = (expression: Expression, values: VariablesAndLocals): ValueShape | undefined =>
  inferValueShape(expression, createContext(values));

/**
 * Infers whether the elements of a map are strings or objects, and which attributes they may have. Returns undefined if
 * this cannot be determined at compile time.
 */
export const inferElementShape = (
  expression: Expression,
  values: VariablesAndLocals,
): ValueShape | undefined => inferMapShape(expression, createContext(values));

/** Infers whether a `for` expression produces strings or objects, and which attributes they may have. */
export const inferForValueShape = (
  expression: ForExpression,
  values: VariablesAndLocals,
): ValueShape | undefined =>
  inferValueShape(expression.value, bindForVariables(expression, createContext(values)));

const stringShape: ValueShape = { mayBeString: true, attributes: new Set() };

/** Functions whose result is always a string. */
const stringFunctions: readonly string[] = [
  "chomp",
  "cidrhost",
  "format",
  "join",
  "lower",
  "replace",
  "substr",
  "tostring",
  "trim",
  "trimprefix",
  "trimspace",
  "trimsuffix",
  "upper",
];

function inferValueShape(expression: Expression, context: ShapeInferenceContext): ValueShape | undefined {
  if (isKnownString(expression) || isOtherProviderAttribute(expression, context)) return stringShape;
  switch (expression.kind) {
    case "parentheses":
      return inferValueShape(expression.inner, context);
    case "template": {
      const [only] = expression.parts;
      return only?.kind === "interpolation" ? inferValueShape(only.expression, context) : undefined;
    }
    case "variable": {
      const bound = context.bound.get(expression.name);
      return bound === "instance" ? undefined : bound;
    }
    case "object": {
      const names = expression.items.map((item) => literalKey(item.key));
      return names.every((name) => name !== undefined)
        ? { mayBeString: false, attributes: new Set(names) }
        : undefined;
    }
    case "attributeAccess":
      return inferNamedValueShape(expression, context, shapeFromType, context.shapeOfLocal);
    case "conditional":
      return unionShapes([
        inferValueShape(expression.then, context),
        inferValueShape(expression.otherwise, context),
      ]);
    case "call":
      return stringFunctions.includes(expression.name) ? stringShape : undefined;
    default:
      return undefined;
  }
}

function inferMapShape(expression: Expression, context: ShapeInferenceContext): ValueShape | undefined {
  switch (expression.kind) {
    case "parentheses":
      return inferMapShape(expression.inner, context);
    case "object":
      return unionShapes(expression.items.map((item) => inferValueShape(item.value, context)));
    case "for":
      return expression.grouped
        ? undefined
        : inferValueShape(expression.value, bindForVariables(expression, context));
    case "attributeAccess":
      return inferNamedValueShape(expression, context, elementShapeFromType, context.elementsOfLocal);
    case "conditional":
      return unionShapes([
        inferMapShape(expression.then, context),
        inferMapShape(expression.otherwise, context),
      ]);
    case "call":
      return inferCallShape(expression, context);
    default:
      return undefined;
  }
}

function inferCallShape(
  call: Expression & { readonly kind: "call" },
  context: ShapeInferenceContext,
): ValueShape | undefined {
  const [first, second] = call.args;
  if (call.name === "merge" && !call.expandFinal)
    return unionShapes(call.args.map((arg) => inferMapShape(arg, context)));
  if (call.name === "tomap" && first !== undefined) return inferMapShape(first, context);
  const splat = call.name === "zipmap" && second?.kind === "splat" ? second : undefined;
  return splat !== undefined && isOtherProviderResource(splat.source) && splat.steps.length === 1
    ? stringShape
    : undefined;
}

/**
 * Infers the structure (string or object) of `var.NAME` from its type constraint, or of `local.NAME` from its
 * expression.
 */
function inferNamedValueShape(
  { object, name }: Expression & { readonly kind: "attributeAccess" },
  context: ShapeInferenceContext,
  ofType: (type: Expression) => ValueShape | undefined,
  ofLocal: (name: string) => ValueShape | undefined,
): ValueShape | undefined {
  if (object.kind !== "variable" || context.bound.has(object.name)) return undefined;
  if (object.name === "var") {
    const type = context.variables.get(name)?.type;
    return type && ofType(type);
  }
  return object.name === "local" ? ofLocal(name) : undefined;
}

function bindForVariables(
  { collection, keyName, valueName }: ForExpression,
  context: ShapeInferenceContext,
): ShapeInferenceContext {
  const element: InferredLoopVariableType = isOtherProviderResource(collection)
    ? "instance"
    : inferMapShape(collection, context);
  const bound = new Map(context.bound).set(valueName, element);
  return { ...context, bound: keyName === undefined ? bound : bound.set(keyName, stringShape) };
}

/**
 * Checks whether an expression reads an attribute of another provider's resource, as in `aws_instance.web.public_ip`,
 * `aws_instance.web[0].public_ip` or `i.public_ip`. Such a value is assumed to be an address, because host objects are
 * normally written as `{ address = … }`.
 */
function isOtherProviderAttribute(expression: Expression, { bound }: ShapeInferenceContext): boolean {
  if (expression.kind !== "attributeAccess") return false;
  const { object } = expression;
  if (object.kind === "variable") return bound.get(object.name) === "instance";
  return isOtherProviderResource(object.kind === "index" ? object.collection : object);
}

/**
 * Checks whether an expression refers to a data source or to another provider's resource, such as `aws_instance.web`.
 * Resources such as `terraform_data` are excluded because they can hold any value.
 */
function isOtherProviderResource(expression: Expression): boolean {
  if (expression.kind !== "attributeAccess") return false;
  const { object } = expression;
  if (object.kind === "attributeAccess") {
    return object.object.kind === "variable" && object.object.name === "data";
  }
  return object.kind === "variable" && object.name.includes("_") && !/^(conn3x|terraform)_/.test(object.name);
}
