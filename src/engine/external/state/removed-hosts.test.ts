import { expect, test } from "vitest";
import type { Circuit } from "../../../compiler/model.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { PlannedChange } from "../../plan.ts";
import { createProviderLog } from "../provider/provider-side-channel.ts";
import { fakeChange, fakePlan } from "../testing/changes.ts";
import { handleGoneHosts } from "./removed-hosts.ts";

const loaded = (onHostGone: Circuit["onHostGone"]) =>
  ({ circuits: new Map([["web", { circuit: { onHostGone } }]]) }) as unknown as LoadedConfiguration;

/** Builds the deletion of an instance whose host was removed from the circuit and is unreachable. */
const removedHostDeletion = (
  step: string,
  host: string,
  more: Partial<PlannedChange> = {},
): PlannedChange => {
  const change = fakeChange("web", step, host, "delete");
  return {
    ...change,
    decision: { ...change.decision, reasons: [{ kind: "host_removed" }] },
    unread: true,
    ...more,
  };
};

function planGoneHosts(onHostGone: Circuit["onHostGone"], ...changes: readonly PlannedChange[]) {
  const log = { ...createProviderLog(), wasUnreachable: () => true };
  const plan = handleGoneHosts(fakePlan(changes), loaded(onHostGone), log, () => false);
  const kept = changes.map(({ type, before }) => log.keepReason(type, before));
  return {
    keeps: plan.changes.map(({ decision }) => decision.keeps),
    reported: plan.diagnostics.map(({ severity, summary, host }) => [severity, summary, host]),
    kept,
  };
}

test("forgets the objects on an unreachable removed host if on_host_gone is forget", () => {
  expect(planGoneHosts("forget", removedHostDeletion("a", "web2"), removedHostDeletion("b", "web2"))).toEqual(
    {
      keeps: ["host_gone", "host_gone"],
      reported: [["warning", "Unreachable host will be removed from the state", "web2"]],
      kept: ["host_gone", "host_gone"],
    },
  );
});

test("does not forget an unreadable object of a removed host that responds", () => {
  const deletion = removedHostDeletion("a", "web2");
  const plan = handleGoneHosts(fakePlan([deletion]), loaded("forget"), createProviderLog(), () => false);
  expect(plan.changes).toEqual([deletion]);
  expect(plan.diagnostics).toMatchObject([{ summary: "Failed to read a removed host" }]);
});

test("warns about each unreachable removed host if on_host_gone is fail", () => {
  expect(planGoneHosts("fail", removedHostDeletion("a", "web2"), removedHostDeletion("a", "web3"))).toEqual({
    keeps: [undefined, undefined],
    reported: [
      ["warning", "Removed host is unreachable", "web2"],
      ["warning", "Removed host is unreachable", "web3"],
    ],
    kept: [undefined, undefined],
  });
});

test.each([
  ["a reachable host", { unread: false }],
  ["an update", fakeChange("web", "a", "web2", "update")],
  ["a replacement", fakeChange("web", "a", "web2", "replace")],
  [
    "a deletion in destroy mode",
    { decision: { ...fakeChange("web", "a", "web2", "delete").decision, reasons: [{ kind: "destroy" }] } },
  ],
] as const)("does not forget objects for %s", (_, more) => {
  expect(
    planGoneHosts("forget", removedHostDeletion("a", "web2", more as Partial<PlannedChange>)),
  ).toMatchObject({
    keeps: [undefined],
    reported: [],
  });
});
