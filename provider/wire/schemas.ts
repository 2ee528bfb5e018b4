/**
 * @module Schemas on the wire.
 */

import { jsonText, typeToJson } from "../../src/values/json/json.ts";
import type { AttributeSchema, BlockSchema } from "../../src/values/schema/schema.ts";
import type { Type } from "../../src/values/type.ts";
import { listNesting, markdownText, singleNesting, type WireBlock, type WireSchema } from "./messages.ts";

/** @param version of the stored form; a provider's own schema has none */
export function toWireSchema(schema: BlockSchema, version = 0): WireSchema {
  return { version, block: toWireBlock(schema) };
}

export const toWireType = (type: Type): Uint8Array => Buffer.from(jsonText(typeToJson(type)));

/** Every kind has the same `ssh` block, which is most of its schema: it is converted, and so encoded, once. */
const converted = new WeakMap<BlockSchema, WireBlock>();

function toWireBlock(schema: BlockSchema): WireBlock {
  const block = converted.get(schema) ?? convertBlock(schema);
  converted.set(schema, block);
  return block;
}

function convertBlock({ attributes, blocks, describe }: BlockSchema): WireBlock {
  return {
    attributes: Object.entries(attributes).map(toWireAttribute),
    blocks: Object.entries(blocks).map(([typeName, block]) => ({
      typeName,
      block: toWireBlock(block),
      nesting: block.repeated ? listNesting : singleNesting,
    })),
    description: describe,
    descriptionKind: markdownText,
  };
}

function toWireAttribute([name, attribute]: [string, AttributeSchema]): WireBlock["attributes"][number] {
  return {
    name,
    type: toWireType(attribute.type),
    description: attribute.describe,
    required: attribute.required ?? false,
    optional: attribute.optional ?? false,
    computed: attribute.computed ?? false,
    sensitive: attribute.sensitive ?? false,
    writeOnly: attribute.writeOnly !== undefined,
    descriptionKind: markdownText,
  };
}
