import { describe, expect, it, test } from "vitest";
import { formatNameList } from "../../diagnostics/name-list.ts";
import type { PlannedChange } from "../../engine/index.ts";
import { classifyEffect, reasonData } from "../../engine/json/index.ts";
import type { Decision, InstancePlanAction, Reason } from "../../revision/plan-decision.ts";
import { at } from "../../values/path.ts";
import { boolValue } from "../../values/value.ts";
import { describeChange } from "./change-description.ts";
import { describeRowAction } from "./circuits/planned-action-text.ts";
import { change } from "./testing/plan-builders.ts";

const names = { name: String, becomes: (address: string) => (address === "made" ? "created" : "updated") };

function step(action: InstancePlanAction, ...reasons: Reason[]): string {
  return describeChange(change({ decision: { action, reasons } }), names);
}

function handler(action: InstancePlanAction, ...reasons: Reason[]): string {
  return describeChange(change({ kind: "service_action", decision: { action, reasons } }), names);
}

test("attributes differences to the import until an imported instance is applied", () => {
  const since: Reason = { kind: "config", paths: [at("mode"), at("owner")], imported: true };
  expect(step("update", since)).toBe(
    "will be updated because its mode and owner differ from the imported object",
  );
  const reasons: Reason[] = [{ kind: "config", paths: [at("mode")] }];
  const one = change({ decision: { action: "update", reasons } });
  expect(describeChange({ ...one, importing: "ssh://web1/etc/a" }, names)).toBe(
    "will be updated because its mode differs from the imported object",
  );
});

describe("drift with a known cause", () => {
  const describeBoth = (one: PlannedChange) => [
    describeChange(one, names),
    describeRowAction(one, classifyEffect(one), {
      name: String,
      effectOf: () => undefined,
      removed: [],
      tense: "future",
    }),
  ];
  const drift: Reason = { kind: "drift", paths: [at("content")] };
  const restored = "its last change was restored after its handler failed";

  test.each<[InstancePlanAction, Reason]>([
    ["update", drift],
    ["create", { kind: "gone" }],
    ["create", { kind: "create" }],
  ])("C24: says that a restored %s will be applied again: %j", (action, reason) => {
    const one = change({ decision: { action, reasons: [reason], isRestored: true } });
    expect(describeBoth(one)).toEqual(Array(2).fill(`will be applied again because ${restored}`));
    expect(reasonData(one).reasons).toMatchObject([{ kind: reason.kind, restored: true }]);
  });

  test("C24: names the restore together with a later edit", () => {
    const reasons: Reason[] = [{ kind: "config", paths: [at("mode")] }, drift];
    expect(describeBoth(change({ decision: { action: "update", reasons, isRestored: true } }))).toEqual(
      Array(2).fill(`will be updated because its mode changed in the configuration and ${restored}`),
    );
  });

  test("separates a crash from the other drift of a service", () => {
    const reasons: Reason[] = [{ kind: "drift", paths: [at("running"), at("enabled")] }];
    const one = change({ kind: "service", decision: { action: "update", reasons } });
    const differences = { running: [{ text: "It has failed.", cause: "crashed (result: signal)" }] };
    expect(describeBoth({ ...one, differences })).toEqual(
      Array(2).fill(
        "will be updated because it crashed (result: signal) and its enabled changed outside Conn3x",
      ),
    );
  });
});

test.each([
  [["same"], "will run because the state of same will be updated"],
  [["same", "edited"], "will run because edited will change"],
])("does not say that an up-to-date step will change: %j", (dependencies, text) => {
  const one = change({
    kind: "service_action",
    decision: { action: "replace", reasons: [{ kind: "triggers", dependencies }] },
  });
  const effectOf = (address: string) => (address === "same" ? "recorded" : "updated");
  expect(describeRowAction(one, "runs", { name: String, effectOf, removed: [], tense: "future" })).toBe(text);
});

