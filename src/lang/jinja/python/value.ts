/** @module The Python values that templates work with. An `int` is a `bigint`, and a `float` is a `number`. */
import { reserveList, spend, stepCost } from "./budget.ts";
import { fail, isSensitive, Marker } from "./marker.ts";

export type Scalar = null | boolean | bigint | number | string;
export type Dict = Map<Scalar, Value>;
export type Mapping = Dict | LazyMapping;
export type Value = Scalar | Value[] | Dict | LazyMapping | PythonObject | Marker;

export type Keywords = ReadonlyMap<string, Value>;
/** A function, method, filter or test. The first argument of a method, filter or test is its subject. */
export type Builtin = (args: readonly Value[], keywords: Keywords) => Value;

/** A dictionary whose values are computed on demand, such as `hostvars`. */
export class LazyMapping {
  /** Returns the keys. `needsOrder` is false if their order cannot affect the result. It may throw. */
  readonly keys: (needsOrder: boolean) => Iterable<Scalar>;
  /** Returns the value of a key, or `undefined` if the key does not exist. It may throw. */
  readonly get: (key: Scalar) => Value | undefined;
  /** The content after a template has modified its private copy of the mapping. */
  modified: Dict | undefined;

  constructor(keys: LazyMapping["keys"], get: LazyMapping["get"]) {
    this.keys = keys;
    this.get = get;
  }
}

/** A sequence that is not a `list`. Array methods return ordinary arrays for it. */
class Sequence extends Array<Value> {
  static override get [Symbol.species](): ArrayConstructor {
    return Array;
  }
}
export class Tuple extends Sequence {}
export class Range extends Sequence {}
/** An item of the result of `groupby`, which has the attributes `grouper` and `list`. */
export class GroupTuple extends Tuple {}

/** Creates a tuple. */
export const createTuple = (items: readonly Value[]): Value[] => Tuple.from(items);

/** Any other object, such as a namespace or a function. Templates can reach only what these members return. */
export class PythonObject {
  readonly typeName: string;
  readonly getAttribute: (name: string) => Value | undefined;
  readonly call: Builtin | undefined;

  constructor(
    typeName: string,
    getAttribute: PythonObject["getAttribute"] = () => undefined,
    call?: Builtin,
  ) {
    this.typeName = typeName;
    this.getAttribute = getAttribute;
    this.call = call;
  }
}

/** Wraps a function as a value. */
export const createFunction = (call: Builtin): PythonObject => new PythonObject("function", undefined, call);

/** Ansible's `omit`. It is removed from the lists and dictionaries in a result. */
export const omit = new PythonObject("_OmitType");

export const isMapping = (value: unknown): value is Mapping =>
  value instanceof Map || value instanceof LazyMapping;
export const isList = (value: unknown): value is Value[] =>
  Array.isArray(value) && !(value instanceof Sequence);
export const isScalar = (value: Value): value is Scalar => value === null || typeof value !== "object";
export const isNumeric = (value: unknown): value is boolean | bigint | number =>
  typeof value === "bigint" || typeof value === "number" || typeof value === "boolean";

/** Returns the value, or throws it if it is a marker. */
export function use<T extends Value>(value: T): Exclude<T, Marker> {
  if (value instanceof Marker) throw value;
  return value as Exclude<T, Marker>;
}

/** Like {@link use}, for an item that is only moved to another container. A withheld secret is moved too. */
export const carry = (value: Value): Value => (isSensitive(value) ? value : use(value));

/** Returns the name of a value's Python type. It throws a marker. */
export function getTypeName(value: Value): string {
  if (use(value) === null) return "NoneType";
  if (value instanceof PythonObject) return value.typeName;
  if (Array.isArray(value))
    return value instanceof Tuple ? "tuple" : value instanceof Range ? "range" : "list";
  if (typeof value === "object") return "dict";
  if (typeof value === "string") return "str";
  return typeof value === "boolean" ? "bool" : typeof value === "bigint" ? "int" : "float";
}

/** Fails because a value has the wrong type. */
export function failType(expected: string, value: Value): never {
  return fail(`Expected ${expected}, but the value has the type ${getTypeName(value)}.`);
}

export const asString = (value: Value): string =>
  typeof value === "string" ? value : failType("a string", value);
export const asMapping = (value: Value): Mapping =>
  isMapping(value) ? value : failType("a dictionary", value);
export const asInteger = (value: Value): bigint =>
  typeof value === "bigint" || typeof value === "boolean" ? BigInt(value) : failType("an integer", value);
/** Converts an integer that is used as a position, a width or a count. */
export const asIndex = (value: Value): number => Number(asInteger(value));

