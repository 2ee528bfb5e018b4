/** @module Compares two versions of an object by the settings that affect its host (rules C2 to C4). */
import { getFields, isElements, type ResourceAttributesAndBlocks } from "../values/nested-values.ts";
import { absentBlock, attributeEntries, type BlockSchema } from "../values/schema/schema.ts";
import type { Value } from "../values/value.ts";
import { valuesEqual } from "../values/value-equality.ts";

/**
 * Checks whether two versions of a resource differ in any attribute that affects the host, including computed
 * attributes (rules C2–C4). Settings declared with `hostEffect: false` are ignored. A missing block is treated as
 * empty.
 */
export function touchesHost(
  schema: BlockSchema,
  before: ResourceAttributesAndBlocks,
  after: ResourceAttributesAndBlocks,
): boolean {
  for (const [name, attribute] of attributeEntries(schema)) {
    if (name === "revision" || attribute.hostEffect === false) continue;
    if (!valuesEqual(before.get(name)!, after.get(name)!)) return true;
  }
  return Object.entries(schema.blocks).some(
    ([name, block]) =>
      block.hostEffect !== false && blockTouchesHost(block, before.get(name)!, after.get(name)!),
  );
}

function blockTouchesHost(schema: BlockSchema, before: Value, after: Value): boolean {
  if (schema.repeated) return elementsTouchHost(schema, getElements(before), getElements(after));
  const old = getFields(before);
  const now = getFields(after);
  if (old !== undefined && now !== undefined) return touchesHost(schema, old, now);
  const present = old ?? now;
  if (present === undefined) return false;
  return attributeEntries(schema).some(
    ([name, attribute]) => attribute.hostEffect !== false && present.get(name)!.data !== null,
  );
}

/**
 * Checks whether two lists of repeated blocks differ in a way that affects the host. A missing element is treated as a
 * block whose settings are all unset.
 */
const elementsTouchHost = (
  schema: BlockSchema,
  before: readonly Value[],
  after: readonly Value[],
): boolean => {
  const { repeated: _list, ...one } = schema;
  const none = absentBlock(one);
  const count = Math.max(before.length, after.length);
  return Array.from({ length: count }, (_, i) => i).some((i) =>
    blockTouchesHost(one, before[i] ?? none, after[i] ?? none),
  );
};

const getElements = ({ data }: Value): readonly Value[] => (isElements(data) ? data : []);
