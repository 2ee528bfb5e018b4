import { describe, expect, test } from "vitest";
import { stringType } from "../values/type.ts";
import { objectValue, unknownValue } from "../values/value.ts";
import { type ReferencedInstance, withCauses } from "./changes-caused-by-dependencies.ts";
import type { Decision, InstancePlanAction, Reason } from "./plan-decision.ts";

const decision = (action: InstancePlanAction, ...reasons: Reason[]): Decision => ({
  action,
  reasons,
  edits: [],
  drift: [],
  requiresReplace: [],
});
const after = objectValue(new Map([["revision", unknownValue(stringType)]]));
const cause = (address: string, made: Decision): ReferencedInstance => ({ address, decision: made, after });
const referencesTo = (...all: ReferencedInstance[]) => ({
  all: () => all,
  changing: () => all.filter(({ decision: { action } }) => action === "update" || action === "replace"),
});
const created = decision("create", { kind: "create" });
const updated = decision("update", { kind: "drift" });
const same = decision("none");

describe("a step", () => {
  test("lists the changing dependencies in sorted order if they cause its change", () => {
    const triggered = decision("replace", { kind: "triggers" }, { kind: "drift" });
    const others = referencesTo(
      cause("b", updated),
      cause("a", updated),
      cause("c", created),
      cause("d", same),
    );
    expect(withCauses(triggered, false, others).reasons).toEqual([
      { kind: "triggers", dependencies: ["a", "b"] },
      { kind: "drift" },
    ]);
    expect(withCauses(updated, false, others)).toBe(updated);
    expect(withCauses(triggered, false, referencesTo(cause("d", same)))).toBe(triggered);
  });

  test("includes dependencies that are recreated because they were deleted or their host was rebuilt", () => {
    const triggered = decision("replace", { kind: "triggers" });
    const again = cause("a", decision("create", { kind: "gone", rebuilt: true }));
    expect(withCauses(triggered, false, referencesTo(again, cause("b", created))).reasons).toEqual([
      { kind: "triggers", dependencies: ["a"] },
    ]);
    // A new step also notifies a handler.
    expect(withCauses(triggered, true, referencesTo(again, cause("b", created))).reasons).toEqual([
      { kind: "triggers", dependencies: ["a", "b"] },
    ]);
  });

  test("keeps the dependencies that the provider has already reported", () => {
    const known = decision("update", { kind: "dependency_updated", dependencies: ["x"] });
    expect(withCauses(known, false, referencesTo(cause("a", updated))).reasons).toEqual(known.reasons);
  });
});

describe("a handler that is not in the state", () => {
  test("is reported as new if all steps that notify it are new", () => {
    expect(withCauses(created, true, referencesTo(cause("a", created)))).toBe(created);
  });
  test("is reported as triggered by the steps that change", () => {
    const others = referencesTo(cause("b", updated), cause("a", created), cause("c", same));
    expect(withCauses(created, true, others).reasons).toEqual([
      { kind: "triggers", dependencies: ["a", "b"] },
    ]);
  });
  test("is reported as pending if no notifying step changes", () => {
    expect(withCauses(created, true, referencesTo(cause("c", same))).reasons).toEqual([{ kind: "pending" }]);
    expect(withCauses(created, false, referencesTo(cause("c", same)))).toBe(created);
  });
});
