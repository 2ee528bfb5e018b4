import { fromBinary } from "@bufbuild/protobuf";
import { expect, test } from "vitest";
import { providerSchema } from "../../../src/core/index.ts";
import { type SchemaVariant, toWireProviderSchema, toWireSchema } from "./schemas.ts";
import { BlockSchema, NestedTypeSchema } from "./tfplugin6.generated.ts";

const file = providerSchema.resources.get("conn3x_file")!;

test("encodes a schema only once", () => {
  expect(toWireSchema(file).block).toBeInstanceOf(Uint8Array);
  expect(toWireSchema(file).block).toBe(toWireSchema(file).block);
});

test("encodes every attribute of a schema", () => {
  const { attributes } = fromBinary(BlockSchema, toWireSchema(file).block!);
  expect(attributes.map(({ name }) => name)).toEqual([...Object.keys(file.attributes), "ssh"]);
});

test("encodes every nested block with its own attributes", () => {
  const { blocks } = fromBinary(BlockSchema, toWireSchema(file).block!);
  const sent = blocks.map(({ typeName, block }) => [
    typeName,
    fromBinary(BlockSchema, block).attributes.map(({ name }) => name),
  ]);
  const declared = Object.entries(file.blocks)
    .filter(([name]) => name !== "ssh")
    .map(([name, { attributes }]) => [name, Object.keys(attributes)]);
  expect(sent).toEqual(declared);
});

test("describes the login's settings only in the provider's schema, and keeps their flags everywhere", () => {
  const [block] = fromBinary(BlockSchema, toWireProviderSchema(providerSchema.provider).block!).blocks;
  const described = fromBinary(BlockSchema, block!.block).attributes;
  expect(described.filter(({ description }) => description === "")).toEqual([]);
  const login = fromBinary(BlockSchema, toWireSchema(file).block!).attributes.at(-1)!;
  // The provider's block has no `image`, because each instance must store it.
  const expected = described.flatMap((one) => [
    ...(one.name === "transport" ? [expect.objectContaining({ name: "image", optional: true })] : []),
    { ...one, description: "" },
  ]);
  expect(fromBinary(NestedTypeSchema, login.nestedType).attributes).toEqual([
    ...expected,
    expect.objectContaining({ name: "bastion" }),
  ]);
});

test("omits only the descriptions from a minimal schema", () => {
  const read = (bytes: Uint8Array, change: object): unknown => {
    const block = fromBinary(BlockSchema, bytes);
    return {
      ...block,
      ...change,
      attributes: block.attributes.map((one) => ({ ...one, ...change })),
      blocks: block.blocks.map((one) => ({ ...one, block: read(one.block, change) })),
    };
  };
  const [minimal, documented] = [toWireSchema(file, "minimal").block!, toWireSchema(file).block!];
  expect(read(minimal, {})).toEqual(read(documented, { description: "" }));
  expect(fromBinary(BlockSchema, documented).description).toBe(file.description);
});

test("declares optional settings as computed only for generated configuration, unless they are write-only", () => {
  const listComputed = (variant: SchemaVariant) =>
    fromBinary(BlockSchema, toWireSchema(file, variant).block!)
      .attributes.filter(({ computed }) => computed)
      .map(({ name }) => name)
      .filter((name) => ["path", "source", "secret_content", "mode"].includes(name));
  expect(listComputed("documented")).toEqual(["mode"]);
  expect(listComputed("generating")).toEqual(["source", "mode"]);
});
