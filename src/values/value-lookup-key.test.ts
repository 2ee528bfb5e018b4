import { hash } from "node:crypto";
import { expect, test } from "vitest";
import { stringType } from "./type.ts";
import { mapValue, objectValue, stringValue } from "./value.ts";
import { valueKey } from "./value-lookup-key.ts";

// Saved plans contain these keys, so their format must not change.
test("hashes maps and objects as JSON with sorted names, regardless of their order", () => {
  const expected = hash("sha256", '{"10":"10","9":"9","B":"B","a":"a"}', "base64");
  const entries = ["a", "9", "B", "10"].map((name) => [name, stringValue(name)] as const);
  for (const ordered of [new Map(entries), new Map(entries.toReversed())]) {
    expect(valueKey(objectValue(ordered))).toBe(expected);
    expect(valueKey(mapValue(stringType, ordered))).toBe(expected);
  }
});
