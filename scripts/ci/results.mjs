/**
 * @module Records the results of a CI run. Several Vitest processes append to one file, with a line of JSON for each test
 * file, so the results survive a crash.
 */
import { appendFileSync, readFileSync } from "node:fs";

/**
 * @typedef {object} FileResult
 * @property {string} job the name of the job that ran the file
 * @property {string} file the path, relative to the repository
 * @property {number} seconds the time for which the file occupied a worker, including imports and hooks
 * @property {number} passed
 * @property {number} skipped the number of tests that the file itself skips
 * @property {string[]} failures one line for each failed test or hook
 */

/**
 * @param {string} [path] the result file. The default is that of the current run.
 * @returns {FileResult[]} the results in the order in which the files ended
 */
export function readResults(path = process.env.CONN3X_TEST_RESULTS) {
  const lines = readFileSync(path, "utf8").split("\n");
  return lines.filter((line) => line !== "").map((line) => JSON.parse(line));
}

/**
 * Names a file and the job that runs it.
 * @param {{ job: string, file: string }} result
 * @returns {string}
 */
export const getLabel = ({ job, file }) => `${file} (${job})`;

/**
 * Returns the attempt that counts for each file and job, with the failures that a retry has overcome.
 * @param {FileResult[]} results the results of one run
 * @returns {(FileResult & { retriedFailures: string[] })[]}
 */
export function combineAttempts(results) {
  return Array.from(Map.groupBy(results, getLabel).values(), (attempts) => {
    const [first] = attempts;
    const last = attempts.at(-1);
    const skipsFailedTest = last.failures.length === 0 && last.skipped > first.skipped;
    const result = skipsFailedTest ? first : last;
    return { ...result, retriedFailures: result.failures.length === 0 ? first.failures : [] };
  });
}

/** A Vitest reporter that appends to the file `CONN3X_TEST_RESULTS`, under the job name `CONN3X_TEST_JOB`. */
// biome-ignore lint/style/noDefaultExport: Vitest loads the default export of a reporter.
export default class ResultReporter {
  /** @param {import("vitest/node").TestModule} module */
  onTestModuleEnd(module) {
    const pattern = module.project.globalConfig.testNamePattern;
    const tests = [...module.children.allTests()].filter(({ fullName }) => pattern?.test(fullName) ?? true);
    const withState = (...states) => tests.filter((test) => states.includes(test.result().state));
    const failedSuites = [module, ...module.children.allSuites()].filter(
      (suite) => suite.errors().length > 0,
    );
    const { collectDuration, setupDuration, duration } = module.diagnostic();
    appendResult({
      job: process.env.CONN3X_TEST_JOB,
      file: module.relativeModuleId,
      seconds: (collectDuration + setupDuration + duration) / 1000,
      passed: withState("passed").length,
      skipped: withState("skipped").length,
      failures: [
        ...failedSuites.map((suite) => formatFailure(suite, suite.errors())),
        ...withState("failed", "pending").map((test) => formatFailure(test, test.result().errors)),
      ],
    });
  }

  /** Records unhandled errors. They belong to no file, so a retry does not replace them. */
  onTestRunEnd(_modules, errors) {
    const failures = errors.map((error) => formatFailure({}, [error]));
    if (failures.length > 0) recordFailures(process.env.CONN3X_TEST_JOB, "Vitest", failures);
  }
}

/**
 * Records failures that Vitest has reported for no test file.
 * @param {string} job
 * @param {string} file the path of a test file, or "Vitest"
 * @param {string[]} failures
 */
export function recordFailures(job, file, failures) {
  appendResult({ job, file, seconds: 0, passed: 0, skipped: 0, failures });
}

function appendResult(result) {
  appendFileSync(process.env.CONN3X_TEST_RESULTS, `${JSON.stringify(result)}\n`);
}

function formatFailure({ fullName = "outside the tests" }, errors) {
  return `${fullName}: ${shorten(errors?.[0]?.message ?? "The test did not run.")}`;
}

/** Keeps both ends of a long message, because a failed script comes first and its error output comes last. */
function shorten(message) {
  const line = message.trim().replace(/\s+/g, " ");
  return line.length <= 400 ? line : `${line.slice(0, 150)} … ${line.slice(-250)}`;
}
