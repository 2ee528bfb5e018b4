/**
 * @module Encodes and decodes values in cty's MessagePack format, which OpenTofu uses to exchange values with
 * providers.
 *
 * The declared type determines how an item is read and written. The rules follow cty's `msgpack` package:
 *
 * - A number is an integer item if it fits in 64 bits, a double if that is exact, and otherwise a decimal string.
 * - Sets are arrays in cty's order. Maps and objects are maps sorted by key, except that Conn3x writes integer-like
 *   keys such as "9" first. Decoders do not depend on the order.
 * - A value whose declared type is dynamic is a two-element array of the JSON-encoded type and the value.
 * - An unknown value is extension 0, or extension 12 with a map of refinements if it has any.
 */

import { BigFloat } from "../big-float.ts";
import { CompactEntries, getLayout, isEntries } from "../compact-entries.ts";
import { jsonText, parseJson, typeFromJson, typeToJson } from "../json/json.ts";
import { memoize } from "../memoize.ts";
import type { PathStep } from "../path.ts";
import { compareText, sortedEntries, sortedSet } from "../set-order.ts";
import { listOf, mapOf, objectOf, setOf, type Type, tupleOf, typeEquals } from "../type.ts";
import { boolValue, nullValue, numberValue, stringValue, Unknown, type Value } from "../value.ts";
import {
  asArray,
  asBool,
  asEntries,
  asInteger,
  asString,
  countEntries,
  decodeItem,
  encodeItem,
  integerItem,
  itemKind,
  type MsgpackItem,
  stringItem,
  toPropertyName,
} from "./msgpack-items.ts";
import { readUnknown, writeUnknown } from "./msgpack-unknown.ts";
import { MsgpackError, typeMismatchError, withErrorPath } from "./value-error.ts";

/**
 * Encodes a value as MessagePack.
 *
 * @throws MsgpackValueError if the value does not conform to `type` or is marked as sensitive or ephemeral
 */
export function encodeMsgpack(value: Value, type: Type): Uint8Array {
  return withErrorPath((path) => encodeItem(writeValue(value, type, path)));
}

/**
 * Decodes MessagePack as a value of `type`. Dynamically typed parts have the type that is encoded with them.
 *
 * @throws MsgpackValueError if the bytes do not encode a value of `type`
 */
export function decodeMsgpack(bytes: Uint8Array, type: Type): Value {
  return withErrorPath((path) => readValue(decodeItem(bytes), type, path));
}

function writeValue(value: Value, type: Type, path: PathStep[]): MsgpackItem {
  if (value.marks !== undefined && value.marks.size > 0)
    throw new MsgpackError("a value with marks, such as sensitive, cannot be serialized");
  const { data } = value;
  if (type.kind === "dynamic" && value.type.kind !== "dynamic")
    return [Buffer.from(jsonText(typeToJson(value.type))), writeValue(value, value.type, path)];
  if (data instanceof Unknown) return writeUnknown(data, type);
  if (data === null) return null;
  if (typeof data === "string" && type.kind === "string") return stringItem(data);
  if (typeof data === "boolean" && type.kind === "bool") return data;
  if (data instanceof BigFloat && type.kind === "number") return writeNumber(data);
  if (Array.isArray(data)) return writeElements(data, type, path);
  if (isEntries(data)) return writeEntries(data, type, path);
  throw typeMismatchError(type, value);
}

function writeNumber(number: BigFloat): MsgpackItem {
  const double = number.toNumber();
  if (!number.isInteger) return BigFloat.of(double).equals(number) ? double : number.toString();
  if (Number.isSafeInteger(double)) return integerItem(double);
  const integer = Math.abs(double) < 2 ** 65 ? number.toBigInt() : undefined;
  return integer !== undefined && BigInt.asIntN(64, integer) === integer ? integer : number.toString();
}

function writeElements(elements: readonly Value[], type: Type, path: PathStep[]): MsgpackItem {
  if (type.kind === "tuple" && type.elements.length !== elements.length)
    throw sizeMismatchError(type, elements.length);
  if (type.kind !== "list" && type.kind !== "set" && type.kind !== "tuple") throw typeMismatchError(type);
  return elements.map((element, index) => {
    path.push({ index });
    const item = writeValue(element, type.kind === "tuple" ? type.elements[index]! : type.element, path);
    path.pop();
    return item;
  });
}

function writeEntries(entries: ReadonlyMap<string, Value>, type: Type, path: PathStep[]): MsgpackItem {
  // Without a prototype, `__proto__` is an ordinary key.
  const map: Record<string, MsgpackItem> = Object.create(null);
  if (type.kind === "map") {
    for (const [key, element] of sortedEntries(entries)) {
      path.push({ key });
      map[stringItem(key)] = writeValue(element, type.element, path);
      path.pop();
    }
    return map;
  }
  if (type.kind !== "object") throw typeMismatchError(type);
  const attributes = listAttributes(type);
  if (attributes.length !== entries.size) throw sizeMismatchError(type, entries.size);
  for (const { name, encodedName, step, declared } of attributes) {
    path.push(step);
    const value = entries.get(name);
    if (value === undefined) throw new MsgpackError("the attribute is missing");
    map[encodedName] = writeValue(value, declared, path);
    path.pop();
  }
  return map;
}

