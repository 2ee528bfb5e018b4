/** @module Implements the `==` operator, whose result is true, false or unknown. */

import { isEntries } from "../../values/compact-entries.ts";
import { marksDeep } from "../../values/marks.ts";
import { isElements, isWhollyKnown } from "../../values/nested-values.ts";
import { hasDynamic, type Type, typeEquals } from "../../values/type.ts";
import { Unknown, type Value, type ValueMark } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";

/** The result of comparing two values. */
export interface EqualityResult {
  /** Whether the values are equal, or undefined if the result depends on an unknown value. */
  readonly equal: boolean | undefined;
  /** The sensitive and ephemeral marks of both operands, including the marks of nested values. */
  readonly marks: ReadonlySet<ValueMark>;
}

/**
 * Compares two values as `==` does. Values of different types, such as `1` and `"1"`, are not equal, but all nulls are
 * equal.
 */
export function equalValues(a: Value, b: Value): EqualityResult {
  return { equal: compare(a, b), marks: union(marksDeep(a), marksDeep(b)) };
}

function union(a: ReadonlySet<ValueMark>, b: ReadonlySet<ValueMark>): ReadonlySet<ValueMark> {
  return b.size === 0 ? a : a.union(b);
}

function compare(a: Value, b: Value): boolean | undefined {
  if (a.data === null || b.data === null) return compareWithNull(a, b);
  if (a.data instanceof Unknown && b.data instanceof Unknown) return undefined;
  if (a.type.kind !== "dynamic" && b.type.kind !== "dynamic" && !canBeSameType(a.type, b.type)) return false;
  if (a.data instanceof Unknown || b.data instanceof Unknown) return compareUnknown(a, b);
  // Only an unknown value can still change its type. The type of a nested `null` stays different from that of a string.
  if (!typeEquals(a.type, b.type)) return hasUnknownType(a) || hasUnknownType(b) ? undefined : false;
  if (a.type.kind === "set") {
    return isWhollyKnown(a) && isWhollyKnown(b) ? valuesEqual(a, b) : undefined;
  }
  return compareParts(a, b);
}

/** Checks whether a value is or contains an unknown value whose type is not fully determined. */
function hasUnknownType({ type, data }: Value): boolean {
  if (data instanceof Unknown) return hasDynamic(type);
  if (isElements(data)) return data.some(hasUnknownType);
  return isEntries(data) && [...data.values()].some(hasUnknownType);
}

function compareWithNull(a: Value, b: Value): boolean | undefined {
  const other = a.data === null ? b : a;
  if (other.data === null) return true;
  if (!(other.data instanceof Unknown)) return false;
  return other.data.refinement?.notNull ? false : undefined;
}

/**
 * Compares an unknown value with another value. The result is normally undefined (unknown). It is false if the unknown
 * value has a known string prefix and the other string does not start with it.
 */
function compareUnknown(a: Value, b: Value): boolean | undefined {
  const [unknown, other] = a.data instanceof Unknown ? [a.data, b.data] : [b.data as Unknown, a.data];
  const prefix = unknown.refinement?.prefix;
  if (prefix !== undefined && typeof other === "string" && !other.startsWith(prefix)) return false;
  return undefined;
}

function compareParts(a: Value, b: Value): boolean | undefined {
  if (isElements(a.data) && isElements(b.data)) {
    if (a.data.length !== b.data.length) return false;
    const others = b.data;
    // Elements are compared in order, so an unknown element makes the result unknown even if a later element differs.
    for (const [i, element] of a.data.entries()) {
      const equal = compare(element, others[i]!);
      if (equal !== true) return equal;
    }
    return true;
  }
  if (isEntries(a.data) && isEntries(b.data)) {
    if (a.data.size !== b.data.size) return false;
    const results: (boolean | undefined)[] = [];
    for (const [name, value] of a.data) {
      const other = b.data.get(name);
      results.push(other === undefined ? false : compare(value, other));
    }
    return combineResults(results);
  }
  return valuesEqual(a, b);
}

function combineResults(results: readonly (boolean | undefined)[]): boolean | undefined {
  if (results.includes(false)) return false;
  return results.includes(undefined) ? undefined : true;
}

/** Checks whether two types could turn out to be equal once any `any` placeholders in them are resolved. */
function canBeSameType(a: Type, b: Type): boolean {
  if (a.kind === "dynamic" || b.kind === "dynamic") return true;
  if (a.kind !== b.kind) return false;
  if ("element" in a && "element" in b) return canBeSameType(a.element, b.element);
  if (a.kind === "tuple" && b.kind === "tuple") {
    return (
      a.elements.length === b.elements.length &&
      a.elements.every((type, i) => canBeSameType(type, b.elements[i]!))
    );
  }
  if (a.kind === "object" && b.kind === "object") {
    const names = Object.keys(a.attributes);
    return (
      names.length === Object.keys(b.attributes).length &&
      names.every(
        (name) =>
          Object.hasOwn(b.attributes, name) && canBeSameType(a.attributes[name]!, b.attributes[name]!),
      )
    );
  }
  return true;
}
