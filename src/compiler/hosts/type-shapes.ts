/** @module Describes the possible forms of a host or `ssh` value and of its elements, and derives them from a type. */
import type { Expression, ObjectExpression } from "../../lang/hcl/syntax-tree.ts";
import { memoizeByString, once } from "../../values/memoize.ts";
import { literalKey } from "./literal-expressions.ts";

/** The possible forms of a value: a string, an object with certain attributes, or either. */
export interface ValueShape {
  readonly mayBeString: boolean;
  /** The attributes that the value may have if it is an object. Empty if it cannot be an object. */
  readonly attributes: ReadonlySet<string>;
  /** Whether the value is only presumed to be a string. It must be used as one, so that an object causes an error. */
  readonly isPresumed?: boolean;
}

/** The inferred structure of a value at every depth. An empty object means that nothing is known. */
export interface Structure {
  readonly shape?: ValueShape | undefined;
  /** Returns the structure of an attribute or element. Without a key, the result covers all of them. */
  readonly select?: (key?: string) => Structure;
}

export const stringStructure: Structure = { shape: { mayBeString: true, attributes: new Set() } };

/** Returns a structure that covers all of the given ones. */
export function unionStructures(all: readonly Structure[]): Structure {
  const shape = unionShapes(all.map((one) => one.shape));
  if (all.some((one) => one.select === undefined)) return { shape };
  // Local values can reach the same union on exponentially many paths.
  const selectKey = memoizeByString(100, (key) => unionStructures(all.map((one) => one.select!(key))));
  const selectAny = once(() => unionStructures(all.map((one) => one.select!())));
  return { shape, select: (key) => (key === undefined ? selectAny() : selectKey(key)) };
}

function unionShapes(shapes: readonly (ValueShape | undefined)[]): ValueShape | undefined {
  const known = shapes.filter((shape) => shape !== undefined);
  const attributes = new Set(known.flatMap((shape) => [...shape.attributes]));
  const isPresumed = known.some((shape) => shape.isPresumed);
  // Among objects, a presumed string could be another object, which would silently lose its other attributes.
  if (known.length < shapes.length || (isPresumed && attributes.size > 0)) return undefined;
  return { mayBeString: known.some((shape) => shape.mayBeString), attributes, isPresumed };
}

/** Returns the structure of an object expression or of the argument of `object(…)`. */
export function describeObject(
  { items }: ObjectExpression,
  infer: (value: Expression) => Structure,
): Structure {
  const members = items.map(({ key, value }) => ({ name: literalKey(key), structure: infer(value) }));
  const byName = Map.groupBy(members, ({ name }) => name);
  const union = (some: Readonly<typeof members>) => unionStructures(some.map(({ structure }) => structure));
  const selectAny = once(() => union(members));
  const names = [...byName.keys()];
  if (!names.every((name) => name !== undefined)) return { select: selectAny };
  return {
    shape: { mayBeString: false, attributes: new Set(names) },
    select: (key) => (key === undefined ? selectAny() : union(byName.get(key) ?? [])),
  };
}

/** Returns the structure that a type constraint guarantees. */
export function describeType(type: Expression | undefined): Structure {
  if (type?.kind === "variable" && type.name === "string") return stringStructure;
  if (type?.kind !== "call") return {};
  const [inner] = type.args;
  if (type.name === "optional") return describeType(inner);
  if (type.name === "map" || type.name === "list") return { select: () => describeType(inner) };
  return type.name === "object" && inner?.kind === "object" ? describeObject(inner, describeType) : {};
}
