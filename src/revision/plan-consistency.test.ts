import { expect, test } from "vitest";
import { at, formatPath } from "../values/path.ts";
import { listOf, numberType, stringType } from "../values/type.ts";
import {
  listValue,
  mapValue,
  nullValue,
  numberValue,
  objectValue,
  setValue,
  stringValue,
  tupleValue,
  unknownValue,
  type Value,
} from "../values/value.ts";
import { findContradiction } from "./plan-consistency.ts";

const text = stringValue;
const unknownString = unknownValue(stringType);
const texts = (...values: Value[]) => listValue(stringType, values);
const entry = (key: string, value: Value) => mapValue(stringType, new Map([[key, value]]));

for (const [title, planned, final, where] of [
  ["allows an unknown value to become any value", unknownString, text("x"), undefined],
  ["allows an unknown value to become null", unknownString, nullValue(stringType), undefined],
  ["accepts a known value that is unchanged", text("x"), text("x"), undefined],
  ["rejects a known value that changes", text("x"), text("y"), ""],
  ["rejects a known value that becomes null", numberValue(1), nullValue(numberType), ""],
  [
    "finds a changed attribute in a partly unknown object",
    objectValue({ a: unknownString, b: text("x") }),
    objectValue({ a: text("1"), b: text("y") }),
    "b",
  ],
  [
    "finds a changed attribute in a known object",
    objectValue({ b: text("x") }),
    objectValue({ b: text("y") }),
    "b",
  ],
  [
    "rejects a known set that changes",
    setValue(stringType, [text("a")]),
    setValue(stringType, [text("b")]),
    "",
  ],
  [
    "finds a changed element in a known list",
    texts(text("a"), text("b")),
    texts(text("a"), text("c")),
    "[1]",
  ],
  [
    "finds a changed element in a partly unknown list",
    texts(unknownString, text("x")),
    texts(text("1"), text("y")),
    "[1]",
  ],
  ["rejects a list that has grown", texts(unknownString), texts(text("1"), text("2")), ""],
  ["rejects a list that has become null", texts(unknownString), nullValue(listOf(stringType)), ""],
  [
    "accepts a tuple whose unknown element has become known",
    tupleValue([unknownString, text("x")]),
    tupleValue([text("1"), text("x")]),
    undefined,
  ],
  ["rejects a map that has lost a key", entry("k", unknownString), entry("l", text("1")), '["k"]'],
  [
    "accepts a set whose unknown element has become known",
    setValue(stringType, [unknownString]),
    setValue(stringType, [text("1")]),
    undefined,
  ],
] as const) {
  test(title, () => {
    const place = findContradiction(planned, final);
    expect(place === undefined ? undefined : formatPath(place)).toBe(where);
  });
}

test("returns the innermost path that differs", () => {
  const of = (inner: Value) => objectValue({ a: objectValue({ b: tupleValue([unknownString, inner]) }) });
  expect(findContradiction(of(text("x")), of(text("y")))).toEqual(at("a", "b", 1));
});
