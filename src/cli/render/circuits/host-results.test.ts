import { expect, test } from "vitest";
import type { AppliedChangeResult, ChangeApplyStatus } from "../../../engine/json/index.ts";
import { change, plan } from "../testing/plan-builders.ts";
import { summarizeHostResults } from "./host-results.ts";

const result = (host: string, status: ChangeApplyStatus, member = "config"): AppliedChangeResult => ({
  change: change({ host, member, decision: { action: "update" } }),
  status,
  effect: status === "done" ? "updated" : "none",
});

test("lists hosts in rollout order and groups all hosts that were not started in one row", () => {
  const rollouts = [{ circuit: "web", batches: [["d"], ["a"], ["b", "c"]] }];
  const results = [
    result("a", "done"),
    result("a", "failed", "check"),
    result("b", "not_done"),
    result("c", "not_done", "check"),
    result("d", "done"),
  ];
  expect(summarizeHostResults({ ...plan([]), rollouts }, results, 80).table).toBe(`
  HOSTS    RESULT
  d        1 updated
  a        1 updated; then failed
  b and c  not started
`);
});

test("omits the table if the apply had no batches and no failures", () => {
  expect(summarizeHostResults(plan([]), [result("a", "done"), result("b", "done")], 80).table).toBe("");
});
