import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { getFields } from "../values/nested-values.ts";
import { fromPlain, type PlainObject } from "../values/plain-data.ts";
import { type ResourceSchema, schemaType, string } from "../values/schema/schema.ts";
import { stringType } from "../values/type.ts";
import { objectValue, stringValue, unknownValue, type Value } from "../values/value.ts";
import { assignRevision, generateRevision } from "./revision.ts";
import { touchesHost } from "./touches-host.ts";

describe("generateRevision", () => {
  test("C1: returns unique strings of 16 random hexadecimal characters", () => {
    const revisions = Array.from({ length: 2000 }, generateRevision);
    for (const revision of revisions) expect(revision).toMatch(/^[0-9a-f]{16}$/);
    expect(new Set(revisions).size).toBe(2000);
    for (let at = 0; at < 16; at++) expect(new Set(revisions.map((one) => one[at])).size).toBe(16);
  });
});

describe("touchesHost", () => {
  const text = { description: "" };
  const names = ["set", "found", "aside", "aside_found", "revision"] as const;
  const schema: ResourceSchema = {
    version: 0,
    description: "",
    attributes: {
      set: string({ ...text, optional: true }),
      found: string({ ...text, computed: true }),
      aside: string({ ...text, optional: true, hostEffect: false }),
      aside_found: string({ ...text, computed: true, hostEffect: false }),
      revision: string({ ...text, computed: true }),
    },
    blocks: {},
  };
  const word = fc.option(fc.constantFrom("x", "y"));
  const object: fc.Arbitrary<PlainObject> = fc.record(Object.fromEntries(names.map((name) => [name, word])));
  const fields = (plain: PlainObject) => getFields(fromPlain(plain, schemaType(schema)))!;

  test("C2, C3, C4: compares configured and computed attributes, except those that do not affect the host", async () => {
    await fc.assert(
      fc.property(object, object, (before, after) => {
        const differs = before.set !== after.set || before.found !== after.found;
        expect(touchesHost(schema, fields(before), fields(after))).toBe(differs);
      }),
    );
  });
});

const knownStrings = fc.string().map(stringValue);
const objects = fc.record({
  others: fc.dictionary(
    fc.string().filter((name) => name !== "revision"),
    fc.oneof(knownStrings, fc.constant(unknownValue(stringType))),
  ),
  revision: fc.option(knownStrings, { nil: undefined }),
});

test("C5: generates a revision only if the planned revision is unknown, and changes no other attribute", async () => {
  await fc.assert(
    fc.property(objects, ({ others, revision }) => {
      const entries = Object.entries(others);
      const planned = revision ?? unknownValue(stringType);
      const object = objectValue(new Map([...entries, ["revision", planned]]));
      const results = [0, 1].map(() => assignRevision(object).data as ReadonlyMap<string, Value>);
      for (const fields of results)
        expect([...fields].filter(([name]) => name !== "revision")).toEqual(entries);
      const [first, second] = results.map((fields) => fields.get("revision")!.data);
      if (revision !== undefined) expect([first, second]).toEqual([revision.data, revision.data]);
      else {
        expect(first).toMatch(/^[\da-f]{16}$/);
        expect(first).not.toBe(second);
      }
    }),
  );
});
