/** Tests value decoding with synthetic known, unknown and sensitive trees from a JSON plan. */
import { expect, test } from "vitest";
import { parseJson } from "../../values/json/json-text.ts";
import { unmarkDeep, withMark } from "../../values/marks.ts";
import {
  dynamicType,
  listOf,
  mapOf,
  numberType,
  objectOf,
  setOf,
  stringType,
  type Type,
} from "../../values/type.ts";
import {
  isNull,
  listValue,
  mapValue,
  nullValue,
  numberValue,
  objectValue,
  setValue,
  stringValue,
  tupleValue,
  unknownValue,
  type Value,
} from "../../values/value.ts";
import { decodePlanValue, unknownSchema } from "./plan-values.ts";

const value = (known: string, type: Type, unknown = "false", sensitive = "false"): Value =>
  decodePlanValue(
    { known: parseJson(known), unknown: parseJson(unknown), sensitive: parseJson(sensitive) },
    type,
  );

const file = objectOf({ path: stringType, size: numberType, tags: listOf(stringType) });

test("decodes omitted attributes as null unless they are flagged as unknown", () => {
  expect(value('{"path":"/a"}', file, '{"size":true}')).toEqual(
    objectValue({
      path: stringValue("/a"),
      size: unknownValue(numberType),
      tags: nullValue(listOf(stringType)),
    }),
  );
});

test("decodes a null object as null even if its unknown mask is an object", () => {
  expect(isNull(value("null", file, "{}"))).toBe(true);
});

test("keeps an unknown list element at its index", () => {
  expect(value('["a",null]', listOf(stringType), "[false,true]")).toEqual(
    listValue(stringType, [stringValue("a"), unknownValue(stringType)]),
  );
});

test("preserves all digits of a large number", () => {
  expect(value("9007199254740993", numberType)).toEqual(numberValue(9007199254740993n));
});

test("marks sensitive values at any depth", () => {
  const shown = value('{"a":"1","b":"2"}', mapOf(stringType), "false", '{"b":true}');
  expect(shown).toEqual(
    mapValue(
      stringType,
      new Map([
        ["a", stringValue("1")],
        ["b", withMark(stringValue("2"), "sensitive")],
      ]),
    ),
  );
  expect(value('"x"', stringType, "false", "true").marks).toEqual(new Set(["sensitive"]));
  expect(value("null", stringType, "true", "true")).toEqual(withMark(unknownValue(stringType), "sensitive"));
});

test("ignores the order of set elements", () => {
  expect(value('["b","a"]', setOf(stringType))).toEqual(
    setValue(stringType, [stringValue("a"), stringValue("b")]),
  );
});

test("infers the type of a dynamic value from its JSON structure", () => {
  expect(value('["a",{"b":null}]', dynamicType)).toEqual(
    tupleValue([stringValue("a"), objectValue({ b: nullValue(dynamicType) })]),
  );
});

test("decodes objects as maps when the schema is unknown", () => {
  const shown = value('{"tags":{"a":"1"}}', unknownSchema);
  expect(shown.type.kind).toBe("map");
  expect((shown.data as ReadonlyMap<string, Value>).get("tags")?.type.kind).toBe("map");
});

test("marks a shared login only in the objects whose mask covers it", () => {
  const known = { ssh: { user: "deploy", bastion: [{ user: "jump" }] } };
  const masks = [{}, true, { user: true }, { bastion: [{ user: true }] }, { bastion: [{}] }];
  const counts = masks.map(
    (ssh) => unmarkDeep(decodePlanValue({ known, sensitive: { ssh } }, dynamicType)).paths.length,
  );
  expect(counts).toEqual([0, 1, 1, 1, 0]);
});
