/**
 * @module Converts between typed Terraform values and the plain JavaScript objects that resource implementations use.
 */

import { isDeepStrictEqual } from "node:util";
import { memoize } from "../values/memoize.ts";
import { isEntries, rebuild } from "../values/nested-values.ts";
import { fromPlain, type Plain, type PlainObject, plainEntries, toPlain } from "../values/plain-data.ts";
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
  const blank = findBlank(object.data);
  if (blank === undefined) return plainEntries(object.data, plainField);
  const plain = { ...blank };
  object.data.forEach((value, name) => {
    if (value.data !== null) plain[name] = plainField(value, name);
  });
  return plain;
}

/** The objects whose properties are all null, with their names in order, by the number of properties. */
const blanks: { readonly names: readonly string[]; readonly object: Record<string, Plain> }[][] = [];

/** The limit for the number of blank objects of one size. Each resource type needs one or two. */
const maxBlanks = 16;

/**
 * Returns an object with the same keys as `fields` and null values. V8 turns an object into a hash table if more than a
 * dozen properties are added one by one, which makes it several times larger and slower to copy than a cloned object.
 */
function findBlank(fields: ReadonlyMap<string, Value>): Record<string, Plain> | undefined {
  const names = [...fields.keys()];
  const candidates = blanks[names.length] ?? [];
  const known = candidates.find((blank) => blank.names.every((name, i) => name === names[i]));
  if (known !== undefined) return known.object;
  if (candidates.length === maxBlanks) return undefined;
  const object = Object.fromEntries(names.map((name) => [name, null]));
  blanks[names.length] = [...candidates, { names, object }];
  return object;
}

/**
 * Returns the object with its attributes updated from `plain`. Unchanged attributes keep their original value, which
 * preserves the type of a dynamic attribute. If nothing differs, the same object is returned.
 */
export function withPlain(schema: ResourceSchema, object: Value, plain: PlainObject): Value {
  return rebuild(object, (value, step) => {
    const name = "attribute" in step ? step.attribute : "";
    const attribute = schema.attributes[name];
    if (
      attribute === undefined ||
      plain[name] === value.data ||
      isDeepStrictEqual(plain[name], plainField(value, name))
    )
      return value;
    return fromPlain(plain[name], attribute.type);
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
