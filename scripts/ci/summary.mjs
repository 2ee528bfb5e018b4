/** @module Summarizes the results of a run. */
import { combineAttempts, getLabel } from "./results.mjs";

/**
 * Lists the failures and the flaky files of a run, and counts its tests.
 * @param {import("./results.mjs").FileResult[]} results
 * @returns {{ lines: string[], isSuccess: boolean }} the last line is `N passed, N failed`
 */
export function summarize(results) {
  const final = combineAttempts(results);
  const listFailures = (prefix, field) =>
    final.flatMap((result) => result[field].map((failure) => `${prefix} ${getLabel(result)}: ${failure}`));
  const count = (field) => final.reduce((sum, result) => sum + result[field], 0);
  const flaky = listFailures("FLAKY", "retriedFailures");
  const failed = listFailures("FAILED", "failures");
  return {
    lines: [
      ...flaky,
      ...failed,
      `${count("skipped")} skipped, ${flaky.length} passed only on a retry`,
      `${count("passed")} passed, ${failed.length} failed`,
    ],
    isSuccess: failed.length === 0,
  };
}
