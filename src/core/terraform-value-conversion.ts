/**
 * @module Converts between typed Terraform values and the plain JavaScript objects that resource implementations use.
 */

import { isDeepStrictEqual } from "node:util";
import { CompactEntries, isEntries, type Layout } from "../values/compact-entries.ts";
import { memoize } from "../values/memoize.ts";
import { rebuild } from "../values/nested-values.ts";
import { fromPlain, type Plain, type PlainObject, toPlain } from "../values/plain-data.ts";
import type { ResourceSchema } from "../values/schema/schema.ts";
import type { Value } from "../values/value.ts";

/** Converts an `ssh` block once, because all instances on a host share it. */
const plainLogin = memoize(toPlain);

/** Converts one attribute or block of an object to a plain value. */
const plainField = (value: Value, name: string): Plain =>
  name === "ssh" ? plainLogin(value) : toPlain(value);

/** Converts an object value to a plain object. The object itself must be known, but its attributes may be unknown. */
export function plainObject(object: Value): PlainObject {
  if (!isEntries(object.data)) throw new TypeError("expected an object");
  // Several checks in a row convert the same object.
  if (latest?.object !== object) latest = { object, plain: convertEntries(CompactEntries.from(object.data)) };
  return latest.plain;
}

let latest: { readonly object: Value; readonly plain: PlainObject } | undefined;

function convertEntries({ layout, slots }: CompactEntries): PlainObject {
  const plain = { ...getBlank(layout) };
  for (let i = 0; i < slots.length; i++)
    if (slots[i]!.data !== null) plain[layout.names[i]!] = plainField(slots[i]!, layout.names[i]!);
  return plain;
}

/**
 * Returns an object with the names of a layout and null values. V8 turns an object into a hash table if more than a
 * dozen properties are added one by one, which makes it several times larger and slower to copy than a cloned object.
 */
const getBlank = memoize(
  ({ names }: Layout): Record<string, Plain> => Object.fromEntries(names.map((name) => [name, null])),
);

/**
 * Returns the object with its attributes updated from `plain`. Unchanged attributes keep their original value, which
 * preserves the type of a dynamic attribute. If nothing differs, the same object is returned.
 */
export function withPlain(schema: ResourceSchema, object: Value, plain: PlainObject): Value {
  return rebuild(object, (value, step) => {
    const name = "attribute" in step ? step.attribute : "";
    const attribute = schema.attributes[name];
    if (attribute === undefined) return value;
    const isUnchanged = plain[name] === value.data || isDeepStrictEqual(plain[name], plainField(value, name));
    return isUnchanged ? value : fromPlain(plain[name], attribute.type);
  });
}

/** Returns a plain object with some attributes taken from `fields`, or the same object if it already has those values. */
export function withConfiguredValues(
  object: PlainObject,
  names: readonly string[],
  fields: ReadonlyMap<string, Value>,
): PlainObject {
  if (names.every((name) => object[name] === fields.get(name)!.data)) return object;
  const updated = { ...object };
  for (const name of names) updated[name] = toPlain(fields.get(name)!);
  return updated;
}
