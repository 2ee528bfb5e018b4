/** @module Compares the results of a run with its selection. */

/**
 * Summarizes a run. The last attempt of each file counts, and a selected file in which no test ran is a failure.
 * @param {import("./jobs.mjs").Job[]} jobs
 * @param {import("./results.mjs").FileResult[]} results
 * @returns {{ lines: string[], isSuccess: boolean }} the last line is `N passed, N failed`
 */
export function summarize(jobs, results) {
  const getLabel = ({ job, file }) => `${file} (${job})`;
  const latest = new Map();
  for (const result of results) {
    // A retry that skips the failed test proves nothing.
    const earlier = latest.get(getLabel(result));
    if (earlier === undefined || result.skipped <= earlier.skipped) latest.set(getLabel(result), result);
  }
  const final = [...latest.values()];
  const listFailures = (prefix, some) =>
    some.flatMap((result) => result.failures.map((failure) => `${prefix} ${getLabel(result)}: ${failure}`));
  const hasTests = (result) => result.passed + result.failures.length > 0;
  // The ordinary user skips the files that only root can run.
  const hasRun = ({ name, asUser }, file) =>
    latest.has(getLabel({ job: name, file })) &&
    final.some((result) => result.file === file && (asUser || result.job === name) && hasTests(result));

  const retried = listFailures(
    "RETRIED",
    results.filter((result) => latest.get(getLabel(result)).failures.length === 0),
  );
  const failed = listFailures("FAILED", final);
  const notRun = jobs.flatMap((job) =>
    job.files.filter((file) => !hasRun(job, file)).map((file) => getLabel({ job: job.name, file })),
  );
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
