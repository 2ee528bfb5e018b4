/**
 * @module The types of what can be given to a setting, and of what can be referred to.
 */

declare const valueType: unique symbol;

/**
 * A value that the engine computes, usually once for each host. Give it to a setting or put it into a template literal.
 * JavaScript's own operators cannot see its value: conditions and arithmetic are written with `expr`.
 */
export interface Expression<T = unknown> {
  readonly [valueType]: T;
}

/** An expression whose type only the engine knows. It fits every setting, and so do its attributes. */
export interface Untyped extends Expression<never> {
  readonly [attribute: string]: Untyped;
}

/** An expression whose attributes and elements are expressions too: `host.facts.os.family`. */
export type Reference<T> = unknown extends T ? Untyped : Expression<T> & Members<T>;

type Members<T> = [T] extends [readonly (infer Element)[]]
  ? { readonly [index: number]: Reference<Element> }
  : [T] extends [object]
    ? { readonly [Name in keyof T]-?: Reference<Required<T>[Name]> }
    : unknown;

/** `IResolvable` of CDK Terrain and CDKTF. Their other tokens have the type of the value that they stand for. */
interface Resolvable {
  readonly creationStack: string[];
  resolve(context: never): unknown;
}

/** A `T`, written out or computed, as a whole or in parts. */
export type Input<T> = unknown extends T
  ? unknown
  : WrittenOut<T> | Expression<T extends string ? string : Exclude<T, undefined>> | Resolvable;

type WrittenOut<T> = T extends readonly (infer Element)[]
  ? readonly Input<Element>[]
  : T extends object
    ? Inputs<T>
    : T;

/** An object whose attributes are each an {@link Input}. `undefined` is the same as leaving one out. */
export type Inputs<T> = { [Name in keyof T]: Input<T[Name]> };
