import fc from "fast-check";
import { expect, test } from "vitest";
import { assignRevision, generateRevision } from "../../revision/revision.ts";
import { stringType } from "../../values/type.ts";
import { objectValue, stringValue, unknownValue, type Value } from "../../values/value.ts";

const knownStrings = fc.string().map(stringValue);
const objects = fc.record({
  others: fc.dictionary(
    fc.string().filter((name) => name !== "revision"),
    fc.oneof(knownStrings, fc.constant(unknownValue(stringType))),
  ),
  revision: fc.option(knownStrings, { nil: undefined }),
});

test("C5: generates a revision only if the planned revision is unknown, and changes no other attribute", () => {
  fc.assert(
    fc.property(objects, ({ others, revision }) => {
      const entries = Object.entries(others);
      const planned = revision ?? unknownValue(stringType);
      const object = objectValue(new Map([...entries, ["revision", planned]]));
      const results = [0, 1].map(
        () => assignRevision(object, generateRevision).data as ReadonlyMap<string, Value>,
      );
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
