import { expect, test } from "vitest";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import { ApplyOutcomeCollector } from "./apply-outcome-collector.ts";

const instance = (address: string) =>
  ({ subject: { address, host: "h1", member: "a" } }) as unknown as PlannedInstance;

test("counts a replaced object as deleted only if creating its replacement failed", () => {
  const counter = new ApplyOutcomeCollector();
  for (const address of ["a", "b"]) counter.recordOldObjectDeleted(instance(address));
  counter.recordReplacement(instance("a"));
  counter.recordFailure(instance("b"), "the disk is full");
  counter.count("deleted");
  counter.count("kept");
  expect(counter.outcome(new Map())).toMatchObject({
    replaced: 1,
    deleted: 2,
    kept: 1,
    failed: [{ address: "b", reason: "the disk is full" }],
  });
});
