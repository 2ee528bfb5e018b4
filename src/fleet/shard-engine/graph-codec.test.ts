import * as fc from "fast-check";
import { expect, test } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { BigFloat } from "../../values/big-float.ts";
import { withMark } from "../../values/marks.ts";
import { stringType } from "../../values/type.ts";
import { objectValue, stringValue, unknownValue } from "../../values/value.ts";
import { decodeGraph, encodeGraph } from "./graph-codec.ts";

const roundTrip = <T>(data: T, files?: ReadonlyMap<string, SourceFile>): T =>
  decodeGraph<T>(encodeGraph(data), files);

test("restores plain data", async () => {
  const leaf = fc.oneof(fc.string(), fc.integer(), fc.boolean());
  const { tree } = fc.letrec((tie) => ({
    tree: fc.oneof(
      { maxDepth: 3 },
      leaf,
      fc.set(leaf),
      fc.array(tie("tree")),
      fc.dictionary(fc.string(), tie("tree")),
      fc.map(leaf, tie("tree")),
    ),
  }));
  await fc.assert(fc.property(tree, (data) => void expect(roundTrip(data)).toEqual(data)));
  const data = [undefined, null, "1", 1, new Date(5), Buffer.from([0, 255]), { absent: undefined }];
  expect(roundTrip(data)).toStrictEqual(data);
});

test("restores numbers that JSON cannot represent", () => {
  const numbers = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY, Number.NaN];
  expect(roundTrip(numbers)).toEqual(numbers);
  const exact = [BigFloat.parse("12345678901234567890.5"), BigFloat.infinity, BigFloat.negativeInfinity];
  expect(roundTrip(exact).map(String)).toEqual(["12345678901234567890.5", "+Inf", "-Inf"]);
});

test("restores marks, refinements and the identity of primitive types", () => {
  const secret = withMark(stringValue("secret"), "sensitive");
  const value = objectValue(
    new Map([["secret", secret]]).set("id", unknownValue(stringType, { notNull: true })),
  );
  expect(roundTrip(value)).toEqual(value);
  expect(roundTrip(secret).type).toBe(stringType);
});

test("stores equal parts once, whether or not they were shared", () => {
  const create = () => ({ content: ["a long string"] });
  const shared = create();
  const text = encodeGraph([create(), create()]);
  expect(text).toBe(encodeGraph([shared, shared]));
  expect(text.match(/a long string/g)).toHaveLength(1);
  const [first, second] = decodeGraph<readonly unknown[]>(text);
  expect(first).toBe(second);
});

test("omits the text of a source file, and drops a range if the reader lacks that file", () => {
  const file = new SourceFile("main.hcl", "secret text");
  const diagnostic = { summary: "Invalid", range: { file, start: 0, end: 6 } };
  expect(encodeGraph(diagnostic)).not.toContain("secret");
  expect(roundTrip(diagnostic, new Map([[file.name, file]])).range.file).toBe(file);
  expect(roundTrip(diagnostic)).toEqual({ summary: "Invalid" });
  expect(roundTrip(diagnostic, new Map([[file.name, new SourceFile(file.name, "")]])).range).toBeUndefined();
});

test("drops errors, and refuses functions and unsupported classes", () => {
  expect(roundTrip({ cause: new Error("secret") })).toEqual({});
  expect(() => encodeGraph({ call: () => 1 })).toThrow("Cannot encode an instance of Function");
  expect(() => encodeGraph([/a/])).toThrow("Cannot encode an instance of RegExp");
});

test("agrees with a round trip through JSON, and gives equal data the same text", async () => {
  await fc.assert(
    fc.property(fc.array(fc.json({ maxDepth: 3 }), { maxLength: 20 }), (texts) => {
      const copy = () => JSON.parse(JSON.stringify(texts.map((text) => JSON.parse(text))));
      const data = copy();
      expect(JSON.stringify(decodeGraph(encodeGraph(data)))).toBe(JSON.stringify(data));
      expect(encodeGraph([data, data])).toBe(encodeGraph([copy(), copy()]));
    }),
  );
});

test("keeps a property that is named __proto__", () => {
  const text = '{"__proto__":{"a":1}}';
  expect(JSON.stringify(decodeGraph(encodeGraph(JSON.parse(text))))).toBe(text);
});

test("distinguishes so many nodes that their hashes collide", () => {
  const data = Array.from({ length: 150_000 }, (_, i) => [i % 400, Math.floor(i / 400)]);
  expect(JSON.stringify(decodeGraph(encodeGraph(data))) === JSON.stringify(data)).toBe(true);
});
