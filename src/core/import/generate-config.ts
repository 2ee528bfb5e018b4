/** @module Derives the configuration of an imported object from its state. */
import { getFields, isElements } from "../../values/nested-values.ts";
import {
  type AttributeSchema,
  attributeEntries,
  type BlockSchema,
  blockEntries,
  isConfigurable,
} from "../../values/schema/schema.ts";
import { nullValue, objectValue, type Value } from "../../values/value.ts";

/** Returns the configuration that plans no change for an imported object, or for a list of repeated blocks. It has no sensitive values. */
export function generateConfig(schema: BlockSchema, state: Value): Value {
  if (isElements(state.data)) {
    if (state.data.length === 0) return nullValue(state.type);
    return { ...state, data: state.data.map((one) => generateConfig(schema, one)) };
  }
  const fields = getFields(state);
  if (fields === undefined) return state;
  const config = new Map(fields);
  for (const [name, attribute] of attributeEntries(schema))
    if (!isGenerated(attribute)) config.set(name, nullValue(attribute.type));
  for (const [name, block] of blockEntries(schema))
    config.set(name, generateConfig(block, fields.get(name)!));
  return objectValue(config);
}

const isGenerated = (attribute: AttributeSchema): boolean =>
  isConfigurable(attribute) && !attribute.sensitive && !attribute.outsideGeneratedConfig;
