/** @module Defines the output of `conn3x test`, and the wording that its formats share. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { RunResult, SuiteResult, TestReporter, TestStatus } from "../../test-runner/index.ts";

/** Prints the progress and the result of the tests. */
export interface TestView extends TestReporter {
  /** Prints diagnostics that belong to no test file. */
  report(diagnostics: readonly Diagnostic[]): void;
  suiteEnded(result: SuiteResult): void;
}

/** Returns the word for a status in a line of text. As in OpenTofu, an error is shown as `fail`. */
export const getStatusWord = (status: TestStatus): Exclude<TestStatus, "error"> =>
  status === "error" ? "fail" : status;

export function countRuns(runs: readonly RunResult[]) {
  const count = (wanted: TestStatus): number => runs.filter(({ status }) => status === wanted).length;
  return { passed: count("pass"), failed: count("fail"), errored: count("error"), skipped: count("skip") };
}

/**
 * Formats the last line, such as `Failure! 1 passed, 2 failed, 1 skipped.`
 * @param highlight colours the first word
 */
export function formatSummary(result: SuiteResult, highlight = (word: string) => word): string {
  const { passed, failed, errored, skipped } = countRuns(result.files.flatMap(({ runs }) => runs));
  const verdict = highlight(result.status === "pass" ? "Success!" : "Failure!");
  return `${verdict} ${passed} passed, ${failed + errored} failed${skipped === 0 ? "" : `, ${skipped} skipped`}.`;
}
