/** @module Compares sharded runs of random configurations with a single process. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { compareRuns, healthy, layouts, type Story, story } from "../../../src/fleet/testing/compare-runs.ts";

/** Contains every action, a failure and a rollout, so that they are compared with any seed. */
const example: Story = {
  layout: layouts[1]!,
  used: ["keyed", "deposed"],
  rollout: "batch = 2",
  policy: "",
  hasOutput: true,
  rounds: [{ ...healthy("b"), faults: [{ machine: "w3", fault: "put first" }] }],
};

test("gives the same plans, outcomes, states and changes as one process", { timeout: 600_000 }, async () => {
  const seen = new Set<string>();
  await fc.assert(
    fc.asyncProperty(story, async (one) => {
      for (const { plan, outcome } of await compareRuns(one)) {
        for (const { decision } of plan?.changes ?? []) seen.add(decision.action);
        if (outcome?.failed.length) seen.add("failure");
        if (plan?.rollouts) seen.add("rollout");
      }
    }),
    { numRuns: 10, examples: [[example]], endOnFailure: true },
  );
  expect([...seen].sort()).toEqual(["create", "delete", "failure", "none", "replace", "rollout", "update"]);
});
