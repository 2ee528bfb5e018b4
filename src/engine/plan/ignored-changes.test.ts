import { expect, test } from "vitest";
import { at, type Path } from "../../values/path.ts";
import { fromPlain, type PlainObject, toPlain } from "../../values/plain-data.ts";
import { type BlockSchema, schemaType, string, stringList, stringMap } from "../../values/schema/schema.ts";
import { applyIgnoreChanges } from "./ignored-changes.ts";

const schema: BlockSchema = {
  description: "",
  attributes: {
    content: string({ optional: true, description: "" }),
    list: stringList({ optional: true, description: "" }),
    map: stringMap({ optional: true, description: "" }),
    id: string({ computed: true, description: "" }),
  },
  blocks: {
    ssh: { description: "", attributes: { user: string({ optional: true, description: "" }) }, blocks: {} },
  },
};
const type = schemaType(schema);
const empty: PlainObject = { content: null, list: null, map: null, id: null, ssh: null };
const object = (plain: PlainObject) => fromPlain({ ...empty, ...plain }, type);

const applyIgnored = (config: PlainObject, stored: PlainObject, ignored: readonly Path[] | "all") =>
  toPlain(applyIgnoreChanges(schema, object(config), object(stored), ignored));

const key = (name: string) => ({ key: name });

/**
 * Map elements follow OpenTofu's rule: only the ignored key is copied from the stored map, or removed if it is not
 * stored.
 */
for (const [label, path, config, stored, expected] of [
  ["an attribute", at("content"), { content: "a" }, { content: "b" }, { content: "b" }],
  ["an attribute that is not configured", at("content"), {}, { content: "b" }, { content: "b" }],
  ["an attribute that is not stored", at("content"), { content: "a" }, {}, {}],
  [
    "an element of a map",
    at("map", key("x")),
    { map: { x: "1", y: "1" } },
    { map: { x: "2", y: "2" } },
    { map: { x: "2", y: "1" } },
  ],
  [
    "a map element that is only configured",
    at("map", key("x")),
    { map: { x: "1", y: "1" } },
    { map: { y: "2" } },
    { map: { y: "1" } },
  ],
  [
    "a map element that is only stored",
    at("map", key("x")),
    { map: { y: "1" } },
    { map: { x: "2" } },
    { map: { x: "2", y: "1" } },
  ],
  [
    "an element of a map that is not configured",
    at("map", key("x")),
    {},
    { map: { x: "2", z: "3" } },
    { map: { x: "2" } },
  ],
  ["an element of a map that is not stored", at("map", key("x")), { map: { x: "1" } }, {}, { map: {} }],
  ["an element of a list", at("list", 1), { list: ["1", "1"] }, { list: ["2", "2"] }, { list: ["1", "2"] }],
  [
    "an index that is missing from the configured list",
    at("list", 1),
    { list: ["1"] },
    { list: ["2", "2"] },
    { list: ["1"] },
  ],
  [
    "an index that is missing from the stored list",
    at("list", 1),
    { list: ["1", "1"] },
    { list: ["2"] },
    { list: ["1", "1"] },
  ],
  [
    "an attribute of a block",
    at("ssh", "user"),
    { ssh: { user: "a" } },
    { ssh: { user: "b" } },
    { ssh: { user: "b" } },
  ],
  [
    "an attribute of a block that is not stored",
    at("ssh", "user"),
    { ssh: { user: "a" } },
    {},
    { ssh: { user: "a" } },
  ],
  ["a whole block", at("ssh"), { ssh: { user: "a" } }, {}, {}],
] as const) {
  test(`applies ignore_changes to ${label}`, () => {
    expect(applyIgnored(config as PlainObject, stored as PlainObject, [path])).toEqual({
      ...empty,
      ...expected,
    });
  });
}

test("uses all stored values except computed attributes when ignore_changes is all", () => {
  const stored = { content: "b", map: { x: "2" }, id: "i", ssh: { user: "b" } };
  expect(applyIgnored({ content: "a", list: ["1"] }, stored, "all")).toEqual({
    ...empty,
    ...stored,
    id: null,
  });
});

test("applies several ignored paths in sequence", () => {
  const paths = [at("content"), at("map", key("x")), at("map", key("y"))];
  expect(applyIgnored({ content: "a", map: {} }, { content: "b", map: { x: "2", y: "3" } }, paths)).toEqual({
    ...empty,
    content: "b",
    map: { x: "2", y: "3" },
  });
});
