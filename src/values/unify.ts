/**
 * @module Determines whether one type is convertible to another, and finds the common type of several types. The two
 * operations are mutually recursive.
 *
 * The rules follow cty (`convert.GetConversionUnsafe`, `convert.UnifyUnsafe`). For example, `[1]` and `[2, 3]` unify to
 * a list, and `{a = 1}` and `{b = 2}` unify to a map. A conversion between convertible types may still fail for a
 * particular value, such as `"x"` to a number.
 */
import { dynamicType, listOf, mapOf, objectOf, setOf, type Type, tupleOf, typeEquals } from "./type.ts";

type ObjectType = Extract<Type, { kind: "object" }>;
type TupleType = Extract<Type, { kind: "tuple" }>;

/** Checks whether at least some values of type `got` can be converted to type `wanted`. */
export function isConvertible(got: Type, wanted: Type): boolean {
  if (got === wanted || wanted.kind === "dynamic" || got.kind === "dynamic") return true;
  switch (wanted.kind) {
    case "string":
      return got.kind === "string" || got.kind === "number" || got.kind === "bool";
    case "number":
    case "bool":
      return got.kind === wanted.kind || got.kind === "string";
    case "list":
    case "set":
      if (got.kind === "tuple") return areAllConvertible(got.elements, wanted.element);
      return (got.kind === "list" || got.kind === "set") && isConvertible(got.element, wanted.element);
    case "map":
      if (got.kind === "object") return areAllConvertible(Object.values(got.attributes), wanted.element);
      return got.kind === "map" && isConvertible(got.element, wanted.element);
    case "tuple":
      return (
        got.kind === "tuple" &&
        got.elements.length === wanted.elements.length &&
        wanted.elements.every((type, i) => isConvertible(got.elements[i]!, type))
      );
    case "object":
      return isConvertibleToObject(got, wanted);
  }
}

function areAllConvertible(types: readonly Type[], wanted: Type): boolean {
  if (wanted.kind === "dynamic") return unify(types) !== undefined;
  return types.every((type) => isConvertible(type, wanted));
}

function isConvertibleToObject(got: Type, wanted: ObjectType): boolean {
  const attributes = Object.entries(wanted.attributes);
  if (got.kind === "map") return attributes.every(([, type]) => isConvertible(got.element, type));
  if (got.kind !== "object") return false;
  return attributes.every(([name, type]) =>
    Object.hasOwn(got.attributes, name)
      ? isConvertible(got.attributes[name]!, type)
      : wanted.optional?.has(name) === true,
  );
}

/**
 * Returns the type to which all given types can be converted, or undefined if no such type exists. An empty list yields
 * the dynamic type.
 */
export function unify(types: readonly Type[]): Type | undefined {
  const first = types[0];
  if (first === undefined) return dynamicType;
  if (types.every((type) => typeEquals(type, first))) return first;

  const kinds = new Set(types.map(({ kind }) => kind));
  const dynamic = kinds.delete("dynamic");
  if (kinds.size === 1) {
    const [kind] = kinds;
    if (kind === "list" || kind === "set" || kind === "map") return unifyCollections(types, kind, dynamic);
    if (kind === "object") return dynamic ? dynamicType : unifyObjects(types as readonly ObjectType[]);
    if (kind === "tuple") return dynamic ? dynamicType : unifyTuples(types as readonly TupleType[]);
  }
  const mixed = unifyStructuralWithCollection(types, kinds, dynamic);
  if (mixed !== undefined) return mixed;
  if (kinds.has("object") && kinds.has("tuple")) return undefined;
  return mostGeneral(types);
}

function unifyCollections(
  types: readonly Type[],
  kind: "list" | "set" | "map",
  dynamic: boolean,
): Type | undefined {
  if (dynamic) return dynamicType;
  const element = unify(types.map((type) => (type as Extract<Type, { kind: typeof kind }>).element));
  if (element === undefined) return undefined;
  return kind === "list" ? listOf(element) : kind === "set" ? setOf(element) : mapOf(element);
}

/** Finds a common map type for a mix of objects and maps, or a common list type for a mix of tuples and lists. */
function unifyStructuralWithCollection(
  types: readonly Type[],
  kinds: ReadonlySet<Type["kind"]>,
  dynamic: boolean,
): Type | undefined {
  if (kinds.size !== 2) return undefined;
  const asCollections = (collection: (types: readonly Type[]) => Type | undefined): Type | undefined => {
    const collections = types.map((type) => collection([type]) ?? type);
    const kind = kinds.has("map") ? "map" : "list";
    if (collections.some((type) => type.kind !== kind && type.kind !== "dynamic")) return undefined;
    return unifyCollections(collections, kind, dynamic);
  };
  if (kinds.has("map") && kinds.has("object")) {
    return asCollections(([type]) => (type?.kind === "object" ? objectsToMap([type]) : type));
  }
  if (kinds.has("list") && kinds.has("tuple")) {
    return asCollections(([type]) => (type?.kind === "tuple" ? tuplesToList([type]) : type));
  }
  return undefined;
}

function unifyObjects(types: readonly ObjectType[]): Type | undefined {
  const names = Object.keys(types[0]!.attributes);
  const alike = types.every(
    ({ attributes }) =>
      Object.keys(attributes).length === names.length &&
      names.every((name) => Object.hasOwn(attributes, name)),
  );
  if (!alike) return objectsToMap(types);
  const unified: [string, Type][] = [];
  for (const name of names) {
    const type = unify(types.map(({ attributes }) => attributes[name]!));
    if (type === undefined) return undefined;
    unified.push([name, type]);
  }
  return objectOf(Object.fromEntries(unified));
}

function objectsToMap(types: readonly ObjectType[]): Type | undefined {
  const element = unify(types.flatMap(({ attributes }) => Object.values(attributes)));
  return element === undefined ? undefined : mapOf(element);
}

function unifyTuples(types: readonly TupleType[]): Type | undefined {
  const length = types[0]!.elements.length;
  if (types.some(({ elements }) => elements.length !== length)) return tuplesToList(types);
  const unified: Type[] = [];
  for (let i = 0; i < length; i++) {
    const type = unify(types.map(({ elements }) => elements[i]!));
    if (type === undefined) return undefined;
    unified.push(type);
  }
  return tupleOf(unified);
}

function tuplesToList(types: readonly TupleType[]): Type | undefined {
  const element = unify(types.flatMap(({ elements }) => elements));
  return element === undefined ? undefined : listOf(element);
}

/** Picks the most general type in the list, which must be a valid conversion target for all the others. */
function mostGeneral(types: readonly Type[]): Type | undefined {
  const preferred = types
    .filter(({ kind }) => kind !== "dynamic")
    .sort((a, b) => preference(a) - preference(b));
  return preferred.find((wanted) => types.every((type) => isConvertible(type, wanted)));
}

/**
 * Returns the rank of a type for unification, where lower ranks are tried first. Strings come first, because every
 * primitive converts to a string.
 */
function preference(type: Type): number {
  if (type.kind === "string") return 0;
  if (type.kind === "tuple" || type.kind === "object") return 2.5;
  return type.kind === "set" ? 2 : 1;
}
