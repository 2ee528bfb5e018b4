import fc from "fast-check";
import { expect, test } from "vitest";
import { decodeGraph, encodeGraph } from "./graph-codec.ts";

test("agrees with a round trip through JSON, and gives equal data the same text", () => {
  fc.assert(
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
