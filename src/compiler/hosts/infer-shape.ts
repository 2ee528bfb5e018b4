/**
 * @module Infers at compile time whether `hosts` and `ssh` values are strings or objects, and which attributes the
 * objects may have. The compiler can then omit unused settings and secrets from its output.
 */
import type { Expression, ForExpression, FunctionCall } from "../../lang/hcl/syntax-tree.ts";
import { memoize } from "../../values/memoize.ts";
import type { LocalValues } from "../check/provider-dependency.ts";
import type { VariableBlock } from "../model.ts";
import type { ModuleHostValues } from "../per-host/host-values.ts";
import { isKnownString, literalString } from "./literal-expressions.ts";
import { memoiseLocalAnalysis } from "./local-value-analysis.ts";
import {
  describeObject,
  describeType,
  type Structure,
  stringStructure,
  unionStructures,
  type ValueShape,
} from "./type-shapes.ts";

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
  /** The values that are declared as maps by host name, although a reference to them selects one entry. */
  readonly hostValues?: ModuleHostValues | undefined;
}

interface ShapeInferenceContext extends VariablesAndLocals {
  readonly inferLocal: (name: string) => Structure;
  /**
   * The structure of each `for` variable that is in scope, keyed by name. It is `"instance"` if the loop iterates over
   * another provider's resource, such as `aws_instance.web`.
   */
  readonly bound: ReadonlyMap<string, Structure | "instance">;
}

const getContext = memoize((values: VariablesAndLocals): ShapeInferenceContext => {
  const context: ShapeInferenceContext = {
    ...values,
    inferLocal: memoiseLocalAnalysis(values.locals, (local) => inferStructure(local, context), {}),
    bound: new Map(),
  };
  return context;
});

/**
 * Infers whether an expression is a string or an object, and which attributes it may have. Returns undefined if this
 * cannot be determined at compile time.
 */
export const inferShape = (expression: Expression, values: VariablesAndLocals): ValueShape | undefined =>
  inferStructure(expression, getContext(values)).shape;

/** Infers the attributes that an expression may have. Returns undefined unless it certainly has no others. */
export function inferAttributes(
  expression: Expression,
  values: VariablesAndLocals,
): ReadonlySet<string> | undefined {
  const shape = inferShape(expression, values);
  return shape?.isPresumed ? undefined : shape?.attributes;
}

/**
 * Infers whether the elements of a map are strings or objects, and which attributes they may have. Returns undefined if
 * this cannot be determined at compile time.
 */
export const inferElementShape = (
  expression: Expression,
  values: VariablesAndLocals,
): ValueShape | undefined => inferStructure(expression, getContext(values)).select?.().shape;

const presumedString: Structure = { shape: { mayBeString: true, attributes: new Set(), isPresumed: true } };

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

function inferStructure(expression: Expression, context: ShapeInferenceContext): Structure {
  if (isKnownString(expression)) return stringStructure;
  if (isOtherProviderAttribute(expression, context)) return presumedString;
  const infer = (part: Expression) => inferStructure(part, context);
  switch (expression.kind) {
    case "parentheses":
      return infer(expression.inner);
    case "template": {
      const [only] = expression.parts;
      return only?.kind === "interpolation" ? infer(only.expression) : {};
    }
    case "variable": {
      const bound = context.bound.get(expression.name) ?? {};
      return bound === "instance" ? {} : bound;
    }
    case "object":
      return describeObject(expression, infer);
    case "for": {
      const value = expression.grouped
        ? {}
        : inferStructure(expression.value, bindForVariables(expression, context));
      return { select: () => value };
    }
    case "attributeAccess":
      return inferNamedValue(expression, context) ?? selectMember(infer(expression.object), expression.name);
    case "index":
      return selectMember(infer(expression.collection), literalString(expression.key));
    case "conditional":
      return unionStructures([infer(expression.then), infer(expression.otherwise)]);
    case "call":
      return inferCall(expression, context);
    default:
      return {};
  }
}

