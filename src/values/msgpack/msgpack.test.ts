import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { BigFloat } from "../big-float.ts";
import {
  boolType,
  dynamicType,
  listOf,
  mapOf,
  numberType,
  objectOf,
  setOf,
  stringType,
  type Type,
  tupleOf,
} from "../type.ts";
import {
  boolValue,
  listValue,
  mapValue,
  nullValue,
  numberValue,
  objectValue,
  setValue,
  stringValue,
  tupleValue,
  Unknown,
  unknownValue,
  type Value,
} from "../value.ts";
import { valuesEqual } from "../value-equality.ts";
import { decodeMsgpack, encodeMsgpack } from "./msgpack.ts";

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex");
const fromHex = (text: string): Uint8Array => Buffer.from(text.replaceAll(" ", ""), "hex");
const number = (text: string): Value => numberValue(BigFloat.parse(text)!);
const revision = stringValue("r");

// The expected bytes below are the output of go-cty 1.18 for the same value and type.
const numbers: readonly (readonly [string, string])[] = [
  ["0", "00"],
  ["127", "7f"],
  ["128", "cc80"],
  ["255", "ccff"],
  ["256", "cd0100"],
  ["65535", "cdffff"],
  ["65536", "ce00010000"],
  ["4294967295", "ceffffffff"],
  ["4294967296", "cf0000000100000000"],
  ["9007199254740993", "cf0020000000000001"],
  ["9223372036854775807", "cf7fffffffffffffff"],
  ["9223372036854775808", "b339323233333732303336383534373735383038"],
  ["-1", "ff"],
  ["-32", "e0"],
  ["-33", "d0df"],
  ["-128", "d080"],
  ["-129", "d1ff7f"],
  ["-32768", "d18000"],
  ["-32769", "d2ffff7fff"],
  ["-2147483648", "d280000000"],
  ["-2147483649", "d3ffffffff7fffffff"],
  ["-9223372036854775808", "d38000000000000000"],
  ["-9223372036854775809", "b42d39323233333732303336383534373735383039"],
  ["0.5", "cb3fe0000000000000"],
  ["-2.25", "cbc002000000000000"],
  ["0.1", "a3302e31"],
  ["1e30", "bf31303030303030303030303030303030303030303030303030303030303030"],
  [
    "3.14159265358979323846264338327950288",
    "d925332e3134313539323635333538393739333233383436323634333338333237393530323838",
  ],
];

