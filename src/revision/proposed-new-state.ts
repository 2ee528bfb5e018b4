/**
 * @module Computes a resource's default planned values, which the resource type's `plan` hook can then adjust. They
 * come from the configuration, or from the prior state for unset computed attributes.
 */

import { isDeepStrictEqual } from "node:util";
import { isWhollyKnown, type ResourceAttributesAndBlocks } from "../values/nested-values.ts";
import { toPlain } from "../values/plain-data.ts";
import { withoutWriteOnly } from "../values/schema/attribute-flags.ts";
import {
  type AttributeSchema,
  attributeEntries,
  type BlockSchema,
  blockEntries,
} from "../values/schema/schema.ts";
import { isNull, isUnknown, nullValue, unknownValue, type Value } from "../values/value.ts";

/**
 * Computes the proposed value of every attribute and block, following the rules of the plugin protocol:
 *
 * - A configured attribute keeps its prior value if the two are equivalent, such as `"644"` and `"0644"`.
 * - A write-only attribute is null.
 * - An unset computed attribute has its prior value, or is unknown for a new object.
 * - Any other unset attribute is null.
 *
 * @param prior the refreshed object, or undefined for a new object
 * @param isOnAnotherHost whether the instance has moved to another host, which makes all unset computed attributes
 *   unknown
 */
export function proposeFields(
  schema: BlockSchema,
  config: ResourceAttributesAndBlocks,
  prior: ResourceAttributesAndBlocks | undefined,
  isOnAnotherHost = false,
): Map<string, Value> {
  const proposed = new Map<string, Value>();
  for (const [name, attribute] of attributeEntries(schema)) {
    proposed.set(name, proposeAttribute(attribute, config.get(name)!, prior?.get(name), isOnAnotherHost));
  }
  for (const [name, block] of blockEntries(schema))
    proposed.set(name, withoutWriteOnly(block, config.get(name)!));
  return proposed;
}

function proposeAttribute(
  schema: AttributeSchema,
  config: Value,
  prior: Value | undefined,
  isOnAnotherHost: boolean,
): Value {
  if (schema.writeOnly !== undefined) return nullValue(schema.type);
  if (!isNull(config)) {
    if (prior === undefined) return config;
    const isSameString = typeof config.data === "string" && config.data === prior.data;
    return isSameString || isEquivalentValue(schema, config, prior) ? prior : config;
  }
  if (!schema.computed) return nullValue(schema.type);
  return isOnAnotherHost ? unknownValue(schema.type) : (prior ?? unknownValue(schema.type));
}

/**
 * Checks whether two values of a setting mean the same on the host, such as the modes `"644"` and `"0644"`.
 *
 * @param exact the concrete value that `before` resolved to on the host, such as the installed version for `"1.*"`.
 *   Undefined if it is unavailable or outdated.
 */
export function isEquivalentOnHost(
  schema: AttributeSchema,
  before: Value,
  after: Value,
  exact: string | undefined,
): boolean {
  const { default: defaultValue, equivalent, fits } = schema;
  if (!isWhollyKnown(before) || !isWhollyKnown(after)) return false;
  const [old, now] = [toPlain(before) ?? defaultValue ?? null, toPlain(after) ?? defaultValue ?? null];
  if (isDeepStrictEqual(old, now)) return true;
  if (old === null || now === null) return false;
  return equivalent?.(old, now) === true || (exact !== undefined && fits?.(now, exact) === true);
}

/** Checks whether two known, non-null values are equal according to the attribute's `equivalent` function. */
export function isEquivalentValue(schema: AttributeSchema, a: Value, b: Value): boolean {
  if (schema.equivalent === undefined || isNull(a) || isNull(b)) return false;
  if (isUnknown(a) || isUnknown(b) || !isWhollyKnown(a) || !isWhollyKnown(b)) return false;
  return schema.equivalent(toPlain(a), toPlain(b));
}
