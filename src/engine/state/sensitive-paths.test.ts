import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { PathStep } from "../../values/path.ts";
import { readSensitivePaths, serializeSensitivePaths } from "./sensitive-paths.ts";

const marks = new Set(["sensitive"] as const);

test("writes paths in OpenTofu's format without duplicates", () => {
  const path = [{ attribute: "input" }, { attribute: "deep" }, { key: "k" }, { index: 0 }];
  const text = serializeSensitivePaths([
    { path, marks },
    { path: [{ attribute: "a" }], marks },
    { path, marks },
  ]);
  expect(JSON.parse(text)).toEqual([
    [{ type: "get_attr", value: "a" }],
    [
      { type: "get_attr", value: "input" },
      { type: "get_attr", value: "deep" },
      { type: "index", value: { value: "k", type: "string" } },
      { type: "index", value: { value: 0, type: "number" } },
    ],
  ]);
});

test("omits marks other than sensitive", () => {
  expect(serializeSensitivePaths([{ path: [], marks: new Set(["ephemeral"] as const) }])).toBe("[]");
});

test("round-trips any path", async () => {
  const step: fc.Arbitrary<PathStep> = fc.oneof(
    fc.record({ attribute: fc.string() }),
    fc.record({ index: fc.nat() }),
    fc.record({ key: fc.string() }),
  );
  await fc.assert(
    fc.property(fc.array(step), (path) => {
      const normal = path.map((one) => ("key" in one ? { key: one.key.normalize("NFC") } : one));
      expect(readSensitivePaths(serializeSensitivePaths([{ path, marks }]))).toEqual([
        { path: normal, marks },
      ]);
    }),
  );
});

test("skips unrecognised paths", () => {
  expect(readSensitivePaths('[[{"type":"new"}],"x",[{"type":"get_attr","value":"a"}]]')).toEqual([
    { path: [{ attribute: "a" }], marks },
  ]);
});
