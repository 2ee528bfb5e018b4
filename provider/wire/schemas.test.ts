import { fromBinary } from "@bufbuild/protobuf";
import { expect, test } from "vitest";
import { providerSchema } from "../../src/core/index.ts";
import { toWireSchema } from "./schemas.ts";
import { BlockSchema } from "./tfplugin6.generated.ts";

const file = providerSchema.resources.get("conn3x_file")!;

test("encodes a schema only once", () => {
  expect(toWireSchema(file).block).toBeInstanceOf(Uint8Array);
  expect(toWireSchema(file).block).toBe(toWireSchema(file).block);
});

test("encodes every attribute of a schema", () => {
  const { attributes } = fromBinary(BlockSchema, toWireSchema(file).block!);
  expect(attributes.map(({ name }) => name)).toEqual(Object.keys(file.attributes));
});

test("encodes every nested block with its own attributes", () => {
  const { blocks } = fromBinary(BlockSchema, toWireSchema(file).block!);
  const sent = blocks.map(({ typeName, block }) => [
    typeName,
    fromBinary(BlockSchema, block).attributes.map(({ name }) => name),
  ]);
  const declared = Object.entries(file.blocks).map(([name, { attributes }]) => [
    name,
    Object.keys(attributes),
  ]);
  expect(sent).toEqual(declared);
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
