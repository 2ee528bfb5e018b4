import { expect, test } from "vitest";
import { isSameData } from "./same-data.ts";

const toMap = (entries: object) => new Map(Object.entries(entries));

test.each([
  [{ b: undefined, a: { mode: 1 } }, true],
  [{ a: { mode: 2 }, b: undefined }, false],
  [{ a: { mode: 1 }, c: undefined }, false],
  [{ a: { mode: 1 }, b: undefined, c: 1 }, false],
])("compares a map with the entries %o", (entries, isSame) => {
  expect(isSameData(toMap({ a: { mode: 1 }, b: undefined }), toMap(entries))).toBe(isSame);
});
