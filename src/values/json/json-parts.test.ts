import * as fc from "fast-check";
import { expect, test } from "vitest";
import { jsonText, parseJson, parseJsonParts } from "./json-text.ts";
import type { Json, JsonObject } from "./json-tree.ts";

const text = (json: Json) => jsonText(json);

test("skips members that are not selected, regardless of their content", () => {
  const input = `{"a": {"b": [1, {"b": 2, "c": 3}], "c": "x"}, "d": ["}", "\\\\\\"]", {"a": [[]]}, -1e5, true, null], "e": [] , "f": {}}`;
  expect(text(parseJsonParts(input, { a: { b: { b: true } }, e: true }))).toBe(
    '{"a":{"b":[1,{"b":2}]},"e":[]}',
  );
  expect(text(parseJsonParts(input, {}))).toBe("{}");
  expect(parseJsonParts("[1, 2]", {})).toEqual(parseJson("[1, 2]"));
  // `constructor` is also the name of an inherited property of every JavaScript object.
  expect(text(parseJsonParts('{"constructor": 1, "a": 2}', { a: true }))).toBe('{"a":2}');
});

test("selects a member based on the preceding members of its object", () => {
  const unlessSame = (object: JsonObject) => (object.same === true ? undefined : (true as const));
  expect(
    text(
      parseJsonParts('[{"same": true, "b": 1}, {"same": false, "b": 2}, {"b": 3, "same": true}]', {
        same: true,
        b: unlessSame,
      }),
    ),
  ).toBe('[{"same":true},{"b":2,"same":false},{"b":3,"same":true}]');
});

test("treats __proto__ and constructor as ordinary keys", () => {
  const read = parseJson('{"__proto__": {"a": 1}, "constructor": 2}');
  expect(Object.keys(read as JsonObject)).toEqual(["__proto__", "constructor"]);
  expect((parseJson("{}") as JsonObject).toString).toBeUndefined();
  expect(text(read)).toBe('{"__proto__":{"a":1},"constructor":2}');
  expect((parseJson("{}") as JsonObject).a).toBeUndefined();
});

test.each(['{"a": }', '{"a": 1', '{"a": [1', '{"a": "x', '{"a": {"b": 1}', '{"a" 1}', '{"a": 1,}'])(
  "throws a syntax error for %s",
  (input) => {
    expect(() => parseJsonParts(input, {})).toThrow(SyntaxError);
  },
);

test("does not mistake a literal backslash before a letter for an escape sequence", () => {
  for (const input of ["\\b", "a\\\\f", "\b\f", "C:\\foo\\bar", "\\u0008"])
    expect(parseJson(text(input))).toBe(input);
  expect(text("\b")).toBe('"\\b"');
});

test("returns the same result as parsing everything and removing the unselected members", async () => {
  const member = fc.constantFrom("a", "b", "c");
  const { tree } = fc.letrec<{ tree: unknown }>((tie) => ({
    tree: fc.oneof(
      { depthSize: "small" },
      fc.string(),
      fc.integer(),
      fc.boolean(),
      fc.constant(null),
      fc.array(tie("tree")),
      fc.dictionary(member, tie("tree")),
    ),
  }));
  const withoutMemberB = (json: unknown): unknown => {
    if (Array.isArray(json)) return json.map(withoutMemberB);
    if (typeof json !== "object" || json === null) return json;
    return Object.fromEntries(
      Object.entries(json).flatMap(([name, value]) => (name === "b" ? [] : [[name, withoutMemberB(value)]])),
    );
  };
  const wanted: { a?: typeof wanted; c?: typeof wanted } = {};
  Object.assign(wanted, { a: wanted, c: wanted });
  await fc.assert(
    fc.property(tree, (json) => {
      const parsed = parseJsonParts(JSON.stringify(json, undefined, 1), wanted as never);
      expect(JSON.parse(text(parsed))).toEqual(withoutMemberB(json));
    }),
  );
});

test.each(["1e999999999", "-1e-999999999"])("rejects the exponent of %s", (number) => {
  expect(() => parseJson(`[${number}]`)).toThrow("expected a number with a smaller exponent at offset 1");
});

test("returns the source text of a value", () => {
  expect(parseJsonParts('{"a": { "b" : ["}", 1.0] } , "c": 1}', { a: "source" })).toEqual({
    a: '{ "b" : ["}", 1.0] }',
  });
});

test("applies the selection for * to every member that is not named", () => {
  const input = '{"a": {"x": 1, "y": 2}, "constructor": {"x": 3, "y": 4}}';
  expect(text(parseJsonParts(input, { a: { y: true }, "*": { x: true } }))).toBe(
    '{"a":{"y":2},"constructor":{"x":3}}',
  );
});

test("shares the values that have the same text, and checks their syntax", () => {
  const input = '[{"a":["x"]},{"a":["y"]},{"a":["x"]},{"a":null},{"a":null}]';
  const parsed = parseJsonParts(input, { a: "shared" }) as readonly JsonObject[];
  expect(parsed).toEqual(JSON.parse(input));
  expect(parsed[2]!.a).toBe(parsed[0]!.a);
  expect(() => parseJsonParts('{"a":[1 2]}', { a: "shared" })).toThrow();
});
