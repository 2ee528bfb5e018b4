import { expect, test } from "vitest";
import { buildHostResourceSchema } from "../resources/framework/settings.ts";
import { getFields } from "../values/nested-values.ts";
import { fromPlain } from "../values/plain-data.ts";
import { bool, schemaType, string } from "../values/schema/schema.ts";
import { findExternallyManagedSettings } from "./drift-policy.ts";

const schema = buildHostResourceSchema("", {
  pattern: string({ required: true, description: "" }),
  matches: bool({ computed: true, observed: true, follows: ["pattern"], description: "" }),
});
const object = (pattern: string) =>
  getFields(fromPlain({ pattern, matches: true, drift: { mode: "warn" } }, schemaType(schema)))!;

test("D1: preserves a setting in warn mode unless it is edited, even if its derived attribute is unchanged", () => {
  expect([...findExternallyManagedSettings(schema, object("a"), object("a"))]).toEqual([
    "matches",
    "pattern",
  ]);
  expect([...findExternallyManagedSettings(schema, object("b"), object("a"))]).toEqual([]);
});
