/** @module Attribute access, indexing and slicing. Only the tables of this folder are reachable, never a prototype. */
import { reserveList } from "./budget.ts";
import { dictMethods, listMethods, mutatingMethods, sequenceMethods } from "./container-methods.ts";
import { type BuiltinTable, findBuiltin } from "./define-builtin.ts";
import { formatBraces } from "./format.ts";
import { fail, failUnsupported, Marker } from "./marker.ts";
import { stringMethods } from "./string-methods.ts";
import {
  asIndex,
  asString,
  createTuple,
  emptyUndefined,
  failType,
  GroupTuple,
  getEntry,
  getTypeName,
  isMapping,
  isScalar,
  PythonObject,
  Range,
  Tuple,
  toCharacters,
  type Value,
} from "./value.ts";

/** The supported methods of each type. */
export const methodTables: Readonly<Record<string, BuiltinTable>> = {
  str: {
    ...stringMethods,
    format: ([text, ...args], keywords) => formatBraces(asString(text!), args, keywords, getItem),
  },
  list: { ...sequenceMethods, ...listMethods },
  tuple: sequenceMethods,
  dict: dictMethods,
};

/** Python's other attributes. They must not look undefined, because `default` would then hide the difference. */
const unsupportedAttributes: Readonly<Record<string, RegExp>> = {
  str: /^(casefold|encode|expandtabs|format_map|isidentifier|isprintable|istitle|maketrans|swapcase|translate)$/,
  dict: /^(fromkeys|popitem)$/,
  int: /^(as_integer_ratio|bit_count|bit_length|conjugate|denominator|(from|to)_bytes|imag|is_integer|numerator|real|__(and|or|xor|[lr]shift)__)$/,
  float: /^(as_integer_ratio|conjugate|fromhex|hex|imag|is_integer|real)$/,
  range: /^(count|index|start|step|stop)$/,
};

/** A method that modifies its list or dictionary. */
export class MutatingMethod extends PythonObject {}

/** Returns the result of Python's `getattr`, or `undefined` if there is no such attribute. */
export function getOwnAttribute(object: Value, name: string): Value | undefined {
  if (object instanceof PythonObject) return object.getAttribute(name);
  if (object instanceof GroupTuple && (name === "grouper" || name === "list"))
    return object[name === "list" ? 1 : 0];
  const type = getTypeName(object);
  if (unsupportedAttributes[type === "bool" ? "int" : type]?.test(name))
    failUnsupported(`The attribute ${type}.${name}`);
  const method = findBuiltin(methodTables[type] ?? {}, name);
  if (!method) return undefined;
  const Method = mutatingMethods.has(name) ? MutatingMethod : PythonObject;
  return new Method("method", undefined, (args, keywords) => method([object, ...args], keywords));
}

/** Evaluates `object.name`, which prefers an attribute to an item. It returns `undefined` if neither exists. */
export function getAttribute(object: Value, name: string): Value | undefined {
  if (object instanceof Marker) return object;
  if (object === emptyUndefined) failMissingElse();
  const attribute = getOwnAttribute(object, name);
  return attribute === undefined && isMapping(object) ? getEntry(object, name) : attribute;
}

/** Evaluates `object[key]`, which prefers an item to an attribute. It returns `undefined` if neither exists. */
export function getItem(object: Value, key: Value): Value | undefined {
  if (object instanceof Marker) return object;
  if (object === emptyUndefined) failMissingElse();
  let item: Value | undefined;
  if (key instanceof Marker) throw key;
  if (isMapping(object)) item = isScalar(key) ? getEntry(object, key) : undefined;
  else if (typeof key === "bigint" || typeof key === "boolean") {
    const items = typeof object === "string" ? toCharacters(object) : object;
    item = typeof items === "string" || Array.isArray(items) ? items.at(Number(key)) : undefined;
  }
  return item === undefined && typeof key === "string" ? getOwnAttribute(object, key) : item;
}

const failMissingElse = (): never => fail('An inline "if" without "else" has no value here.');

/** Evaluates `object[start:stop:step]`. An omitted bound is None. */
export function getSlice(object: Value, start: Value, stop: Value, step: Value): Value {
  if (object instanceof Marker) return object;
  const items = typeof object === "string" ? toCharacters(object) : object;
  if (typeof items !== "string" && !Array.isArray(items)) return failType("a list or a string", object);
  const stride = step === null ? 1 : asIndex(step);
  if (stride === 0) fail("The step of a slice cannot be zero.");
  const [lowest, highest] = stride > 0 ? [0, items.length] : [-1, items.length - 1];
  const resolve = (bound: Value, fallback: number): number => {
    if (bound === null) return fallback;
    const index = asIndex(bound);
    return index < 0 ? Math.max(index + items.length, lowest) : Math.min(index, highest);
  };
  const from = resolve(start, stride > 0 ? lowest : highest);
  const to = resolve(stop, stride > 0 ? highest : lowest);
  if (typeof items === "string" && stride === 1) return items.slice(from, to);
  const length = Math.max(Math.ceil((to - from) / stride), 0);
  reserveList(length);
  const result = Array.from({ length }, (_, i) => items[from + i * stride] as Value);
  if (typeof object === "string") return result.join("");
  return object instanceof Tuple
    ? createTuple(result)
    : object instanceof Range
      ? Range.from(result)
      : result;
}
