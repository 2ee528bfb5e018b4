import { expect, test } from "vitest";
import { isActivityTask, isRunMemo } from "./message-shapes.ts";

const run = { id: "3f9a1c2b7d10", workspace: "default", version: "1.0.0", bundle: "digest" };
const approval = { plan: "digest", signature: "signature" };
const stage = { run, shard: "default-1", stage: 0, approval };
const memo = { run, operation: "apply", zones: ["default"], startTime: "2026-01-01T00:00:00Z" };

test("accepts the messages of a workflow", () => {
  expect(isActivityTask("applyStage", stage)).toBe(true);
  expect(isActivityTask("verifyApproval", { run, approval })).toBe(true);
  expect(isRunMemo(memo)).toBe(true);
});

test.each([
  ["a stage as a string", "applyStage", { ...stage, stage: "0" }],
  ["a stage as a list", "applyStage", { ...stage, stage: [0] }],
  ["a negative stage", "applyStage", { ...stage, stage: -1 }],
  ["a shard as a list", "applyStage", { ...stage, shard: ["default-1"] }],
  ["an approval with a null stage", "applyStage", { ...stage, approval: { ...approval, stage: null } }],
  ["a fractional round", "planShard", { run, shard: "default-1", round: 0.5 }],
  ["an approval that is limited to a shard", "verifyApproval", { run, approval, shard: "x" }],
  ["a missing argument", "releaseShard", undefined],
] as const)("refuses %s", (_title, name, task) => {
  expect(isActivityTask(name, task)).toBe(false);
});

test.each([{ zones: 1 }, { run: null }, { startTime: "soon" }, { status: null }, { status: { phase: 1 } }])(
  "refuses a memo with %j",
  (fields) => {
    expect(isRunMemo({ ...memo, ...fields })).toBe(false);
  },
);
