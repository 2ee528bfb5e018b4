import { expect, test } from "vitest";
import type { Decision } from "../../revision/plan-decision.ts";
import { withMark } from "../../values/marks.ts";
import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { stringType } from "../../values/type.ts";
import { isMarked, isUnknown, nullValue, numberValue, objectValue, stringValue } from "../../values/value.ts";
import { deserializeDecision, serializeDecision } from "./serialize-planned-action.ts";

const existing = objectValue({
  path: stringValue("/etc/a"),
  content: withMark(stringValue("HUSH\n"), "sensitive"),
  size: numberValue(5),
  group: nullValue(stringType),
});
const decision: Decision = {
  action: "create",
  reasons: [{ kind: "create" }],
  edits: [],
  drift: [],
  requiresReplace: [],
  found: "different",
  existing,
};

test("round-trips the object to adopt and replaces its sensitive values with unknown values", () => {
  const text = JSON.stringify(serializeDecision(decision));
  expect(text).not.toContain("HUSH");
  expect(Buffer.from(JSON.parse(text).existing.value, "base64").toString("latin1")).not.toContain("HUSH");
  const read = deserializeDecision(JSON.parse(text));
  expect(read).toMatchObject({ action: "create", found: "different" });
  const content = getPath(read.existing!, at("content"))!;
  expect([isUnknown(content), isMarked(content, "sensitive")]).toEqual([true, true]);
  for (const name of ["path", "size", "group"])
    expect(getPath(read.existing!, at(name))).toEqual(getPath(existing, at(name)));
});

test("round-trips a decision that has no existing object", () => {
  const { existing: _, ...plain } = decision;
  expect(deserializeDecision(JSON.parse(JSON.stringify(serializeDecision(plain))))).toEqual(plain);
});
