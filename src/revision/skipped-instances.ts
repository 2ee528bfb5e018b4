/**
 * @module Plans instances that are skipped because their `when` condition is false. They are recorded in the state, but
 * their host is not read or changed while they remain skipped.
 */

import { getFields, type ResourceAttributesAndBlocks } from "../values/nested-values.ts";
import { at } from "../values/path.ts";
import { withoutWriteOnly } from "../values/schema/attribute-flags.ts";
import { attributeEntries, type BlockSchema } from "../values/schema/schema.ts";
import { boolType } from "../values/type.ts";
import { boolValue, isNull, isUnknown, nullValue, unknownValue, type Value } from "../values/value.ts";
import { valuesEqual } from "../values/value-equality.ts";

/** Checks whether the configuration sets `when = false`. Returns undefined if the condition is not known yet. */
export function isSkippedByCondition(config: ResourceAttributesAndBlocks): boolean | undefined {
  const when = config.get("when");
  if (when === undefined || isNull(when)) return false;
  return isUnknown(when) ? undefined : when.data === false;
}

/** Checks whether only the apply can evaluate the `when` condition of a planned object. */
export function hasUnknownCondition(planned: Value): boolean {
  const fields = getFields(planned);
  return fields !== undefined && isSkippedByCondition(fields) === undefined;
}

/** Checks whether the `when` condition uses the result of a read (rule L3). */
export const hasLiveCondition = (config: ResourceAttributesAndBlocks): boolean =>
  config.get("live_when")?.data === true;

/** Checks whether a live condition is false and leaves the object of its step on the host (rule L3). */
export function isKeptByLiveCondition(config: ResourceAttributesAndBlocks | undefined): boolean {
  if (config === undefined || !hasLiveCondition(config) || !isSkippedByCondition(config)) return false;
  const onRemove = config.get("on_remove");
  return onRemove === undefined || isNull(onRemove) || onRemove.data === "keep";
}

/** Checks whether the last apply skipped this resource because its `when` condition was false. */
export const wasSkipped = (stored: ResourceAttributesAndBlocks | undefined): boolean =>
  stored?.get("skipped")?.data === true;

/** Checks whether a planned or stored object is marked as skipped. */
export const isSkipped = (object: Value): boolean => wasSkipped(getFields(object));

/** Checks whether a resource in the state has ever been applied, rather than always skipped by `when = false`. */
const wasApplied = (stored: ResourceAttributesAndBlocks | undefined): boolean =>
  stored !== undefined && (!wasSkipped(stored) || stored.get("applied")?.data === true);

/**
 * Returns the planned attributes of a resource that is skipped by `when = false`. Configured values are kept, and
 * computed attributes are null. A newly skipped resource is removed from the host, so it gets a new `revision`, which
 * triggers its handlers.
 */
export function planSkippedFields(
  schema: BlockSchema,
  config: ResourceAttributesAndBlocks,
  prior: ResourceAttributesAndBlocks | undefined,
): Map<string, Value> {
  const planned = new Map<string, Value>();
  for (const [name, attribute] of attributeEntries(schema)) {
    const configured = config.get(name)!;
    const isLeftOut = attribute.writeOnly !== undefined || (attribute.computed && isNull(configured));
    planned.set(name, isLeftOut ? nullValue(attribute.type) : configured);
  }
  for (const [name, block] of Object.entries(schema.blocks))
    planned.set(name, withoutWriteOnly(block, config.get(name)!));
  const revision = schema.attributes.revision!;
  planned.set("skipped", boolValue(true));
  planned.set("applied", boolValue(wasApplied(prior)));
  planned.set("revision", wasSkipped(prior) ? prior!.get("revision")! : unknownValue(revision.type));
  planned.set("id", prior?.get("id") ?? unknownValue(schema.attributes.id!.type));
  return planned;
}

/**
 * Returns the paths of the settings that were edited while an instance is skipped by `when = false`. Such edits update
 * only the state, not the host.
 */
export const differingPaths = (before: ResourceAttributesAndBlocks, after: ResourceAttributesAndBlocks) =>
  [...after].filter(([name, value]) => !valuesEqual(value, before.get(name)!)).map(([name]) => at(name));

/**
 * Plans the `skipped` and `applied` attributes for an instance whose `when` condition is true, unset or unknown. An
 * unknown condition also makes all unset computed attributes unknown, except `id`.
 */
export function planSkipAttributes(
  schema: BlockSchema,
  config: ResourceAttributesAndBlocks,
  planned: Map<string, Value>,
): void {
  if (schema.attributes.skipped === undefined) return;
  // Without a `when` condition, both attributes stay null so that they do not clutter every plan.
  const hasCondition = !isNull(config.get("when")!);
  const skip = isSkippedByCondition(config);
  if (skip !== undefined) {
    planned.set("skipped", hasCondition ? boolValue(skip) : nullValue(boolType));
    planned.set("applied", hasCondition ? boolValue(!skip) : nullValue(boolType));
    return;
  }
  for (const [name, attribute] of attributeEntries(schema)) {
    if (attribute.computed && name !== "id" && isNull(config.get(name)!))
      planned.set(name, unknownValue(attribute.type));
  }
}
