/**
 * @module Converts schemas and function signatures to protocol messages.
 */

import { create, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import type { ProviderFunctionParameter } from "../../../src/host/inventory/provider-function.ts";
import { providerFunctions } from "../../../src/host/inventory/provider-functions.ts";
import { jsonText, typeToJson } from "../../../src/values/json/json.ts";
import { memoize } from "../../../src/values/memoize.ts";
import { isServerArgument } from "../../../src/values/schema/attribute-flags.ts";
import type { AttributeSchema, BlockSchema } from "../../../src/values/schema/schema.ts";
import { dynamicType, type Type } from "../../../src/values/type.ts";
import {
  type AttributeSchema as AttributeMessage,
  BlockSchema as BlockMessage,
  NestedTypeSchema,
  Nesting,
  type SchemaSchema,
  type SignatureSchema,
  StringKind,
} from "./tfplugin6.generated.ts";

/**
 * Whether a schema includes its descriptions. They make up most of its size, and only the engine's `providers schema`
 * command displays them.
 *
 * `generating` is `minimal` with every optional setting declared as computed, because Terraform writes all other unset
 * settings into generated configuration as `null`. Other commands must not get it: `mock_provider` would invent values
 * for these settings, and the engine would no longer check that they are planned as null.
 */
export type SchemaVariant = "documented" | "minimal" | "generating";

/**
 * Converts the schema of a resource type or data source to its plugin protocol message. Each schema is encoded only
 * once. The login becomes an attribute, because HCL cannot fill a block from a value that resources share.
 */
export function toWireSchema(
  schema: BlockSchema & { readonly version?: number },
  variant: SchemaVariant = "documented",
): MessageInitShape<typeof SchemaSchema> {
  return { version: BigInt(schema.version ?? 0), block: blockEncoders[variant](schema) };
}

/** Converts the schema of the provider configuration, in which the login is a block with descriptions. */
export const toWireProviderSchema = (
  schema: BlockSchema,
  variant: SchemaVariant = "documented",
): MessageInitShape<typeof SchemaSchema> => ({ block: encodeBlock(schema, variant) });

/** Encodes a type as JSON. The result is cached, because about a thousand attributes share a few types. */
export const toWireType = memoize((type: Type): Uint8Array => Buffer.from(jsonText(typeToJson(type))));

/** Caches the protobuf encoding of schema blocks, because the engine requests the schemas several times per run. */
const blockEncoders: Readonly<Record<SchemaVariant, (schema: BlockSchema) => Uint8Array>> = {
  documented: memoize((schema) => encodeResourceBlock(schema, "documented")),
  minimal: memoize((schema) => encodeResourceBlock(schema, "minimal")),
  generating: memoize((schema) => encodeResourceBlock(schema, "generating")),
};

const nestedTypeEncoders = {
  minimal: memoize((schema: BlockSchema) => encodeNestedType(schema, "minimal")),
  generating: memoize((schema: BlockSchema) => encodeNestedType(schema, "generating")),
};

const loginDescription =
  "The host and how to log in to it, as an object with the settings of the provider's `ssh` block, which also supplies the defaults.";

function encodeResourceBlock(schema: BlockSchema, variant: SchemaVariant): Uint8Array {
  const { ssh, ...blocks } = schema.blocks;
  if (ssh === undefined) return encodeBlock(schema, variant);
  const login = {
    name: "ssh",
    nestedType: nestedTypeEncoders[variant === "generating" ? variant : "minimal"](ssh),
    optional: true,
    description: variant === "documented" ? loginDescription : "",
    descriptionKind: StringKind.MARKDOWN,
  };
  return encodeBlock({ ...schema, blocks }, variant, [login]);
}

function encodeBlock(
  { attributes, blocks, description }: BlockSchema,
  variant: SchemaVariant,
  nestedAttributes: readonly MessageInitShape<typeof AttributeMessage>[] = [],
): Uint8Array {
  const message = create(BlockMessage, {
    attributes: [
      ...Object.entries(attributes).map(([name, one]) => toWireAttribute(name, one, variant)),
      ...nestedAttributes,
    ],
    blocks: Object.entries(blocks).map(([typeName, block]) => ({
      typeName,
      block: blockEncoders[variant](block),
      nesting: block.repeated ? Nesting.LIST : Nesting.SINGLE,
    })),
    description: variant === "documented" ? description : "",
    descriptionKind: StringKind.MARKDOWN,
  });
  return toBinary(BlockMessage, message);
}

/**
 * Encodes the settings of a block as the type of a nested attribute, so that a configuration can omit any of them. The
 * descriptions are left out, because the provider's block has them and every resource type would repeat them.
 */
function encodeNestedType(
  { attributes, blocks, repeated }: BlockSchema,
  variant: Exclude<SchemaVariant, "documented">,
): Uint8Array {
  const nested = create(NestedTypeSchema, {
    attributes: [
      ...Object.entries(attributes).map(([name, one]) => toWireAttribute(name, one, variant)),
      ...Object.entries(blocks).map(([name, block]) => ({
        name,
        nestedType: encodeNestedType(block, variant),
        optional: true,
        // An omitted list is planned as empty, so that all engines store the same value.
        computed: true,
      })),
    ],
    nesting: repeated ? Nesting.LIST : Nesting.SINGLE,
  });
  return toBinary(NestedTypeSchema, nested);
}

function toWireAttribute(
  name: string,
  attribute: AttributeSchema,
  variant: SchemaVariant,
): MessageInitShape<typeof AttributeMessage> {
  const writeOnly = attribute.writeOnly !== undefined || isServerArgument(name);
  // The protocol does not allow a write-only attribute to be computed.
  const isOmittedIfNull = variant === "generating" && attribute.optional === true && !writeOnly;
  return {
    name,
    type: toWireType(attribute.type),
    description: variant === "documented" ? attribute.description : "",
    required: attribute.required ?? false,
    optional: attribute.optional ?? false,
    computed: attribute.computed === true || isOmittedIfNull,
    sensitive: attribute.sensitive === true || attribute.concealed === true,
    writeOnly,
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
