import { inspect } from "node:util";
import { expect, test } from "vitest";
import { at } from "../values/path.ts";
import { type BlockSchema, string } from "../values/schema/schema.ts";
import { listOf, stringType } from "../values/type.ts";
import { listValue, stringValue, Unknown, unknownValue } from "../values/value.ts";
import { toSettingChanges } from "./setting-change.ts";

const text = { description: "" };
const schema: BlockSchema = {
  description: "",
  attributes: {
    name: string({ ...text, optional: true }),
    token: string({ ...text, optional: true, sensitive: true }),
  },
  blocks: {
    ssh: {
      description: "",
      blocks: {},
      attributes: {
        user: string({ ...text, optional: true }),
        password: string({ ...text, optional: true, sensitive: true }),
      },
    },
  },
};
const changed = (...path: readonly (string | number)[]) => ({
  path: at(...path),
  before: stringValue("old-s3cret"),
  after: stringValue("new-s3cret"),
});

test("X3: passes changes to a kind as plain data", () => {
  const added = { path: at("name", 1), before: undefined, after: stringValue("b") };
  const later = {
    path: at("name"),
    before: undefined,
    after: listValue(stringType, [stringValue("a"), unknownValue(stringType)]),
  };
  expect(listOf(stringType).kind).toBe("list");
  expect(toSettingChanges([changed("name"), added, later], schema)).toEqual([
    { path: at("name"), before: "old-s3cret", after: "new-s3cret", unknown: false, sensitive: false },
    { path: at("name", 1), before: undefined, after: "b", unknown: false, sensitive: false },
    { path: at("name"), before: undefined, after: ["a", new Unknown()], unknown: true, sensitive: false },
  ]);
});

test.each([
  ["according to the schema", [changed("token")], []],
  ["inside a block", [changed("ssh", "password")], []],
  ["because it is a block that contains a secret", [changed("ssh")], []],
  ["according to the configuration", [changed("name")], [at("name")]],
  ["because it contains a sensitive element", [changed("name")], [at("name", 0)]],
  ["because its parent is sensitive", [changed("name", 0)], [at("name")]],
])(
  "X3, X11: a value that is sensitive %s is readable by the kind but never printed or serialised",
  (_, changes, sensitive) => {
    const [change] = toSettingChanges(changes, schema, sensitive);
    expect([change?.before, change?.after, change?.sensitive]).toEqual(["old-s3cret", "new-s3cret", true]);
    for (const shown of [
      JSON.stringify(change),
      inspect(change),
      inspect([change], { depth: 9 }),
      `${change}`,
    ])
      expect(shown).not.toContain("s3cret");
    expect(JSON.stringify({ ...change })).not.toContain("s3cret");
  },
);

test("X3: serialises values that are not sensitive", () => {
  const [change] = toSettingChanges([changed("ssh", "user")], schema, [at("ssh", "password")]);
  expect(JSON.stringify(change)).toContain("new-s3cret");
});
