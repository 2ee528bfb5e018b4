/** Tests the operations that a kind's `plan` hook may perform (rules P1 to P3), and the errors for invalid operations. */
import { describe, expect, test } from "vitest";
import { at } from "../values/path.ts";
import { fromPlain, type PlainObject } from "../values/plain-data.ts";
import { type ResourceSchema, schemaType, string, stringMap } from "../values/schema/schema.ts";
import { isUnknown, nullValue, Unknown, type Value } from "../values/value.ts";
import { decide, decideDelete, type PlannableResourceType } from "./decide-instance-action.ts";
import type { ResourceDiff } from "./resource-diff.ts";

const text = { description: "" };
const schema: ResourceSchema = {
  version: 0,
  description: "",
  attributes: {
    path: string({ ...text, required: true, identity: true }),
    content: string({ ...text, optional: true, observed: true }),
    labels: stringMap({ ...text, optional: true }),
    owner: string({ ...text, optional: true, computed: true }),
    hash: string({ ...text, computed: true }),
    revision: string({ ...text, computed: true }),
  },
  blocks: {},
};
const object = (plain: PlainObject): Value =>
  fromPlain(
    { path: "/a", content: null, labels: null, owner: null, hash: null, revision: null, ...plain },
    schemaType(schema),
  );
const prior = object({ content: "old", labels: { x: "1" }, owner: "root", hash: "h", revision: "r" });

function planned(
  plan: (diff: ResourceDiff) => void,
  config: PlainObject = { content: "new" },
  before = prior,
) {
  const kind: PlannableResourceType = { type: "conn3x_test", role: "step", schema, plan };
  const outcome = decide(kind, { config: object(config), prior: before, lastApplied: before });
  const field = (name: string) => (outcome.planned.data as ReadonlyMap<string, Value>).get(name)!;
  return { ...outcome, value: (name: string) => (isUnknown(field(name)) ? "unknown" : field(name).data) };
}

describe("the plan hook", () => {
  test("P1: can reject the plan with an error that names the attribute", () => {
    const { diagnostics } = planned((diff) =>
      diff.veto(at("labels", { key: "x" }), "test-problem", "No", "Not that."),
    );
    expect(diagnostics).toMatchObject([
      { severity: "error", summary: "No", detail: "Not that.", attribute: at("labels", { key: "x" }) },
    ]);
  });

  test("P1: can add a warning without blocking the plan", () => {
    const { diagnostics, decision } = planned((diff) => diff.warn("content", "test-problem", "Hm", "Sure?"));
    expect([diagnostics[0]!.severity, decision.action]).toEqual(["warning", "update"]);
  });

  test("P2: can read the planned, prior, last applied and configured values", () => {
    const seen: unknown[] = [];
    planned(
      (diff) => {
        seen.push(
          diff.get("content"),
          diff.prior("content"),
          diff.lastApplied("content"),
          diff.config("owner"),
        );
        seen.push(
          diff.hasChange("content"),
          diff.hasChange("path"),
          diff.hasChange(at("labels", { key: "x" })),
        );
        seen.push(diff.isKnown("content"), diff.creating, diff.get("owner"));
      },
      { content: new Unknown(), labels: { x: "1" } },
    );
    expect(seen).toEqual([expect.any(Unknown), "old", "old", null, true, false, false, false, false, "root"]);
  });

  test("P2: can set a computed attribute, mark it as unknown, and reset it", () => {
    const found = planned((diff) => {
      diff.setNew("hash", "new");
      diff.setNewComputed("owner");
    });
    expect([found.value("hash"), found.value("owner")]).toEqual(["new", "unknown"]);
    const cleared = planned((diff) => {
      diff.setNew("hash", "new");
      diff.clear("hash");
    });
    expect(cleared.value("hash")).toBe("h");
  });

  test("P2: can force a replacement", () => {
    const { decision } = planned((diff) => diff.forceReplace("content"));
    expect([decision.action, decision.requiresReplace]).toEqual(["replace", [at("content")]]);
  });

  test.each<[string, (diff: ResourceDiff) => void, string]>([
    [
      "sets an attribute that is not computed",
      (diff) => diff.setNew("content", "mine"),
      "content cannot be set because it is not computed",
    ],
    [
      "sets a computed attribute that the configuration sets",
      (diff) => diff.setNew("owner", "mine"),
      "owner cannot be set because it already has a value in the configuration",
    ],
    [
      "marks a configured attribute as unknown",
      (diff) => diff.setNewComputed("owner"),
      "owner cannot be set because it already has a value in the configuration",
    ],
    [
      "clears an attribute that is not computed",
      (diff) => diff.clear("path"),
      "path cannot be set because it is not computed",
    ],
    [
      "sets an attribute that does not exist",
      (diff) => diff.setNew("nothing", "x"),
      "nothing cannot be set because it is not computed",
    ],
    [
      "reads an attribute that does not exist",
      (diff) => void diff.get("nothing"),
      "nothing is not an attribute of this kind",
    ],
    [
      "forces a replacement for an unchanged attribute",
      (diff) => diff.forceReplace("path"),
      "path cannot force a replacement because its value has not changed",
    ],
  ])("P3: fails with the resource type and the violated rule if it %s", (_, plan, rule) => {
    expect(() => planned(plan, { content: "new", owner: "me" })).toThrow(
      `Invalid plan logic in conn3x_test: ${rule}`,
    );
  });

  test("P3: is not called for a deletion", () => {
    expect(decideDelete(prior, { kind: "removed" })).toMatchObject({
      planned: nullValue(schemaType(schema)),
      decision: { action: "delete" },
    });
  });

  test("cannot force the replacement of an object that is being created", () => {
    const { decision } = planned(
      (diff) => diff.forceReplace("content"),
      { content: "new" },
      nullValue(schemaType(schema)),
    );
    expect([decision.action, decision.requiresReplace]).toEqual(["create", []]);
  });
});
