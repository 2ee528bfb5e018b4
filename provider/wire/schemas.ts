/**
 * @module Converts schemas and function signatures to protocol messages.
 */

import { create, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import { sshSettingsName, sshSettingsSchema } from "../../src/core/index.ts";
import type { ProviderFunctionParameter } from "../../src/host/inventory/provider-function.ts";
import { providerFunctions } from "../../src/host/inventory/provider-functions.ts";
import { jsonText, typeToJson } from "../../src/values/json/json.ts";
import { memoize } from "../../src/values/memoize.ts";
import type { AttributeSchema, BlockSchema } from "../../src/values/schema/schema.ts";
import { dynamicType, type Type } from "../../src/values/type.ts";
import {
  type AttributeSchema as AttributeMessage,
  type Block,
  BlockSchema as BlockMessage,
  NestedTypeSchema,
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

/**
 * Encodes the settings of a block as the type of a nested attribute, so that a configuration can omit any of them. The
 * descriptions are left out, because the block has them and every resource type would repeat them.
 */
const encodeNestedType = memoize(({ attributes, blocks, repeated }: BlockSchema): Uint8Array => {
  const nested = create(NestedTypeSchema, {
    attributes: [
      ...Object.entries(attributes).map(([name, one]) =>
        toWireAttribute([name, { ...one, description: "" }]),
      ),
      ...Object.entries(blocks).map(([name, block]) => ({
        name,
        nestedType: encodeNestedType(block),
        optional: true,
      })),
    ],
    nesting: repeated ? Nesting.LIST : Nesting.SINGLE,
  });
  return toBinary(NestedTypeSchema, nested);
});

function toWireAttribute([name, attribute]: [string, AttributeSchema]): MessageInitShape<
  typeof AttributeMessage
> {
  return {
    name,
    ...(name === sshSettingsName
      ? { nestedType: encodeNestedType(sshSettingsSchema) }
      : { type: toWireType(attribute.type) }),
    description: attribute.description,
    required: attribute.required ?? false,
    optional: attribute.optional ?? false,
    computed: attribute.computed ?? false,
    sensitive: attribute.sensitive === true || attribute.concealed === true,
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