const values: readonly (readonly [string, Type, Value, string])[] = [
  ["a fraction created from a double", numberType, numberValue(0.1), "cb3fb999999999999a"],
  ["an infinity", numberType, numberValue(BigFloat.infinity), "cb7ff0000000000000"],
  ["a non-ASCII string", stringType, stringValue("é"), "a2c3a9"],
  ["a string of 32 bytes", stringType, stringValue("x".repeat(32)), `d920${"78".repeat(32)}`],
  [
    "a list in its original order",
    listOf(stringType),
    listValue(stringType, stringValues("b", "a")),
    "92a162a161",
  ],
  [
    "a set in cty's order",
    setOf(stringType),
    setValue(stringType, stringValues("b", "a", "b")),
    "92a161a162",
  ],
  [
    "a map sorted by key",
    mapOf(numberType),
    mapValue(
      numberType,
      new Map([
        ["z", numberValue(1)],
        ["a", numberValue(2)],
      ]),
    ),
    "82a16102a17a01",
  ],
  ["null", stringType, nullValue(stringType), "c0"],
  ["an untyped null", dynamicType, nullValue(dynamicType), "c0"],
  ["a null string for a dynamic type", dynamicType, nullValue(stringType), "92c40822737472696e6722c0"],
  ["an untyped unknown value", dynamicType, unknownValue(dynamicType), "d40000"],
  [
    "an unknown string for a dynamic type",
    dynamicType,
    unknownValue(stringType),
    "92c40822737472696e6722d40000",
  ],
  ["an unknown string", stringType, unknownValue(stringType), "d40000"],
  [
    "an unknown string that is not null",
    stringType,
    unknownValue(stringType, { notNull: true }),
    "c7030c8101c2",
  ],
  [
    "an unknown string with a prefix",
    stringType,
    unknownValue(stringType, { notNull: true, prefix: "ab" }),
    "c7070c8201c202a26162",
  ],
  [
    "an unknown list with length bounds",
    listOf(stringType),
    unknownValue(listOf(stringType), { minLength: 1, maxLength: 300 }),
    "c7070c82050106cd012c",
  ],
  [
    "a mixed list of triggers",
    dynamicType,
    tupleValue([revision, mapValue(stringType, new Map([["h/k", unknownValue(stringType)]]))]),
    "92c4255b227475706c65222c5b22737472696e67222c5b226d6170222c22737472696e67225d5d5d92a17281a3682f6bd40000",
  ],
  [
    "an object for a dynamic type",
    dynamicType,
    objectValue({ b: boolValue(true), a: nullValue(numberType) }),
    "92c4245b226f626a656374222c7b2261223a226e756d626572222c2262223a22626f6f6c227d5d82a161c0a162c3",
  ],
  [
    "an object with a dynamically typed attribute",
    objectOf({ triggers: dynamicType, path: stringType }),
    objectValue({ triggers: tupleValue([numberValue(1)]), path: stringValue("/a") }),
    "82a470617468a22f61a8747269676765727392c4145b227475706c65222c5b226e756d626572225d5d9101",
  ],
  [
    "a list with a dynamic element type",
    listOf(dynamicType),
    listValue(stringType, stringValues("x")),
    "9192c40822737472696e6722a178",
  ],
];

function stringValues(...all: string[]): Value[] {
  return all.map(stringValue);
}

describe("compatibility with cty", () => {
  it.each(numbers)("encodes and decodes the number %s", (text, expected) => {
    expect(hex(encodeMsgpack(number(text), numberType))).toBe(expected);
    const decoded = decodeMsgpack(fromHex(expected), numberType).data as BigFloat;
    expect(decoded.equals(BigFloat.parse(text)!)).toBe(true);
  });

  it.each(values)("encodes and decodes %s", (_, type, value, expected) => {
    expect(hex(encodeMsgpack(value, type))).toBe(expected);
    const decoded = decodeMsgpack(fromHex(expected), type);
    expect(decoded.type).toEqual(value.type);
    expect(hex(encodeMsgpack(decoded, type))).toBe(expected);
  });
});

