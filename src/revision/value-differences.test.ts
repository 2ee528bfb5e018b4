import { describe, expect, test } from "vitest";
import { at } from "../values/path.ts";
import { numberType, stringType } from "../values/type.ts";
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
} from "../values/value.ts";
import { findDifferences } from "./value-differences.ts";

const a = stringValue("a");
const b = stringValue("b");

describe("findDifferences", () => {
  test("returns no differences for equal values", () => {
    const value = objectValue({ list: listValue(stringType, [a, b]), none: nullValue(numberType) });
    expect(
      findDifferences(
        value,
        objectValue({ list: listValue(stringType, [a, b]), none: nullValue(numberType) }),
      ),
    ).toEqual([]);
  });

  test("reports a changed attribute with its path", () => {
    const before = objectValue({ same: a, ssh: objectValue({ port: numberValue(22) }) });
    const after = objectValue({ same: a, ssh: objectValue({ port: numberValue(2222) }) });
    expect(findDifferences(before, after)).toEqual([
      { path: at("ssh", "port"), before: numberValue(22), after: numberValue(2222) },
    ]);
  });

  test("X3: compares lists by position and reports an added element as one change", () => {
    const element = objectValue({ name: a });
    const before = listValue(element.type, [element]);
    const after = listValue(element.type, [objectValue({ name: b }), element]);
    expect(findDifferences(before, after)).toEqual([
      { path: at(0, "name"), before: a, after: b },
      { path: at(1), before: undefined, after: element },
    ]);
  });

  test("X3: compares maps by key and reports a removed element as one change", () => {
    const before = mapValue(
      stringType,
      new Map([
        ["x", a],
        ["y", b],
      ]),
    );
    const after = mapValue(stringType, new Map([["y", b]]));
    expect(findDifferences(before, after)).toEqual([{ path: at({ key: "x" }), before: a, after: undefined }]);
  });

  test("compares sets, nulls and values of different types as a whole", () => {
    const set = setValue(stringType, [a]);
    const wider = setValue(stringType, [a, b]);
    expect(findDifferences(set, wider, at("names"))).toEqual([
      { path: at("names"), before: set, after: wider },
    ]);
    expect(findDifferences(nullValue(stringType), a)).toEqual([
      { path: [], before: nullValue(stringType), after: a },
    ]);
    expect(findDifferences(numberValue(1), stringValue("1"))).toHaveLength(1);
  });

  test("treats an unknown value as different from a known value", () => {
    const before = tupleValue([a]);
    const after = tupleValue([unknownValue(stringType)]);
    expect(findDifferences(before, after)).toEqual([
      { path: at(0), before: a, after: unknownValue(stringType) },
    ]);
  });
});
