import { describe, expect, test } from "vitest";
import type { Decision } from "../../../revision/plan-decision.ts";
import { BigFloat } from "../../../values/big-float.ts";
import { formatPath } from "../../../values/path.ts";
import { fromPlain } from "../../../values/plain-data.ts";
import { objectOf, stringType } from "../../../values/type.ts";
import { isNull, nullValue, type Value } from "../../../values/value.ts";
import { createProviderLog } from "../provider/provider-side-channel.ts";
import {
  type ChangeExplanationContext,
  type ExternalResourceChange,
  explainChange,
} from "./change-reasons.ts";

const type = objectOf({ path: stringType, content: stringType });
const object = (content: string) => fromPlain({ path: "/a", content }, type);
const none = nullValue(type);
const [before, after] = [object("a"), object("b")];
const defaultContext: ChangeExplanationContext = {
  log: createProviderLog(),
  destroys: false,
  gone: undefined,
  removalReason: () => ({ kind: "removed" }),
};
const providerDecision: Decision = {
  action: "update",
  reasons: [{ kind: "drift" }],
  edits: [],
  drift: [{ path: [{ attribute: "content" }], before, after }],
  requiresReplace: [],
};

const explain = (change: Partial<ExternalResourceChange>, context: Partial<ChangeExplanationContext> = {}) =>
  explainChange(
    { type: "conn3x_file", action: "update", before, after, reason: undefined, replacePaths: [], ...change },
    { ...defaultContext, ...context },
  );
const listReasonKinds = ({ reasons }: Decision) => reasons.map(({ kind }) => kind);

/** Creates a provider log that always returns the given decision and records each lookup. */
function createFakeLog(decision: Decision) {
  const lookups: (readonly [Value, Value])[] = [];
  const log = {
    ...createProviderLog(),
    decision: (_: string, prior: Value, planned: Value) => {
      lookups.push([prior, planned]);
      return decision;
    },
  };
  return { log, lookups };
}

describe("with a decision from the attached provider", () => {
  test("returns the provider's decision with the engine's action", () => {
    expect(explain({}, createFakeLog(providerDecision))).toEqual(providerDecision);
  });

  test("looks up a forced replacement as a creation, but reports the engine's reason", () => {
    const creationLog = createFakeLog({ ...providerDecision, reasons: [{ kind: "create" }] });
    const decision = explain({ action: "replace", reason: "replace_because_tainted" }, creationLog);
    expect(listReasonKinds(decision)).toEqual(["last_apply_failed"]);
    expect(creationLog.lookups.map(([prior, planned]) => [isNull(prior), planned])).toEqual([[true, after]]);
  });

  test("ignores the decision if the engine plans no change", () => {
    expect(explain({ action: "none" }, createFakeLog(providerDecision))).toMatchObject({
      action: "none",
      reasons: [],
    });
  });
});

describe("without a provider decision, derives the reason from the engine's plan", () => {
  test.each<[string, Partial<ExternalResourceChange>, Partial<ChangeExplanationContext>, readonly string[]]>([
    ["an update", {}, {}, ["config"]],
    ["a creation", { action: "create", before: none }, {}, ["create"]],
    [
      "the recreation of a missing object",
      { action: "create", before: none },
      { gone: { kind: "gone" } },
      ["gone"],
    ],
    ["a deletion", { action: "delete", after: none }, {}, ["removed"]],
    ["a deletion in destroy mode", { action: "delete", after: none }, { destroys: true }, ["destroy"]],
    [
      "a deposed object",
      { action: "delete", after: none, reason: "deposed" },
      { destroys: true },
      ["deposed"],
    ],
    [
      "a removed host",
      { action: "delete", after: none, reason: "delete_because_each_key" },
      { removalReason: () => ({ kind: "host_removed" }) },
      ["host_removed"],
    ],
    [
      "a removed for_each key",
      { action: "delete", after: none, reason: "delete_because_each_key" },
      {},
      ["removed"],
    ],
    [
      "a step that is removed from its last host",
      { action: "delete", after: none, reason: "delete_because_no_resource_config" },
      { removalReason: (isStillConfigured) => ({ kind: isStillConfigured ? "host_removed" : "removed" }) },
      ["removed"],
    ],
    ["a replacement", { action: "replace", reason: "replace_because_cannot_update" }, {}, ["cannot_update"]],
    [
      "a replacement requested with -replace",
      { action: "replace", reason: "replace_by_request" },
      {},
      ["requested"],
    ],
    [
      "a replacement caused by replace_triggered_by",
      { action: "replace", reason: "replace_by_triggers" },
      {},
      ["dependency_updated"],
    ],
    [
      "a failed creation",
      { action: "replace", reason: "replace_because_tainted" },
      {},
      ["last_apply_failed"],
    ],
  ])("%s", (_, change, context, expected) => {
    expect(listReasonKinds(explain(change, context))).toEqual(expected);
  });

  test("derives edits from the differences, lists each attribute once, and uses the engine's replace paths", () => {
    const { edits, reasons } = explain({});
    expect(edits.map(({ path }) => formatPath(path))).toEqual(["content"]);
    expect(reasons).toEqual([{ kind: "config", paths: [[{ attribute: "content" }]] }]);
    const replaced = explain({
      action: "replace",
      replacePaths: [["ssh", "bastion", BigFloat.parse("0")!, "address"]],
    });
    expect(replaced.requiresReplace.map(formatPath)).toEqual(["ssh.bastion[0].address"]);
    expect(explain({ action: "create", before: none }).edits).toEqual([]);
  });
});