describe("reading", () => {
  it("ignores the bounds of an unknown number but keeps its not-null refinement", () => {
    const decoded = decodeMsgpack(fromHex("c7070c8201c2039200c3"), numberType);
    expect(decoded.data).toEqual(new Unknown({ notNull: true }));
  });

  it.each(["d40500", "d505 0000", "c70042", "c70a2a 00000000000000000000", "d6ff 00000000"])(
    "decodes any extension as an unknown value: %s",
    (bytes) => {
      expect(decodeMsgpack(fromHex(bytes), mapOf(stringType)).data).toBeInstanceOf(Unknown);
    },
  );

  it("decodes unknown values at any depth", () => {
    const type = listOf(objectOf({ a: mapOf(stringType) }));
    const decoded = decodeMsgpack(fromHex("91 81 a161 81 a16b d40000"), type);
    expect(hex(encodeMsgpack(decoded, type))).toBe("9181a16181a16bd40000");
  });

  it("accepts unsigned integers above 2^63 and single-precision floats, as cty does", () => {
    expect(String(decodeMsgpack(fromHex("cfffffffffffffffff"), numberType).data)).toBe(
      "18446744073709551615",
    );
    expect(String(decodeMsgpack(fromHex("ca3f000000"), numberType).data)).toBe("0.5");
  });

  it("normalises strings to NFC", () => {
    expect(decodeMsgpack(fromHex("a365cc81"), stringType).data).toBe("é");
  });

  it.each([
    ["81a161c3", objectOf({ a: stringType }), "a: string is required, not bool"],
    ["82a161c0a162c0", objectOf({ a: stringType }), "object with 1 attributes is required, not 2"],
    ["81a162c0", objectOf({ a: stringType }), "b: unsupported attribute"],
    ["9101", tupleOf([]), "tuple with 0 elements is required, not 1"],
    ["91 81 a16b 01", listOf(mapOf(stringType)), '[0]["k"]: string is required, not int'],
    ["81 01 c0", mapOf(stringType), "the keys of a map must be strings"],
    [
      "82 a161c0 a161c0",
      objectOf({ a: stringType, b: stringType }),
      "object with 2 attributes is required, not 1",
    ],
    ["92c40322782201", dynamicType, '"x" is not a valid type'],
    ["a178", numberType, "number is required, not a non-numeric string"],
  ] as const)("reports the path and reason of the error in %s", (bytes, type, problem) => {
    expect(() => decodeMsgpack(fromHex(bytes), type)).toThrow(
      expect.objectContaining({ name: "MsgpackValueError", message: problem }),
    );
  });

  it.each([
    ["no bytes", ""],
    ["a truncated string", "91 81 a16b a278"],
    ["bytes after the value", "c0c0"],
    ["the reserved first byte", "c1"],
  ])("rejects %s", (_, bytes) => {
    expect(() => decodeMsgpack(fromHex(bytes), listOf(mapOf(stringType)))).toThrow(
      expect.objectContaining({
        name: "MsgpackValueError",
        message: expect.stringContaining("the bytes are not valid MessagePack"),
      }),
    );
  });

  it.each([
    ["one array", "dd 01f00000 c0"],
    ["nested arrays that would each fit", "dc 0064".repeat(50)],
    ["the body of an unknown value", "c7070c 8103 dd01f00000"],
  ])("does not allocate more elements than the input has bytes, for %s", (_, bytes) => {
    expect(() => decodeMsgpack(fromHex(bytes), listOf(stringType))).toThrow(
      "array elements exceeds the input size in bytes",
    );
  });
});

// The library's defaults would change or refuse each of these values. The bytes follow the MessagePack specification.
describe("values that JavaScript treats specially", () => {
  const stringMap = (entries: readonly [string, string][]): Value =>
    mapValue(stringType, new Map(entries.map(([key, text]) => [key, stringValue(text)])));

  it.each<[string, Value, string]>([
    ["the key __proto__", stringMap([["__proto__", "a"]]), "81a95f5f70726f746f5f5fa161"],
    [
      "a byte order mark before a long string",
      stringValue(`\ufeff${"x".repeat(300)}`),
      `da012fefbbbf${"78".repeat(300)}`,
    ],
    [
      "a byte order mark before a long key",
      stringMap([[`\ufeff${"x".repeat(300)}`, "a"]]),
      `81da012fefbbbf${"78".repeat(300)}a161`,
    ],
  ])("preserves %s", (_, value, bytes) => {
    expect(hex(encodeMsgpack(value, value.type))).toBe(bytes);
    expect(decodeMsgpack(fromHex(bytes), value.type).data).toEqual(value.data);
  });

  it("reads numeric keys in their encoded order", () => {
    const { data } = decodeMsgpack(fromHex("82 a23130 c0 a139 c0"), mapOf(stringType));
    expect([...(data as Map<string, Value>).keys()]).toEqual(["10", "9"]);
  });

  it("distinguishes keys whose bytes have the same hash", () => {
    const { data } = decodeMsgpack(fromHex("82 a24161 c0 a24242 c0"), mapOf(stringType));
    expect([...(data as Map<string, Value>).keys()]).toEqual(["Aa", "BB"]);
  });

  it("writes a lone surrogate as U+FFFD, and a pair as one character", () => {
    expect(hex(encodeMsgpack(stringValue("\ud800😀"), stringType))).toBe("a7efbfbdf09f9880");
  });

  it("writes a value that is nested 200 levels deep", () => {
    let value = stringValue("a");
    for (let level = 0; level < 200; level++) value = tupleValue([value]);
    expect(hex(encodeMsgpack(value, value.type))).toBe(`${"91".repeat(200)}a161`);
  });
});

