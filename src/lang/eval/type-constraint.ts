/**
 * @module Parses type constraints such as `list(object({ name = string, port = optional(number, 22) }))`.
 *
 * Type constraints use expression syntax but are not evaluated, so `string` is not a variable and `list(…)` is not a
 * function call. Source: OpenTofu's language documentation, "Type Constraints".
 */
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { didYouMean } from "../../diagnostics/suggestions.ts";
import { convert, isConversionError } from "../../values/convert.ts";
import {
  boolType,
  dynamicType,
  listOf,
  mapOf,
  numberType,
  objectOf,
  setOf,
  stringType,
  type Type,
  tupleOf,
} from "../../values/type.ts";
import type { Value } from "../../values/value.ts";
import type { Expression, FunctionCall, ObjectExpression, TupleExpression } from "../hcl/syntax-tree.ts";
import { evaluate } from "./evaluate.ts";
import type { OptionalAttributeDefaults } from "./optional-attribute-defaults.ts";
import { createScope } from "./scope.ts";

/** A type together with the default values of its optional attributes. */
export interface TypeConstraint {
  readonly type: Type;
  /**
   * The defaults that `optional(type, default)` declares at any depth, or undefined if the type has no defaults. See
   * `applyDefaults`.
   */
  readonly defaults: OptionalAttributeDefaults | undefined;
}

/**
 * Parses a type expression such as `list(string)` into a type constraint. Invalid parts are reported as errors and
 * treated as `any`.
 */
export function parseTypeConstraint(expression: Expression): TypeConstraint & {
  readonly diagnostics: readonly Diagnostic[];
} {
  const diagnostics: Diagnostic[] = [];
  const addError: TypeConstraintErrorReporter = (code, summary, detail, { file, start, end }) => {
    diagnostics.push(errorDiagnostic(code, summary, detail, { range: { file, start, end } }));
  };
  const constraint = readQuoted(expression, addError) ?? readType(expression, addError);
  return { ...constraint, diagnostics };
}

type TypeConstraintErrorReporter = (
  code: string,
  summary: string,
  detail: string,
  range: SourceRange,
) => void;

const primitives: Readonly<Record<string, Type>> = {
  string: stringType,
  number: numberType,
  bool: boolType,
  any: dynamicType,
};
const constructors = ["list", "set", "map", "object", "tuple"];
const anyType: TypeConstraint = { type: dynamicType, defaults: undefined };
const invalidTypeSummary = "Invalid type specification";

function readType(expression: Expression, addError: TypeConstraintErrorReporter): TypeConstraint {
  switch (expression.kind) {
    case "variable":
      return readName(expression.name, expression, addError);
    case "call":
      return readConstructor(expression, addError);
  }
  addError(
    "invalid-type-constraint",
    invalidTypeSummary,
    "A type specification is either a primitive type keyword (bool, number, string), the keyword any, or a complex type constructor call, like list(string).",
    expression,
  );
  return anyType;
}

function readName(name: string, range: SourceRange, addError: TypeConstraintErrorReporter): TypeConstraint {
  if (Object.hasOwn(primitives, name)) return { type: primitives[name]!, defaults: undefined };
  if (constructors.includes(name)) {
    const example =
      name === "object"
        ? "object({ name = string })"
        : name === "tuple"
          ? "tuple([string, number])"
          : `${name}(string)`;
    addError(
      "invalid-type-constraint",
      invalidTypeSummary,
      `The ${name} type constructor requires one argument, for example ${example}.`,
      range,
    );
  } else {
    const hint = didYouMean(name, [...Object.keys(primitives), ...constructors]);
    addError(
      "invalid-type-constraint",
      invalidTypeSummary,
      `The keyword ${JSON.stringify(name)} is not a valid type specification.${hint}`,
      range,
    );
  }
  return anyType;
}

/**
 * Parses the legacy quoted types "string", "list" and "map", which are valid only at the top level. Returns undefined
 * if the expression is not a literal string.
 */
function readQuoted(
  expression: Expression,
  addError: TypeConstraintErrorReporter,
): TypeConstraint | undefined {
  const [part] = expression.kind === "template" ? expression.parts : [];
  if (expression.kind !== "template" || part?.kind !== "literal" || expression.parts.length !== 1)
    return undefined;
  if (part.value === "string") return { type: stringType, defaults: undefined };
  if (part.value === "list") return { type: listOf(dynamicType), defaults: undefined };
  if (part.value === "map") return { type: mapOf(dynamicType), defaults: undefined };
  addError(
    "invalid-type-constraint",
    invalidTypeSummary,
    "A type must not be in quotes. Remove the quotes.",
    expression,
  );
  return anyType;
}

