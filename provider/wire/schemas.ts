/**
 * @module Converts schemas and function signatures to protocol messages.
 */
import { create, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import {
  type ProviderFunctionParameter,
  providerFunctions,
} from "../../src/host/inventory/provider-functions.ts";
import { jsonText, typeToJson } from "../../src/values/json/json.ts";
import { memoize } from "../../src/values/memoize.ts";
import type { AttributeSchema, BlockSchema } from "../../src/values/schema/schema.ts";
import { dynamicType, type Type } from "../../src/values/type.ts";
import {
  type Block,
  BlockSchema as BlockMessage,
  Nesting,
  type SchemaSchema,
  type SignatureSchema,
  StringKind,
} from "./tfplugin6.generated.ts";

/**
 * Converts a schema to its plugin protocol message.
 *
 * @param version the resource's schema version. Omit it for the provider configuration, which is not versioned.
 */
export function toWireSchema(schema: BlockSchema, version = 0): MessageInitShape<typeof SchemaSchema> {
  return { version: BigInt(version), block: encodeBlock(schema) };
}

/** Encodes a type as JSON. The result is cached, because about a thousand attributes share a few types. */
const toWireType = memoize((type: Type): Uint8Array => Buffer.from(jsonText(typeToJson(type))));

/**
 * Caches the protobuf encoding of schema blocks. Every resource type includes the same `ssh` block, and the engine
 * requests the schemas several times per run.
 */
const encodedBlocks = new WeakMap<BlockSchema, Uint8Array>();

function encodeBlock(schema: BlockSchema): Uint8Array {
  const encoded = encodedBlocks.get(schema) ?? toBinary(BlockMessage, convertBlock(schema));
  encodedBlocks.set(schema, encoded);
  return encoded;
}

function convertBlock({ attributes, blocks, description }: BlockSchema): Block {
  return create(BlockMessage, {
    attributes: Object.entries(attributes).map(toWireAttribute),
    blocks: Object.entries(blocks).map(([typeName, block]) => ({
      typeName,
      block: encodeBlock(block),
      nesting: block.repeated ? Nesting.LIST : Nesting.SINGLE,
    })),
    description,
    descriptionKind: StringKind.MARKDOWN,
  });
}

function toWireAttribute([name, attribute]: [string, AttributeSchema]) {
  return {
    name,
    type: toWireType(attribute.type),
    description: attribute.description,
    required: attribute.required ?? false,
    optional: attribute.optional ?? false,
    computed: attribute.computed ?? false,
    sensitive: attribute.sensitive ?? false,
    writeOnly: attribute.writeOnly !== undefined,
    descriptionKind: StringKind.MARKDOWN,
  };
}

const toWireParameter = ({ name, type, description }: ProviderFunctionParameter) => ({
  name,
  type: toWireType(type),
  description,
  descriptionKind: StringKind.MARKDOWN,
});

/** Returns the signatures of all provider functions by name. */
export const wireSignatures = (): Record<string, MessageInitShape<typeof SignatureSchema>> =>
  Object.fromEntries(
    providerFunctions.map(({ name, params, variadic, description }) => [
      name,
      {
        parameters: params.map(toWireParameter),
        variadic: variadic && toWireParameter(variadic),
        result: { type: toWireType(dynamicType) },
        description,
        descriptionKind: StringKind.MARKDOWN,
      },
    ]),
  );