type ObjectType = Extract<Type, { kind: "object" }>;

/** Lists the attributes of an object type in the order of their names. All instances of a resource share one type. */
const listAttributes = memoize(({ attributes }: ObjectType) =>
  Object.keys(attributes)
    .sort(compareText)
    .map((name) => ({
      name,
      encodedName: stringItem(name),
      property: toPropertyName(name),
      step: { attribute: name },
      declared: attributes[name]!,
    })),
);

function readValue(item: unknown, type: Type, path: PathStep[]): Value {
  if (item === null) return nullValue(type);
  if (itemKind(item) === "extension") return readUnknown(item, type);
  switch (type.kind) {
    case "dynamic":
      return readDynamic(asArray(item), path);
    case "string":
      return stringValue(asString(item));
    case "bool":
      return boolValue(asBool(item));
    case "number":
      return numberValue(readNumber(item));
    case "map":
      return readMap(item, type.element, path);
    case "object":
      return readObject(item, type, path);
    case "tuple":
      return readTuple(asArray(item), type.elements, path);
    default:
      return readList(asArray(item), type, path);
  }
}

function readDynamic(pair: readonly unknown[], path: PathStep[]): Value {
  if (pair.length !== 2) throw new MsgpackError("a dynamically typed value must be a pair of type and value");
  const json = asString(pair[0]);
  let type: Type | undefined;
  try {
    type = typeFromJson(parseJson(json));
  } catch {
    type = undefined;
  }
  if (type === undefined) throw new MsgpackError(`${json} is not a valid type`);
  return readValue(pair[1], type, path);
}

function readNumber(item: unknown): BigFloat {
  if (Number.isNaN(item)) throw new MsgpackError("NaN is not a valid number in HCL");
  if (typeof item === "number") return BigFloat.of(item);
  if (itemKind(item) !== "string") return BigFloat.of(asInteger(item));
  const number = BigFloat.parse(asString(item));
  if (number === undefined) throw new MsgpackError("number is required, not a non-numeric string");
  return number;
}

function readElements(
  items: readonly unknown[],
  typeAt: (index: number) => Type,
  path: PathStep[],
): readonly Value[] {
  return items.map((item, index) => {
    path.push({ index });
    const value = readValue(item, typeAt(index), path);
    path.pop();
    return value;
  });
}

function readList(
  items: readonly unknown[],
  type: Extract<Type, { kind: "list" | "set" }>,
  path: PathStep[],
): Value {
  const values = readElements(items, () => type.element, path);
  const element = commonType(type.element, values);
  if (type.kind === "set") return { type: setOf(element), data: sortedSet(values) };
  return { type: element === type.element ? type : listOf(element), data: values };
}

function readTuple(items: readonly unknown[], types: readonly Type[], path: PathStep[]): Value {
  if (items.length !== types.length)
    throw sizeMismatchError({ kind: "tuple", elements: types }, items.length);
  const data = readElements(items, (index) => types[index]!, path);
  return { type: tupleOf(data.map((value) => value.type)), data };
}

function readMap(map: unknown, declared: Type, path: PathStep[]): Value {
  const data = new Map<string, Value>();
  for (const [encodedKey, item] of asEntries(map)) {
    const key = encodedKey.normalize("NFC");
    path.push({ key });
    data.set(key, readValue(item, declared, path));
    path.pop();
  }
  return { type: mapOf(commonType(declared, [...data.values()])), data };
}

const getTypeLayout = memoize((type: ObjectType) => getLayout(listAttributes(type).map(({ name }) => name)));

function readObject(map: unknown, type: ObjectType, path: PathStep[]): Value {
  const attributes = listAttributes(type);
  const size = countEntries(map);
  if (size !== attributes.length) throw sizeMismatchError(type, size);
  let asDeclared = true;
  const values = attributes.map(({ property, step, declared }) => {
    const item = (map as Readonly<Record<string, unknown>>)[property];
    if (item === undefined) {
      // The sizes are equal, so another key has taken the place of the missing attribute.
      const [attribute] = asEntries(map).find(([key]) => !Object.hasOwn(type.attributes, key))!;
      path.push({ attribute });
      throw new MsgpackError("unsupported attribute");
    }
    path.push(step);
    const value = readValue(item, declared, path);
    asDeclared &&= value.type === declared || typeEquals(value.type, declared);
    path.pop();
    return value;
  });
  const data = new CompactEntries(getTypeLayout(type), values);
  if (asDeclared) return { type, data };
  return { type: objectOf(Object.fromEntries([...data].map(([name, value]) => [name, value.type]))), data };
}

/**
 * Returns the element type of a decoded collection. If the declared type is dynamic, this is the type that all elements
 * share.
 */
function commonType(declared: Type, items: readonly Value[]): Type {
  const [first, ...rest] = items;
  if (first === undefined || first.type === declared) return declared;
  if (rest.every((item) => item.type === first.type || typeEquals(item.type, first.type))) return first.type;
  throw new MsgpackError("all elements must have the same type");
}

function sizeMismatchError(type: Type, found: number): MsgpackError {
  const size = type.kind === "tuple" ? type.elements.length : listAttributes(type as ObjectType).length;
  const noun = type.kind === "tuple" ? "elements" : "attributes";
  return new MsgpackError(`${type.kind} with ${size} ${noun} is required, not ${found}`);
}