function readConstructor(call: FunctionCall, addError: TypeConstraintErrorReporter): TypeConstraint {
  const { name } = call;
  if (name === "optional") {
    addError(
      "invalid-type-constraint",
      invalidTypeSummary,
      "The optional() modifier is allowed only for the attributes of an object() type.",
      call,
    );
    return anyType;
  }
  if (!constructors.includes(name)) {
    const hint = didYouMean(name, constructors);
    addError(
      "invalid-type-constraint",
      invalidTypeSummary,
      `The keyword ${JSON.stringify(name)} is not a valid type constructor.${hint}`,
      call.nameRange,
    );
    return anyType;
  }
  const [argument, extra] = call.args;
  if (argument === undefined || extra !== undefined) {
    addError(
      "invalid-type-constraint",
      invalidTypeSummary,
      `The ${name} type constructor requires one argument.`,
      extra ?? call,
    );
    return anyType;
  }
  if (name === "object") return readObject(argument, addError);
  if (name === "tuple") return readTuple(argument, addError);
  const element = readType(argument, addError);
  const type =
    name === "list" ? listOf(element.type) : name === "set" ? setOf(element.type) : mapOf(element.type);
  return { type, defaults: element.defaults && { element: element.defaults } };
}

function readTuple(argument: Expression, addError: TypeConstraintErrorReporter): TypeConstraint {
  if (argument.kind !== "tuple") {
    addError(
      "invalid-type-constraint",
      invalidTypeSummary,
      "The tuple type constructor requires a list of element types: tuple([string, number]).",
      argument,
    );
    return anyType;
  }
  const elements = (argument satisfies TupleExpression).items.map((item) => readType(item, addError));
  const defaults = new Map<number, OptionalAttributeDefaults>();
  for (const [i, element] of elements.entries())
    if (element.defaults !== undefined) defaults.set(i, element.defaults);
  return {
    type: tupleOf(elements.map(({ type }) => type)),
    defaults: defaults.size === 0 ? undefined : { elements: defaults },
  };
}

function readObject(argument: Expression, addError: TypeConstraintErrorReporter): TypeConstraint {
  if (argument.kind !== "object") {
    addError(
      "invalid-type-constraint",
      invalidTypeSummary,
      "The object type constructor requires a map of attribute types: object({ name = string }).",
      argument,
    );
    return anyType;
  }
  const types: [string, Type][] = [];
  const optional = new Set<string>();
  const values = new Map<string, Value>();
  const inner = new Map<string, OptionalAttributeDefaults>();
  for (const { key, value } of (argument satisfies ObjectExpression).items) {
    const name = attributeName(key, addError);
    if (name === undefined) continue;
    const attribute = readAttribute(value, addError);
    if (types.some(([other]) => other === name))
      addError(
        "invalid-type-constraint",
        invalidTypeSummary,
        `The attribute ${JSON.stringify(name)} is already declared. Attribute names must be unique.`,
        key,
      );
    types.push([name, attribute.type]);
    if (attribute.optional) optional.add(name);
    if (attribute.value !== undefined) values.set(name, attribute.value);
    if (attribute.defaults !== undefined) inner.set(name, attribute.defaults);
  }
  const type = objectOf(Object.fromEntries(types), optional.size === 0 ? undefined : optional);
  if (values.size === 0 && inner.size === 0) return { type, defaults: undefined };
  return { type, defaults: { values, attributes: inner } };
}

function attributeName(key: Expression, addError: TypeConstraintErrorReporter): string | undefined {
  if (key.kind === "variable") return key.name;
  if (key.kind === "keyword") return String(key.value);
  addError(
    "invalid-type-constraint",
    invalidTypeSummary,
    "Object constructor map keys must be attribute names, written without quotes.",
    key,
  );
  return undefined;
}

interface AttributeTypeConstraint extends TypeConstraint {
  readonly optional: boolean;
  /** The default value, converted to the attribute's type. */
  readonly value?: Value;
}

function readAttribute(
  expression: Expression,
  addError: TypeConstraintErrorReporter,
): AttributeTypeConstraint {
  if (expression.kind !== "call" || expression.name !== "optional")
    return { ...readType(expression, addError), optional: false };
  const [typeExpression, defaultExpression, extra] = expression.args;
  if (typeExpression === undefined || extra !== undefined) {
    addError(
      "invalid-type-constraint",
      invalidTypeSummary,
      "The optional() modifier requires the attribute type, and accepts a default value as its second argument.",
      extra ?? expression,
    );
    return { ...anyType, optional: true };
  }
  const constraint = { ...readType(typeExpression, addError), optional: true };
  if (defaultExpression === undefined) return constraint;
  const value = readDefault(defaultExpression, constraint.type, addError);
  return value === undefined ? constraint : { ...constraint, value };
}

/**
 * Evaluates the default of an optional attribute, which must be a constant, and converts it to `type`. Reports an error
 * and returns undefined if either step fails.
 */
function readDefault(
  expression: Expression,
  type: Type,
  addError: TypeConstraintErrorReporter,
): Value | undefined {
  const { value, diagnostics } = evaluate(expression, createScope({}));
  if (hasErrors(diagnostics)) {
    const reason = diagnostics.map(({ detail }) => detail).join(" ");
    addError(
      "invalid-optional-default",
      "Invalid default value for optional attribute",
      `The default must be a constant. ${reason}`,
      expression,
    );
    return undefined;
  }
  const converted = convert(value, type);
  if (!isConversionError(converted)) return converted.value;
  const detail = `This default value is not compatible with the attribute's type constraint: ${converted.error}.`;
  addError("invalid-optional-default", "Invalid default value for optional attribute", detail, expression);
  return undefined;
}
