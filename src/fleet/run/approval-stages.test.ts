import { expect, test } from "vitest";
import { checkApprovalStage, listApprovalStages } from "./approval-stages.ts";

test("requires a further approval only before the second batch of each rollout, and only on request", () => {
  const batchStarts = [
    { circuit: "web", stage: 2 },
    { circuit: "web", stage: 4 },
    { circuit: "db", stage: 5 },
  ];
  expect(listApprovalStages({ confirmsCanary: true }, { schedule: { batchStarts } })).toEqual([2, 5]);
  expect(listApprovalStages({}, { schedule: { batchStarts } })).toEqual([]);
});

test("an approval covers only the stages up to the next one that needs an approval", () => {
  const listCovered = (approved: { readonly stage?: number }) =>
    [0, 1, 2, 3, 4, 5].filter(
      (stage) => !checkApprovalStage([2, 5], stage, { plan: "", signature: "", ...approved }),
    );
  expect([{}, { stage: 2 }, { stage: 5 }].map(listCovered)).toEqual([[0, 1], [2, 3, 4], [5]]);
});
