import { expect, test } from "vitest";
import { compactObject } from "../../values/compact-entries.ts";
import { withMark } from "../../values/marks.ts";
import { stringType } from "../../values/type.ts";
import { nullValue, objectValue, stringValue, unknownValue, type Value } from "../../values/value.ts";
import { decodeGraph, encodeGraph } from "../shard-engine/graph-codec.ts";
import { ObjectTable } from "./object-table.ts";

const createFile = (content: Value, name = "content"): Value =>
  compactObject(objectValue(new Map([["path", stringValue("/etc/motd")]]).set(name, content)));

const [a, b] = [createFile(stringValue("a")), createFile(stringValue("b"))];

test.each([
  ["equal objects", [a, a]],
  ["objects that differ in one attribute", [a, b, a]],
  [
    "unknown and null attributes",
    [a, createFile(unknownValue(stringType)), createFile(nullValue(stringType))],
  ],
  ["a sensitive attribute", [a, createFile(withMark(stringValue("b"), "sensitive")), b]],
  ["a sensitive object", [a, withMark(b, "sensitive")]],
  ["a null object", [a, nullValue(a.type), b]],
  ["other attribute names", [a, createFile(stringValue("b"), "source")]],
])("returns the original values of %s", (_, objects) => {
  const decoded = decodeGraph<readonly Value[]>(encodeGraph(objects));
  const table = new ObjectTable(decoded);
  expect(decoded.map((_, i) => table.get(i))).toStrictEqual(decoded);
  expect(table.get(1)).toBe(table.get(1));
});
