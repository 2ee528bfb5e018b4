/**
 * @module Converts between the values of callers and the plain objects that kinds work with.
 */

import { isDeepStrictEqual } from "node:util";
import { memoize } from "../values/memoize.ts";
import { fromPlain, type Plain, type PlainObject, plainEntries, toPlain } from "../values/plain.ts";
import type { ResourceSchema } from "../values/schema/schema.ts";
import type { Value } from "../values/value.ts";
import { isEntries, rebuild } from "../values/walk.ts";

/** It is the larger part of an object, and the instances on a host share it. */
const plainLogin = memoize(toPlain);

/** A setting or block of an object. */
export const plainField = (value: Value, name: string): Plain =>
  name === "ssh" ? plainLogin(value) : toPlain(value);

/** @param object a known object; its attributes may be unknown */
export function plainObject(object: Value): PlainObject {
  if (!isEntries(object.data)) throw new TypeError("expected an object");
  return plainEntries(object.data, plainField);
}

/**
 * The object with the attributes that differ in `plain` taken from there. Attributes that are equal keep their value
 * (and with it the type of a dynamic one); where all are, it is the object itself.
 */
export function withPlain(schema: ResourceSchema, object: Value, plain: PlainObject): Value {
  return rebuild(object, (value, step) => {
    const name = "attribute" in step ? step.attribute : "";
    const attribute = schema.attributes[name];
    if (
      attribute === undefined ||
      plain[name] === value.data ||
      isDeepStrictEqual(plain[name], toPlain(value))
    )
      return value;
    return fromPlain(plain[name], attribute.type);
  });
}
