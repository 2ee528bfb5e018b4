/**
 * @module Defines the TypeScript types that let a construct's settings accept either literal values or HCL expressions.
 */

declare const valueType: unique symbol;

/**
 * An HCL expression that is evaluated at plan or apply time, usually once per host. Assign it to a setting or
 * interpolate it into a template literal. Its value is not available in JavaScript, so use `expr` for conditions and
 * arithmetic.
 */
export interface Expression<T = unknown> {
  readonly [valueType]: T;
}

/**
 * An expression whose type is not known at compile time. The expression and its attributes can be assigned to any
 * setting.
 */
export interface UntypedExpression extends Expression<never> {
  readonly [attribute: string]: UntypedExpression;
}

/** An expression whose attributes and elements can be accessed as further expressions, as in `host.facts.os.family`. */
export type Reference<T> = unknown extends T
  ? UntypedExpression
  : Expression<T> & NestedAttributeReferences<T>;

type NestedAttributeReferences<T> = [T] extends [readonly (infer Element)[]]
  ? { readonly [index: number]: Reference<Element> }
  : [T] extends [object]
    ? { readonly [Name in keyof T]-?: Reference<Required<T>[Name]> }
    : unknown;

/**
 * The `IResolvable` token interface of CDK Terrain and CDKTF. String, number and list tokens need no declaration here,
 * because the CDK types them as plain strings, numbers and arrays.
 */
interface CdkResolvableToken {
  readonly creationStack: string[];
  resolve(context: never): unknown;
}

/** A value of type `T` that can be a literal, an expression, or a collection that mixes both. */
export type Input<T> = unknown extends T
  ? unknown
  : LiteralInput<T> | Expression<T extends string ? string : Exclude<T, undefined>> | CdkResolvableToken;

type LiteralInput<T> = T extends readonly (infer Element)[]
  ? readonly Input<Element>[]
  : T extends object
    ? Inputs<T>
    : T;

/**
 * An object in which every attribute accepts an {@link Input}. Setting an attribute to `undefined` is the same as
 * omitting it.
 */
export type Inputs<T> = { [Name in keyof T]: Input<T[Name]> };
