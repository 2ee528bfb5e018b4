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

/** @returns {FileResult[]} the results in the order in which the files ended */
export function readResults() {
  const lines = readFileSync(process.env.CONN3X_TEST_RESULTS, "utf8").split("\n");
  return lines.filter((line) => line !== "").map((line) => JSON.parse(line));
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
    if (failures.length > 0) recordJobFailures(process.env.CONN3X_TEST_JOB, failures);
  }
}

/** Records failures that belong to no test file. */
export function recordJobFailures(job, failures) {
  appendResult({ job, file: "Vitest", seconds: 0, passed: 0, skipped: 0, failures });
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
