import { expect, test } from "vitest";
import { decideFailureOutcome, type FailedStep, type FailureOutcome } from "./failure-outcome.ts";

const usual = {
  hasEffect: true,
  isUnknown: false,
  isObservable: true,
  resumes: false,
  hasIgnored: false,
  isKept: false,
  hasJournal: true,
};

test.each<[FailedStep["attempt"], Partial<FailedStep>, FailureOutcome]>([
  ["update", { hasEffect: false }, "unchanged"],
  ["adopt", { hasEffect: false }, "unchanged"],
  ["create", { hasEffect: false, resumes: true }, "unchanged"],
  ["update", { resumes: true, hasIgnored: true }, "unsettled"],
  ["adopt", { hasJournal: false }, "resumable"],
  ["create", { isUnknown: true, hasEffect: false }, "unchanged"],
  ["create", { isUnknown: true, hasJournal: false }, "resumable"],
  ["update", { isUnknown: true }, "resumable"],
  ["enable", { isUnknown: true }, "partial"],
  ["enable", { isUnknown: true, isObservable: false }, "resumable"],
  ["create", {}, "partial"],
  ["create", { isKept: true }, "partial"],
  ["enable", {}, "partial"],
  ["create", { resumes: true }, "resumable"],
  ["enable", { resumes: true }, "resumable"],
  ["move", { resumes: true }, "partial"],
  ["create", { hasIgnored: true }, "partial"],
  ["create", { hasIgnored: true, isKept: true }, "resumable"],
  ["create", { hasIgnored: true, isKept: true, hasJournal: false }, "partial_without_ignored"],
  ["enable", { hasIgnored: true }, "partial_without_ignored"],
  ["move", { hasIgnored: true }, "partial_without_ignored"],
])("a failed %s with %j is %s", (attempt, circumstances, outcome) => {
  expect(decideFailureOutcome({ ...usual, attempt, ...circumstances })).toBe(outcome);
});
