/**
 * @module Derives the concrete types of values from type constraints, and reuses existing type objects whenever
 * possible.
 */
import { objectOf, type Type, tupleOf, typeEquals } from "./type.ts";
import type { Value } from "./value.ts";

type ObjectType = Extract<Type, { kind: "object" }>;

const plainTypes = new WeakMap<Type, Type>();

/**
 * Makes all optional attributes of a type constraint required, at any depth. A type without optional attributes is
 * returned unchanged.
 */
export function withoutOptional(type: Type): Type {
  if (!("element" in type || "elements" in type || "attributes" in type)) return type;
  return plainTypes.getOrInsertComputed(type, () => makeWithoutOptional(type));
}

function makeWithoutOptional(type: Type): Type {
  switch (type.kind) {
    case "list":
    case "set":
    case "map": {
      const element = withoutOptional(type.element);
      return element === type.element ? type : { kind: type.kind, element };
    }
    case "tuple": {
      const elements = type.elements.map(withoutOptional);
      return elements.every((element, i) => element === type.elements[i]) ? type : tupleOf(elements);
    }
    case "object": {
      const attributes = Object.entries(type.attributes);
      const plain = attributes.map(([name, inner]) => [name, withoutOptional(inner)] as const);
      const same = type.optional === undefined && plain.every(([, inner], i) => inner === attributes[i]![1]);
      return same ? type : objectOf(Object.fromEntries(plain));
    }
    default:
      return type;
  }
}

/**
 * Creates an object value from attributes that have already been converted to the type `wanted`. The existing type
 * object is reused if possible, which makes type comparisons fast across thousands of values.
 */
export function objectOfType(wanted: ObjectType, attributes: ReadonlyMap<string, Value>): Value {
  const plain = withoutOptional(wanted) as ObjectType;
  let same = true;
  attributes.forEach(({ type }, name) => {
    const expected = plain.attributes[name]!;
    same &&= type === expected || typeEquals(type, expected);
  });
  if (same) return { type: plain, data: attributes };
  const types = Object.fromEntries([...attributes].map(([name, { type }]) => [name, type]));
  return { type: objectOf(types), data: attributes };
}
