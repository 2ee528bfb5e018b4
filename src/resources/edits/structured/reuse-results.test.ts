import { expect, test, vi } from "vitest";
import { createValuePart } from "./edit.ts";
import { parseJson } from "./json.ts";

test("parses each version of a file once, however often an edit is computed", () => {
  const parse = vi.fn(parseJson);
  const { set } = createValuePart(parse);
  const original = Buffer.from('{ "a": 1, "b": 1 }');
  const editBoth = () => set(set(original, { key: ["a"], value: 2 }), { key: ["b"], value: 3 }).toString();
  expect([editBoth(), editBoth()]).toEqual(['{ "a": 2, "b": 3 }', '{ "a": 2, "b": 3 }']);
  expect(parse).toHaveBeenCalledTimes(3);
});

test("does not confuse edits of one key with different values", () => {
  const { set, unset } = createValuePart(parseJson);
  const original = Buffer.from('{ "a": 1, "b": 1 }');
  const results = [2, "2", null].map((value) => set(original, { key: ["a"], value }));
  results.push(unset(original, { key: ["a"], value: null }));
  expect(results.map((result) => JSON.parse(result.toString()).a)).toEqual([2, "2", null, undefined]);
});
