import { expect, test } from "vitest";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../../diagnostics/source.ts";
import { createScope } from "../../../lang/eval/scope.ts";
import { parseFile } from "../../../lang/hcl/parse/parse.ts";
import { withMark } from "../../../values/marks.ts";
import { fromPlain, type Plain, toPlain } from "../../../values/plain-data.ts";
import { type BlockSchema, string } from "../../../values/schema/schema.ts";
import { findSensitivePaths } from "../../../values/schema/sensitive-paths.ts";
import { objectValue, stringValue, Unknown, unknownValue, type Value } from "../../../values/value.ts";
import { createBodyDecoder } from "./body-decoder.ts";

const schema: BlockSchema = {
  description: "",
  attributes: { name: string({ optional: true, description: "" }) },
  blocks: {
    hop: {
      description: "",
      repeated: true,
      attributes: {
        to: string({ required: true, description: "" }),
        key: string({ optional: true, sensitive: true, description: "" }),
      },
      blocks: {},
    },
  },
};

const toDynamicValue = (plain: Plain): Value => fromPlain(plain, { kind: "dynamic" });

function decode(text: string, values: Readonly<Record<string, Value>> = {}) {
  const { body } = parseFile(new SourceFile("x.tf", text));
  const decoder = createBodyDecoder(body, schema, body);
  const reported: Diagnostic[] = [...decoder.problems];
  const value = decoder.decode(createScope(values), (problem) => reported.push(problem));
  const hops = (value.data as ReadonlyMap<string, Value>).get("hop")!;
  return { value, hops, plain: toPlain(hops), reported: reported.map(({ summary }) => summary), decoder };
}

test("decodes repeated blocks to a list in source order, and no blocks to an empty list", () => {
  expect(decode('hop {\n  to = "a"\n}\nhop {\n  to = "b"\n}\n').plain).toEqual([
    { to: "a", key: null },
    { to: "b", key: null },
  ]);
  expect(decode("").plain).toEqual([]);
  expect(decode("hop {\n}\n").reported).toEqual(['Missing required argument "to"']);
});

const dynamic = (forEach: string, more = "") =>
  `hop {\n  to = "first"\n}\ndynamic "hop" {\n  for_each = ${forEach}\n${more}  content {\n    to  = hop.value.to\n    key = hop.key\n  }\n}\n`;

test("generates one block for each element of a dynamic block's collection", () => {
  const list = toDynamicValue([{ to: "a" }, { to: "b" }]);
  expect(decode(dynamic("x"), { x: list }).plain).toEqual([
    { to: "first", key: null },
    { to: "a", key: "0" },
    { to: "b", key: "1" },
  ]);
  expect(decode(dynamic("[]")).plain).toHaveLength(1);
  const named = decode(
    'dynamic "hop" {\n  for_each = { k = "v" }\n  iterator = it\n  content {\n    to = "${it.key}${it.value}"\n  }\n}\n',
  );
  expect(named).toMatchObject({ reported: [], plain: [{ to: "kv", key: null }] });
});

test("returns an unknown list for an unknown collection and rejects a null collection", () => {
  const x = unknownValue({ kind: "dynamic" });
  expect(decode(dynamic("x"), { x })).toMatchObject({ reported: [], plain: expect.any(Unknown) });
  expect(decode(dynamic("null")).reported).toEqual(['Invalid "for_each" argument in dynamic block']);
  expect(decode('dynamic "hop" {\n}\n').reported).toHaveLength(2);
});

test("treats names in the collection as references, but not the iterator", () => {
  const [first, generated] = decode(dynamic("conn3x_x.y")).decoder.expressions;
  expect(first).toMatchObject({ kind: "template" });
  expect(generated).toMatchObject({ kind: "for", valueName: "hop" });
});

test("reports sensitive paths only for the blocks that the object contains", () => {
  const { value } = decode('hop {\n  to = "a"\n}\nhop {\n  to = "b"\n}\n');
  const paths = findSensitivePaths({ schema, sensitive: [] }, value).map(({ path }) => path);
  expect(paths).toEqual([0, 1].map((index) => [{ attribute: "hop" }, { index }, { attribute: "key" }]));
  expect(findSensitivePaths({ schema, sensitive: [] }, decode("").value)).toEqual([]);
});

test("copies the marks of the collection to the resulting list", () => {
  const x = withMark(toDynamicValue([{ to: "a" }]), "sensitive");
  expect([...(decode(dynamic("x"), { x }).hops.marks ?? [])]).toEqual(["sensitive"]);
  const inner = objectValue(new Map([["to", withMark(stringValue("a"), "sensitive")]]));
  const one = { ...toDynamicValue([{ to: "a" }]), data: [inner] };
  expect(decode(dynamic("x"), { x: one }).hops.marks ?? []).toHaveLength(0);
});
