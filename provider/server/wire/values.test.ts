import { create } from "@bufbuild/protobuf";
import { expect, test } from "vitest";
import { boolType, numberType, stringType } from "../../../src/values/type.ts";
import { DynamicValueSchema } from "./tfplugin6.generated.ts";
import { fromWireValue, WireValueError } from "./values.ts";

/** Source of the encodings: https://github.com/msgpack/msgpack/blob/master/spec.md */
const message = (hex: string) => create(DynamicValueSchema, { msgpack: Buffer.from(hex, "hex") });

test("decodes a repeated message only once, including its non-ASCII bytes", () => {
  const first = fromWireValue(message("a2c3a9"), stringType);
  expect(first.data).toBe("é");
  expect(fromWireValue(message("a2c3a8"), stringType).data).toBe("è");
  expect(fromWireValue(message("a2c3a9"), stringType)).toBe(first);
});

test("does not reuse a value for the same bytes with another type", () => {
  expect(fromWireValue(message("a131"), stringType).data).toBe("1");
  expect(fromWireValue(message("a131"), numberType).type).toBe(numberType);
  expect(() => fromWireValue(message("a131"), boolType)).toThrow(WireValueError);
});

test("does not keep large values in memory", () => {
  const large = `da2000${"61".repeat(0x2000)}`;
  const first = fromWireValue(message(large), stringType);
  expect(first.data).toBe("a".repeat(0x2000));
  expect(fromWireValue(message(large), stringType)).not.toBe(first);
});

test("discards earlier values when the cache is full", () => {
  const numbered = (n: number) => message(`da03e8${Buffer.from(String(n).padEnd(1000)).toString("hex")}`);
  const [first] = Array.from({ length: 1000 }, (_, n) => fromWireValue(numbered(n), stringType));
  expect(fromWireValue(numbered(0), stringType)).not.toBe(first);
});