describe("X8: describeChange", () => {
  it.each<[string, string]>([
    [step("create", { kind: "create" }), "will be created"],
    [step("create", { kind: "gone" }), "was deleted outside Conn3x and will be recreated"],
    [
      step("create", { kind: "gone", rebuilt: true }),
      "will be recreated because its host was replaced by another machine",
    ],
    [
      step("delete", { kind: "deposed" }),
      "will be deleted because it is left over from an earlier replacement",
    ],
    [step("update", { kind: "drift", paths: [at("mode")] }), "changed outside Conn3x and will be reverted"],
    [
      step("update", { kind: "config", paths: [at("mode"), at("owner")] }),
      "will be updated because its mode and owner changed in the configuration",
    ],
    [
      step("update", { kind: "config", paths: [at("when")] }),
      'will be updated because its "when" setting changed in the configuration',
    ],
    [
      step("update", { kind: "config", paths: [at("run")] }),
      'will be updated because its "run" setting changed in the configuration',
    ],
    [
      step("delete", { kind: "removed", moduleKeyRemoved: true }),
      "will be deleted because it is no longer in for_each",
    ],
    [step("update", { kind: "config" }), "will be updated because its configuration changed"],
    [
      step("update", { kind: "dependency_updated", dependencies: ["a", "b"] }),
      "will be updated because a and b will be updated",
    ],
    [
      step("update", { kind: "unknown_input", paths: [at("content")] }),
      "will be updated because its content is known only after apply",
    ],
    [
      step("replace", { kind: "identity", paths: [at("path")] }),
      "must be replaced because its path changed in the configuration",
    ],
    [
      step("replace", { kind: "last_apply_failed" }),
      "must be replaced because its last apply did not finish",
    ],
    [step("replace", { kind: "requested" }), "must be replaced because -replace was used"],
    [
      step("replace", { kind: "cannot_update", paths: [at("uid")] }),
      "must be replaced because its uid cannot be changed in place",
    ],
    [step("delete", { kind: "removed" }), "will be deleted because it is no longer in the configuration"],
    [
      step("delete", { kind: "host_removed" }),
      "will be deleted because its host is no longer in the circuit",
    ],
    [step("delete", { kind: "destroy" }), "will be destroyed"],
    [handler("create", { kind: "create" }), "will run for the first time"],
    [
      handler("create", { kind: "pending" }),
      "will run because it is new or still pending from an earlier apply",
    ],
    [
      handler("replace", { kind: "triggers", dependencies: ["made", "b"] }),
      "will run because made will be created and b will be updated",
    ],
    [handler("replace", { kind: "last_apply_failed" }), "will run because its last apply did not finish"],
    [
      handler("update", { kind: "config", paths: [at("name")] }),
      "will be updated without running because its name changed in the configuration",
    ],
    [handler("delete", { kind: "destroy" }), "will be removed from the state without running"],
    [
      describeChange(
        change({ decision: { action: "replace", keeps: "there_before", reasons: [{ kind: "requested" }] } }),
        names,
      ),
      "must be replaced because -replace was used; the old object stays on the host (Conn3x did not create it)",
    ],
  ])("%s", (actual, expected) => {
    expect(actual).toBe(expected);
  });

  it.each<[string, InstancePlanAction, boolean | undefined, boolean]>([
    ['will be skipped because its "when" condition is false', "create", undefined, true],
    ['will be treated as removed because its "when" condition is false', "update", false, true],
    ['will no longer be skipped because its "when" condition is true', "update", true, false],
    [
      "is still skipped, but its state will be updated because its mode changed in the configuration",
      "update",
      true,
      true,
    ],
    ["will be updated because its mode changed in the configuration", "update", false, false],
  ])("%s", (expected, action, before, after) => {
    const skipped = (value: boolean) => ({ skipped: boolValue(value) });
    const planned = change({
      ...(before === undefined ? {} : { before: skipped(before) }),
      after: skipped(after),
      decision: { action, reasons: action === "create" ? [] : [{ kind: "config", paths: [at("mode")] }] },
    });
    expect(describeChange(planned, names)).toBe(expected);
  });

  it("explains when no step notifies a handler, or a notifying step was removed", () => {
    const after = { skipped: boolValue(true) };
    const handler = (decision: Pick<Decision, "action" | "reasons" | "runEvidence">) =>
      describeChange(change({ kind: "service_action", after, decision }), names);
    expect(handler({ action: "create", reasons: [] })).toBe(
      "will be skipped because no step notifies it on this host",
    );
    expect(
      handler({ action: "update", reasons: [{ kind: "triggers" }], runEvidence: { cause: "lost_step" } }),
    ).toBe("will run because a step that notified it was removed");
  });

  it("does not mention a kept object if the instance has no object on the host", () => {
    const described = (action: InstancePlanAction) =>
      describeChange(
        change({ decision: { action, keeps: "no_object", reasons: [{ kind: "requested" }] } }),
        names,
      );
    expect(described("delete")).toBe(
      "will be removed from the state (no effect on the host) because -replace was used",
    );
    expect(described("replace")).toBe("must be replaced because -replace was used");
  });

  it("reports that on_remove leaves the object on the host", () => {
    const kept = change({
      decision: { action: "delete", keeps: "on_remove", reasons: [{ kind: "removed" }] },
    });
    expect(describeChange(kept, names)).toBe(
      'will be removed from the state but left on the host (on_remove = "keep") because it is no longer in the configuration',
    );
  });
});

describe("formatNameList", () => {
  it("abbreviates a list of more than four names", () => {
    expect(formatNameList(["a"])).toBe("a");
    expect(formatNameList(["a", "b", "c", "d"])).toBe("a, b, c and d");
    expect(formatNameList(["a", "b", "c", "d", "e"])).toBe("a, b, c and 2 more");
  });
});
