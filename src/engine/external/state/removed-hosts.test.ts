import { expect, test } from "vitest";
import type { PlannedChange } from "../../plan.ts";
import { fakeChange, fakePlan } from "../testing/changes.ts";
import { warnAboutRemovedHosts } from "./removed-hosts.ts";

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

const listWarnedHosts = (...changes: readonly PlannedChange[]) =>
  warnAboutRemovedHosts(fakePlan(changes), () => false).diagnostics.map(({ host }) => host);

test("warns once about each unreachable removed host", () => {
  expect(
    listWarnedHosts(
      removedHostDeletion("a", "web2"),
      removedHostDeletion("b", "web2"),
      removedHostDeletion("a", "web3"),
    ),
  ).toEqual(["web2", "web3"]);
});

test.each([
  ["a reachable host", { unread: false }],
  ["an update", fakeChange("web", "a", "web2", "update")],
  ["a replacement", fakeChange("web", "a", "web2", "replace")],
  [
    "a deletion in destroy mode",
    { decision: { ...fakeChange("web", "a", "web2", "delete").decision, reasons: [{ kind: "destroy" }] } },
  ],
] as const)("does not warn about %s", (_, more) => {
  expect(listWarnedHosts(removedHostDeletion("a", "web2", more as Partial<PlannedChange>))).toEqual([]);
});