/** Returns the result of Python's `bool()`. */
export function isTruthy(value: Value): boolean {
  if (isScalar(value)) return Boolean(value) || Number.isNaN(value);
  if (value instanceof LazyMapping && !value.modified)
    return !value.keys(false)[Symbol.iterator]().next().done;
  return use(value) instanceof PythonObject ? value !== emptyUndefined : getLength(value) > 0;
}

/** The result of `a if b` without `else` if `b` is false. It is Jinja2's lenient undefined value, which prints as "". */
export const emptyUndefined = new PythonObject("Undefined");

/** Returns the characters of a string. Python counts code points, whereas JavaScript counts UTF-16 units. */
export function toCharacters(text: string): string | string[] {
  spend(text.length / 16);
  if (!/[\ud800-\udbff]/.test(text)) return text;
  spend(text.length);
  return [...text];
}

/** Returns the result of Python's `len()`. */
export function getLength(value: Value): number {
  if (typeof value === "string") return toCharacters(value).length;
  if (value instanceof Map) return value.size;
  return value instanceof LazyMapping ? listKeys(value, false).length : listItems(value, 0).length;
}

/** Returns the items of an iterable value. The result may contain markers, and must not be modified. */
export function listItems(value: Value, costPerItem = stepCost): readonly Value[] {
  if (value === emptyUndefined) return [];
  if (typeof value === "string") reserveList(value.length);
  const items = isMapping(value) ? listKeys(value) : typeof value === "string" ? [...value] : value;
  if (!Array.isArray(items)) return failType("a list, a dictionary or a string", value);
  spend(items.length * costPerItem);
  return items;
}

/** Returns a new list with the items of an iterable value. Like a filter in Ansible, it throws an item that is a marker. */
export const iterate = (value: Value): Value[] => listItems(value).map(use);

/** Returns the keys of a mapping. Pass false if their order cannot affect the result. */
export function listKeys(mapping: Mapping, needsOrder = true): Scalar[] {
  const keys = [
    ...(mapping instanceof Map ? mapping.keys() : (mapping.modified ?? mapping).keys(needsOrder)),
  ];
  spend(keys.length);
  return keys;
}

/** Returns the keys and values of a mapping. Pass false if their order cannot affect the result. */
export function listEntries(mapping: Mapping, needsOrder = true): [Scalar, Value][] {
  const keys = listKeys(mapping, needsOrder);
  spend(keys.length * stepCost);
  return keys.map((key) => [key, getEntry(mapping, key) ?? null]);
}

/** Returns the key under which a mapping stores a value. In Python, 1, 1.0 and True are the same key. */
export function findKey(mapping: Mapping, key: Value): Scalar {
  if (!isScalar(key)) return failType("a string, a number, a boolean or None as a dictionary key", key);
  if (!isNumeric(key) || !Number.isSafeInteger(Number(key))) return key;
  const number = Number(key);
  const equivalents = [BigInt(number), number, ...(number === 0 || number === 1 ? [number === 1] : [])];
  return equivalents.find((other) => readEntry(mapping, other) !== undefined) ?? key;
}

const readEntry = (mapping: Mapping, key: Scalar): Value | undefined =>
  (mapping instanceof Map ? mapping : (mapping.modified ?? mapping)).get(key);

/** Returns the value of a key, or `undefined` if the mapping does not have the key. */
export const getEntry = (mapping: Mapping, key: Value): Value | undefined =>
  readEntry(mapping, findKey(mapping, key));

/** Sets the value of a key. */
export function setEntry(dict: Dict, key: Value, value: Value): void {
  dict.set(findKey(dict, key), value);
}

/** Creates a dictionary from pairs, in which a later value replaces an earlier one. */
export function createDict(entries: Iterable<readonly [Value, Value]>): Dict {
  const dict: Dict = new Map();
  for (const [key, value] of entries) setEntry(dict, key, value);
  return dict;
}

/** Returns a copy that a template may modify. The values of a mapping are copied when they are first read. */
export function copyValue(value: Value): Value {
  spend(1);
  if (isList(value)) return value.map(copyValue);
  if (value instanceof Tuple && !(value instanceof GroupTuple)) return createTuple(value.map(copyValue));
  if (!isMapping(value)) return value;
  const copies: Dict = new Map();
  return new LazyMapping(
    (needsOrder) => listKeys(value, needsOrder),
    (key) => {
      const original = copies.has(key) ? undefined : readEntry(value, key);
      if (original !== undefined) copies.set(key, copyValue(original));
      return copies.get(key);
    },
  );
}
