import { expect, test } from "vitest";
import { maxSharedSize } from "./shared-types.ts";
import { boolType, numberType, objectOf, stringType, tupleOf } from "./type.ts";
import { boolValue, numberValue, objectValue, stringValue, tupleValue } from "./value.ts";

const createHost = (name: string) =>
  objectValue({ name: stringValue(name), groups: tupleValue([stringValue(name)]), vars: objectValue({}) });

test("gives values of the same shape one type object", () => {
  expect(createHost("a").type).toBe(createHost("b").type);
});

test("keeps the types of values with other names, member types or lengths apart", () => {
  const [text, number] = [stringValue("x"), numberValue(1)];
  const values = [
    objectValue({ a: text, b: number }),
    objectValue({ b: text, a: number }),
    objectValue({ a: number, b: number }),
    objectValue({ a: text }),
    tupleValue([text, number]),
    tupleValue([text]),
    tupleValue([]),
  ];
  expect(values.map(({ type }) => type)).toEqual([
    objectOf({ a: stringType, b: numberType }),
    objectOf({ a: numberType, b: stringType }),
    objectOf({ a: numberType, b: numberType }),
    objectOf({ a: stringType }),
    tupleOf([stringType, numberType]),
    tupleOf([stringType]),
    tupleOf([]),
  ]);
});

test.each([maxSharedSize, maxSharedSize + 1])("infers the type of a value with %i members", (size) => {
  const names = ["__proto__", ...Array.from({ length: size - 1 }, (_, i) => `n${i}`)];
  expect(objectValue(new Map(names.map((name) => [name, boolValue(true)]))).type).toEqual(
    objectOf(Object.fromEntries(names.map((name) => [name, boolType]))),
  );
  expect(tupleValue(names.map(() => boolValue(true))).type).toEqual(tupleOf(names.map(() => boolType)));
});