describe("writing", () => {
  it("rejects a value that does not conform to the type, and reports the path", () => {
    const type = objectOf({ a: listOf(stringType) });
    const wrong: Value = objectValue({ a: listValue(stringType, [numberValue(1)]) });
    expect(() => encodeMsgpack(wrong, type)).toThrow("a[0]: string is required, not number");
    expect(() => encodeMsgpack(objectValue({}), type)).toThrow("object with 1 attributes is required, not 0");
  });

  it("rejects a marked value, because the protocol cannot represent marks", () => {
    const secret: Value = { ...stringValue("s"), marks: new Set(["sensitive"]) };
    expect(() => encodeMsgpack(objectValue({ a: secret }), objectOf({ a: stringType }))).toThrow(
      "a: a value with marks",
    );
  });

  it("truncates a long prefix at a character boundary", () => {
    const bytes = encodeMsgpack(unknownValue(stringType, { prefix: "€".repeat(200) }), stringType);
    const decoded = decodeMsgpack(bytes, stringType).data as Unknown;
    // The 85 three-byte characters take up 255 bytes.
    expect(decoded.refinement).toEqual({ prefix: "€".repeat(85) });
  });
});

const anyNumber = fc.oneof(
  fc.bigInt({ min: -(2n ** 70n), max: 2n ** 70n }).map((integer) => numberValue(integer)),
  fc.double({ noNaN: true }).map((double) => numberValue(double)),
  fc.tuple(fc.maxSafeInteger(), fc.integer({ min: -40, max: 40 })).map(([m, e]) => number(`${m}e${e}`)),
);

/** A type and sample values of that type, which may be null or unknown. */
type TypedValues = readonly [Type, readonly Value[]];

function primitive(type: Type, arbitrary: fc.Arbitrary<Value>): fc.Arbitrary<TypedValues> {
  return fc
    .array(fc.oneof(arbitrary, fc.constantFrom(nullValue(type), unknownValue(type))), { maxLength: 4 })
    .map((all): TypedValues => [type, all]);
}

/** Functions that wrap values of one type in a collection, a tuple or an object. */
const wraps: readonly ((typed: TypedValues) => TypedValues)[] = [
  ([type, all]) => [listOf(type), [listValue(type, all)]],
  ([type, all]) => [setOf(type), [setValue(type, all)]],
  ([type, all]) => [mapOf(type), [mapValue(type, new Map(all.map((value, i) => [`key ${i}`, value])))]],
  ([, all]) => {
    const tuple = tupleValue(all);
    return [tuple.type, [tuple]];
  },
  ([, all]) => {
    const object = objectValue(new Map(all.map((value, i) => [`attribute_${i}`, value])));
    return [object.type, [object]];
  },
];

const typed: fc.Arbitrary<TypedValues> = fc
  .tuple(
    fc.oneof(
      primitive(stringType, fc.string({ unit: "grapheme" }).map(stringValue)),
      primitive(boolType, fc.boolean().map(boolValue)),
      primitive(numberType, anyNumber),
    ),
    fc.array(fc.constantFrom(...wraps), { maxLength: 4 }),
  )
  .map(([innermost, wrapping]) => wrapping.reduce((typed, wrap) => wrap(typed), innermost));

describe("encoding and decoding", () => {
  it("preserves values of any type, including when the declared type is dynamic", async () => {
    await fc.assert(
      fc.property(typed, ([type, all]) => {
        for (const value of all) {
          for (const declared of [type, dynamicType]) {
            const bytes = encodeMsgpack(value, declared);
            const decoded = decodeMsgpack(bytes, declared);
            expect(decoded.type).toEqual(value.type);
            expect(hex(encodeMsgpack(decoded, declared))).toBe(hex(bytes));
            expect(valuesEqual(decoded, value)).toBe(true);
          }
        }
      }),
      { numRuns: 300 },
    );
  });
});
