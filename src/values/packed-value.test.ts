import { expect, test } from "vitest";
import { withMarks } from "./marks.ts";
import { pack, unpack } from "./packed-value.ts";
import { stringType } from "./type.ts";
import { nullValue, objectValue, stringValue, unknownValue, type Value } from "./value.ts";

const secret = withMarks(stringValue("s"), ["sensitive"]);
const object = objectValue({ a: secret, b: unknownValue(stringType) });
const entries = [...(object.data as ReadonlyMap<string, Value>)];

test("restores each value and its attribute order, regardless of the values packed after it", () => {
  const values = [
    object,
    { ...object, data: new Map(entries.toReversed()) },
    withMarks(object, ["sensitive"]),
    objectValue({}),
    nullValue(object.type),
    unknownValue(object.type),
  ];
  const inOrder = (value: Value) => [value, value.data instanceof Map && [...value.data.keys()]];
  expect(values.map(pack).map(unpack).map(inOrder)).toStrictEqual(values.map(inOrder));
});
