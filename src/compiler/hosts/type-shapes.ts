/** @module Uses a variable's type constraint to infer whether a host or `ssh` value is a string or an object. */
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { literalKey } from "./literal-expressions.ts";

/** The possible forms of a value: a string, an object with certain attributes, or either. */
export interface ValueShape {
  readonly mayBeString: boolean;
  /** The attributes that the value may have if it is an object. Empty if it cannot be an object. */
  readonly attributes: ReadonlySet<string>;
}

/** Combines the possible forms (string or object) of several values. Returns undefined if any of them is unknown. */
export function unionShapes(shapes: readonly (ValueShape | undefined)[]): ValueShape | undefined {
  const known = shapes.filter((shape) => shape !== undefined);
  if (known.length < shapes.length) return undefined;
  return {
    mayBeString: known.some((shape) => shape.mayBeString),
    attributes: new Set(known.flatMap((shape) => [...shape.attributes])),
  };
}

/**
 * Determines whether a type constraint describes a string or an object, and which attributes the object has. Returns
 * undefined for any other type.
 */
export function shapeFromType(type: Expression): ValueShape | undefined {
  if (type.kind === "variable") {
    return type.name === "string" ? { mayBeString: true, attributes: new Set() } : undefined;
  }
  if (type.kind !== "call") return undefined;
  const [inner] = type.args;
  if (type.name === "optional") return inner && shapeFromType(inner);
  const names = type.name === "object" ? readAttributeTypes(inner) : undefined;
  return names && { mayBeString: false, attributes: new Set(names.map(([name]) => name)) };
}

/**
 * Determines whether the elements of a `map(…)` or `object({ … })` type are strings or objects. Returns undefined for
 * any other type.
 */
export function elementShapeFromType(type: Expression): ValueShape | undefined {
  if (type.kind !== "call") return undefined;
  const [inner] = type.args;
  if (type.name === "map") return inner && shapeFromType(inner);
  if (type.name === "optional") return inner && elementShapeFromType(inner);
  const attributes = type.name === "object" ? readAttributeTypes(inner) : undefined;
  return attributes && unionShapes(attributes.map(([, attribute]) => shapeFromType(attribute)));
}

function readAttributeTypes(
  object: Expression | undefined,
): readonly (readonly [string, Expression])[] | undefined {
  if (object?.kind !== "object") return undefined;
  const found = object.items.flatMap(({ key, value }): (readonly [string, Expression])[] => {
    const name = literalKey(key);
    return name === undefined ? [] : [[name, value]];
  });
  return found.length === object.items.length ? found : undefined;
}
