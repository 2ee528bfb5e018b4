import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { BigFloat } from "./big-float.ts";
import { fromPlain, type Plain, toPlain } from "./plain-data.ts";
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
} from "./type.ts";
import { nullValue, numberValue, objectValue, stringValue, Unknown, unknownValue } from "./value.ts";
import { valuesEqual } from "./value-equality.ts";

const parse = (text: string) => numberValue(BigFloat.parse(text)!);

describe("toPlain", () => {
  it.each([
    ["0.1", 0.1],
    ["-12", -12],
    ["9007199254740991", 9007199254740991],
    ["9007199254740993", 9007199254740993n],
    ["1e30", 10n ** 30n],
    ["1.5e-7", 1.5e-7],
  ])("converts %s to the equivalent number or bigint", (text, plain) => {
    expect(toPlain(parse(text))).toBe(plain);
  });

  it("rounds fractions and accepts infinities, leaving validation to each setting", () => {
    const third = numberValue(BigFloat.of(1).div(BigFloat.of(3)));
    expect(toPlain(third)).toBe(1 / 3);
    expect(toPlain(parse("0.12345678901234567890"))).toBe(0.12345678901234568);
    expect(toPlain(numberValue(BigFloat.infinity))).toBe(Number.POSITIVE_INFINITY);
    expect(toPlain(numberValue(BigFloat.negativeInfinity))).toBe(Number.NEGATIVE_INFINITY);
  });

  it("preserves unknown and null values", () => {
    const plain = toPlain(objectValue({ a: unknownValue(stringType), b: nullValue(stringType) }));
    expect(plain).toEqual({ a: expect.any(Unknown), b: null });
  });
});

describe("fromPlain", () => {
  it("fills missing attributes with null", () => {
    const value = fromPlain({ a: "x" }, objectOf({ a: stringType, b: numberType }));
    expect(valuesEqual(value, objectValue({ a: stringValue("x"), b: nullValue(numberType) }))).toBe(true);
  });

  it.each<[Plain, Type]>([
    ["1", numberType],
    [1, stringType],
    [{ a: 1, z: 1 }, objectOf({ a: numberType })],
    [[1], tupleOf([])],
    ["x", listOf(stringType)],
    [[], mapOf(stringType)],
    [true, objectOf({})],
  ])("rejects %j for the type of case %#", (plain, type) => {
    expect(() => fromPlain(plain, type)).toThrow(TypeError);
  });

  it("infers the type from the data if the declared type is dynamic", () => {
    const value = fromPlain({ a: [1, "x", null] }, dynamicType);
    expect(value.type).toEqual(objectOf({ a: tupleOf([numberType, stringType, dynamicType]) }));
  });

  it("is the inverse of toPlain", async () => {
    const type = objectOf({
      list: listOf(numberType),
      set: setOf(boolType),
      map: mapOf(stringType),
      free: dynamicType,
    });
    const plain = fc.record({
      list: fc.array(
        fc.oneof(
          fc.integer(),
          fc.double({ noNaN: true, min: -1e15, max: 1e15 }).map((n) => n + 0),
        ),
      ),
      set: fc.constantFrom([], [true], [false, true]),
      map: fc.dictionary(
        fc.constantFrom("a", "b", "c"),
        fc.string().map((text) => text.normalize("NFC")),
      ),
      free: fc.oneof(fc.integer(), fc.boolean(), fc.array(fc.integer())),
    });
    await fc.assert(
      fc.property(plain, (data) => {
        expect(toPlain(fromPlain(data, type))).toEqual(data);
      }),
    );
  });
});
