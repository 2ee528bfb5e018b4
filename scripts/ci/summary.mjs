/** @module Compares the results of a run with its selection. */

/**
 * Summarizes a run. The last attempt of each file counts, and a selected file in which no test ran is a failure.
 * @param {import("./jobs.mjs").Job[]} jobs
 * @param {import("./results.mjs").FileResult[]} results
 * @returns {{ lines: string[], isSuccess: boolean }} the last line is `N passed, N failed`
 */
export function summarize(jobs, results) {
  const getLabel = ({ job, file }) => `${file} (${job})`;
  const latest = new Map(results.map((result) => [getLabel(result), result]));
  const final = [...latest.values()];
  const listFailures = (prefix, some) =>
    some.flatMap((result) => result.failures.map((failure) => `${prefix} ${getLabel(result)}: ${failure}`));
  const hasRun = (result) => result !== undefined && result.passed + result.failures.length > 0;

  const retried = listFailures(
    "RETRIED",
    results.filter((result) => latest.get(getLabel(result)).failures.length === 0),
  );
  const failed = listFailures("FAILED", final);
  const notRun = jobs
    .flatMap(({ name, files }) => files.map((file) => getLabel({ job: name, file })))
    .filter((label) => !hasRun(latest.get(label)));
  const count = (field) => final.reduce((sum, result) => sum + result[field], 0);
  const failures = failed.length + notRun.length;
  return {
    lines: [
      ...retried,
      ...notRun.map((label) => `NOT RUN ${label}`),
      ...failed,
      `${count("skipped")} skipped, ${retried.length} passed only on a retry`,
      `${count("passed")} passed, ${failures} failed`,
    ],
    isSuccess: failures === 0,
  };
}
