import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { ResourceAttributesAndBlocks } from "../values/nested-values.ts";
import { type BlockSchema, string, stringList } from "../values/schema/schema.ts";
import { listOf, stringType } from "../values/type.ts";
import { listValue, nullValue, objectValue, stringValue, unknownValue, type Value } from "../values/value.ts";
import { findChangesSincePlan } from "./changes-since-plan.ts";

const drift: BlockSchema = {
  description: "",
  attributes: {
    mode: string({ optional: true, description: "" }),
    ignore: stringList({ optional: true, description: "" }),
  },
  blocks: {},
};
const schema: BlockSchema = {
  description: "",
  attributes: {
    path: string({ required: true, identity: true, description: "" }),
    mode: string({ optional: true, observed: true, description: "" }),
    owner: string({ optional: true, observed: true, description: "" }),
    revision: string({ computed: true, description: "" }),
  },
  blocks: { drift },
};
const noDrift = nullValue(stringType);
const ignoring = (...names: string[]): Value =>
  objectValue({
    mode: nullValue(stringType),
    ignore:
      names.length === 0
        ? nullValue(listOf(stringType))
        : listValue(
            stringType,
            names.map((name) => stringValue(name)),
          ),
  });

const object = (
  mode: string,
  owner: string,
  revision: Value = stringValue("r"),
  block: Value = noDrift,
): ResourceAttributesAndBlocks =>
  new Map([
    ["path", stringValue("/a")],
    ["mode", stringValue(mode)],
    ["owner", stringValue(owner)],
    ["revision", revision],
    ["drift", block],
  ]);

const letter = fc.constantFrom("x", "y", "z");

test("P5: reports changes only if a value matches neither the prior nor the planned object", async () => {
  await fc.assert(
    fc.property(letter, letter, letter, letter, letter, letter, (m0, o0, m1, o1, m2, o2) => {
      const found = findChangesSincePlan(schema, {
        prior: object(m0, o0),
        planned: object(m1, o1, unknownValue(stringType)),
        now: object(m2, o2),
      });
      const moved = [m0 === m2 ? [] : ["mode"], o0 === o2 ? [] : ["owner"]].flat();
      const isAsWanted = moved.every((name) => (name === "mode" ? m1 === m2 : o1 === o2));
      expect(found).toEqual(isAsWanted ? undefined : moved);
    }),
  );
});

test("P5: accepts a missing object for a deletion but not for an update, and rejects a changed object", () => {
  const [prior, other] = [object("x", "x"), object("y", "x")];
  expect(findChangesSincePlan(schema, { prior, planned: undefined, now: prior })).toBe(undefined);
  expect(findChangesSincePlan(schema, { prior, planned: undefined, now: other })).toEqual(["mode"]);
  expect(findChangesSincePlan(schema, { prior, planned: undefined, now: undefined })).toBe(undefined);
  expect(findChangesSincePlan(schema, { prior, planned: other, now: undefined })).toEqual([]);
});

test("D5: allows externally managed settings to change at any time", async () => {
  await fc.assert(
    fc.property(letter, letter, letter, (before, owned, wanted) => {
      const block = ignoring("mode");
      const found = findChangesSincePlan(schema, {
        prior: object(before, "x", stringValue("r"), block),
        planned: object(before, wanted, unknownValue(stringType), block),
        now: object(owned, "x", stringValue("r"), block),
      });
      expect(found).toBe(undefined);
    }),
  );
});

test.each([
  [true, "(other content, 9 bytes, 1 line)", "new", undefined],
  [true, "(other content, 4 bytes, 1 line)", "third", ["text", "hash"]],
  [false, "(other content, 4 bytes, 1 line)", "old", undefined],
  [false, "(other content, 9 bytes, 1 line)", "old", ["text"]],
])(
  "compares hidden content by hash if the kind has one (%s), and otherwise by size: %s",
  (hashed, text, hash, moved) => {
    const attributes = {
      text: string({ optional: true, observed: true, description: "" }),
      hash: string({ computed: true, observed: true, follows: hashed ? ["text"] : [], description: "" }),
    };
    const fields = (content: string, sum: string): ResourceAttributesAndBlocks =>
      new Map([
        ["text", stringValue(content)],
        ["hash", stringValue(sum)],
      ]);
    const objects = {
      prior: fields("old\n", "old"),
      planned: fields("new\n", "new"),
      now: fields(text, hash),
    };
    expect(findChangesSincePlan({ description: "", attributes, blocks: {} }, objects)).toEqual(moved);
  },
);

test("tolerates a change of a changeable fact, but not of a stable one", () => {
  const fact = { computed: true, observed: true, description: "" } as const;
  const facts: BlockSchema = {
    description: "",
    attributes: { address: string({ ...fact, changeable: true }), os: string(fact) },
    blocks: {},
  };
  const gather = (address: string, os: string): ResourceAttributesAndBlocks =>
    new Map([
      ["address", stringValue(address)],
      ["os", stringValue(os)],
    ]);
  const prior = gather("192.0.2.1", "debian");
  const compare = (now: ResourceAttributesAndBlocks) =>
    findChangesSincePlan(facts, { prior, planned: prior, now });
  expect(compare(gather("192.0.2.2", "debian"))).toBeUndefined();
  expect(compare(gather("192.0.2.2", "rhel"))).toEqual(["os"]);
});
