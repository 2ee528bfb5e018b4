import { create, type DescMessage } from "@bufbuild/protobuf";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { createCodec, type ProtobufCodec, ProtobufError } from "./protobuf.ts";
import {
  AllFieldsSchema,
  Test1Schema,
  Test2Schema,
  Test3Schema,
  type Tree,
  TreeSchema,
  WithMapSchema,
} from "./testing/examples.generated.ts";

const hex = (text: string): Buffer => Buffer.from(text.replaceAll(" ", ""), "hex");

// Test1, Test2 and Test3 are the examples from https://protobuf.dev/programming-guides/encoding/.
const test1 = createCodec(Test1Schema);
const test2 = createCodec(Test2Schema);
const test3 = createCodec(Test3Schema);
const inner = (a: bigint) => create(Test1Schema, { a });

describe("examples from the Protocol Buffers encoding guide", () => {
  it.each([
    ["an integer", test1, inner(150n), "08 96 01"],
    ["a string", test2, create(Test2Schema, { b: "testing" }), "12 07 74 65 73 74 69 6e 67"],
    ["a nested message", test3, create(Test3Schema, { c: { a: 150n } }), "1a 03 08 96 01"],
    // This is the guide's "varint encoding of -2", wrapped in a field.
    ["a negative integer", test1, inner(-2n), "08 fe ff ff ff ff ff ff ff ff 01"],
  ] as const)("encodes and decodes %s", (_, type, value, expected) => {
    const anyType: ProtobufCodec<DescMessage> = type;
    expect(anyType.encode(value)).toEqual(hex(expected));
    expect(anyType.decode(hex(expected))).toEqual(value);
  });

  it("encodes a map as repeated key-value messages", () => {
    const withMap = createCodec(WithMapSchema);
    const encoded = withMap.encode({ g: { k: inner(1n) } });
    expect(encoded).toEqual(hex("3a 07 0a 01 6b 12 02 08 01"));
    expect(withMap.decode(encoded).g).toEqual({ k: inner(1n) });
    // An entry without a value is decoded with the default value.
    expect(withMap.decode(hex("3a 03 0a 01 6b")).g).toEqual({ k: inner(0n) });
  });
});

describe("an absent field", () => {
  const all = createCodec(AllFieldsSchema);
  const nothing = {
    text: "",
    data: new Uint8Array(),
    flag: false,
    inner: undefined,
    many: [],
    perhaps: undefined,
    name: undefined,
  };

  it("is omitted when encoding and has its default value when decoding", () => {
    expect(all.encode(nothing)).toHaveLength(0);
    expect(all.decode(Buffer.alloc(0))).toEqual({ $typeName: "test.AllFields", ...nothing });
  });

  it("is distinguished from a zero value if the field is optional", () => {
    const encoded = all.encode({ ...nothing, perhaps: 0n, name: "" });
    expect(encoded).toEqual(hex("30 00 3a 00"));
    expect(all.decode(encoded)).toMatchObject({ perhaps: 0n, name: "" });
  });

  it("is distinguished from an empty message", () => {
    expect(all.encode({ ...nothing, inner: inner(0n) })).toEqual(hex("22 00"));
    expect(all.decode(hex("22 00")).inner).toEqual(inner(0n));
  });
});

describe("decoding", () => {
  it("skips unknown fields of every wire type", () => {
    const unknown = "48 96 01 51 0102030405060708 5a 02 ffff 65 01020304";
    expect(test1.decode(hex(`${unknown} 08 96 01`))).toEqual(inner(150n));
  });

  it("rejects an unknown field in a nested message in strict mode", () => {
    expect(() => createCodec(Test3Schema, "refuse").decode(hex("1a 02 10 01"))).toThrow("field 2 is unknown");
  });

  it("rejects a string that is not valid UTF-8", () => {
    expect(() => test2.decode(hex("12 01 ff"))).toThrow(ProtobufError);
  });

  it("uses the last value if a field occurs twice", () => {
    expect(test1.decode(hex("08 01 08 02"))).toEqual(inner(2n));
  });

  it.each([
    ["08", "the message is truncated"],
    ["12 05 61", "the message is truncated"],
    ["0b", "wire type 3 is not supported"],
    ["08 ff ff ff ff ff ff ff ff ff ff 01", "a varint has more than ten bytes"],
    ["0a 00", "a field has wire type 2 instead of 0"],
  ])("rejects the malformed message %s", (text, problem) => {
    expect(() => test1.decode(hex(text))).toThrow(new ProtobufError(problem));
  });
});

describe("round trip", () => {
  const tree = createCodec(TreeSchema);
  const anyTree = (depth: number): fc.Arbitrary<Tree> =>
    fc
      .record({
        label: fc.string({ unit: "grapheme" }),
        data: fc.uint8Array(),
        count: fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
        children: depth === 0 ? fc.constant([]) : fc.array(anyTree(depth - 1), { maxLength: 3 }),
        named: (depth === 0
          ? fc.constant([])
          : fc.array(fc.tuple(fc.string(), anyTree(depth - 1)), { maxLength: 2 })
        ).map((all) => Object.fromEntries(all)),
      })
      .map((fields) => create(TreeSchema, { ...fields, children: [...fields.children] }));

  it("preserves arbitrary nested messages", async () => {
    await fc.assert(
      fc.property(anyTree(2), (value) => {
        expect(tree.decode(new Uint8Array(tree.encode(value)))).toEqual(value);
      }),
    );
  });
});