/** Returns the structure of an attribute or element. `key` is undefined if it is computed. */
function selectMember(collection: Structure, key: string | undefined): Structure {
  const member = collection.select?.(key) ?? {};
  const { shape } = member;
  // A presumed string may be a whole host here. A missing member must still be evaluated, so that it causes an error.
  return shape?.isPresumed || (shape?.mayBeString === false && shape.attributes.size === 0) ? {} : member;
}

function inferCall({ name, args, expandFinal }: FunctionCall, context: ShapeInferenceContext): Structure {
  if (stringFunctions.includes(name)) return stringStructure;
  if (expandFinal) return {};
  if (name === "merge" || name === "tomap") {
    const merged = unionStructures(args.map((arg) => inferStructure(arg, context)));
    // These functions take no strings, so an argument that is presumed to be one is an unknown object.
    return merged.shape?.isPresumed ? {} : merged;
  }
  const splat = name === "zipmap" && args[1]?.kind === "splat" ? args[1] : undefined;
  return splat !== undefined && isOtherProviderResource(splat.source, context) && splat.steps.length === 1
    ? { select: () => presumedString }
    : {};
}

/**
 * Infers the structure of `var.NAME` from its type constraint, or of `local.NAME` from its expression. Returns undefined
 * for any other attribute.
 */
function inferNamedValue(
  { object, name }: Expression & { readonly kind: "attributeAccess" },
  { bound, hostValues, variables, inferLocal }: ShapeInferenceContext,
): Structure | undefined {
  if (object.kind !== "variable" || bound.has(object.name)) return undefined;
  // Only the type is used, because a caller can override the default.
  if (object.name === "var" && !hostValues?.variables.has(name))
    return describeType(variables.get(name)?.type);
  // The expressions of generated local values only stand for their dependencies.
  const isWritten = !name.startsWith("conn3x_") && !hostValues?.locals.has(name);
  return object.name === "local" && isWritten ? inferLocal(name) : undefined;
}

function bindForVariables(
  { collection, keyName, valueName, key }: ForExpression,
  context: ShapeInferenceContext,
): ShapeInferenceContext {
  const element = isOtherProviderResource(collection, context)
    ? "instance"
    : inferStructure(collection, context).select?.();
  const bound = new Map(context.bound).set(valueName, element ?? {});
  // An unknown collection may be a set of objects, whose keys are its elements. Those cannot be keys of the result.
  const isString = element !== undefined || (key?.kind === "variable" && key.name === keyName);
  return {
    ...context,
    bound: keyName === undefined ? bound : bound.set(keyName, isString ? stringStructure : {}),
  };
}

/**
 * Checks whether an expression reads an attribute of another provider's resource, as in `aws_instance.web.public_ip`,
 * `aws_instance.web[0].public_ip` or `i.public_ip`. Such a value is presumed to be an address, because host objects are
 * normally written as `{ address = … }`.
 */
function isOtherProviderAttribute(expression: Expression, context: ShapeInferenceContext): boolean {
  if (expression.kind !== "attributeAccess") return false;
  const { object } = expression;
  if (object.kind === "variable") return context.bound.get(object.name) === "instance";
  return isOtherProviderResource(object.kind === "index" ? object.collection : object, context);
}

/**
 * Checks whether an expression refers to a data source or to another provider's resource, such as `aws_instance.web`.
 * Resources such as `terraform_data` are excluded because they can hold any value.
 */
function isOtherProviderResource(expression: Expression, { bound }: ShapeInferenceContext): boolean {
  if (expression.kind !== "attributeAccess") return false;
  const { object } = expression;
  const root = object.kind === "attributeAccess" ? object.object : object;
  if (root.kind !== "variable" || bound.has(root.name)) return false;
  return root === object
    ? root.name.includes("_") && !/^(conn3x|terraform)_/.test(root.name)
    : root.name === "data";
}
