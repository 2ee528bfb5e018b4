/** @module Runs the Vitest process of a job, and repeats its failed files. */
import { spawnSync } from "node:child_process";
import { hasCasesForRoot } from "./jobs.mjs";
import { readResults, recordFailures } from "./results.mjs";

/** More failed files than this are not caused by chance, and repeating them would only delay the result. */
const maxRetriedFiles = 5;

/**
 * Runs a job. Real hosts and other programs can fail by chance, so a failed file gets a second attempt. The whole file
 * is repeated in a new process, which gives it clean lab hosts.
 * @param {import("./jobs.mjs").Job} job
 */
export function runJob(job) {
  const failed = runVitest(job, job.name).filter((file) => job.files.includes(file));
  if (failed.length > 0 && failed.length <= maxRetriedFiles)
    runVitest({ ...job, files: failed }, `${job.name}, retry`);
}

/** Runs Vitest once, and returns the files that failed. */
function runVitest(job, heading) {
  const { name, files, asUser, titlePattern, env } = job;
  process.stdout.write(`\n== ${heading}\n`);
  const [program, ...args] = [
    ...(asUser ? ["scripts/ci/as-user.sh"] : []),
    ...["node_modules/.bin/vitest", "run", ...files],
    ...(titlePattern ? ["--testNamePattern", titlePattern] : []),
  ];
  const earlier = readResults().length;
  const { status, signal, error } = spawnSync(program, args, {
    stdio: ["ignore", "inherit", "inherit"],
    env: {
      ...process.env,
      // The tests download nothing, and loading further certificates delays each Node.js process by 0.1 s.
      NODE_EXTRA_CA_CERTS: undefined,
      CONN3X_TEST_ENGINE: "tofu",
      CONN3X_TEST_JOB: name,
      ...env,
    },
  });
  recordUnrunFiles(job, readResults().slice(earlier));
  const failed = readResults()
    .slice(earlier)
    .filter(({ failures }) => failures.length > 0);
  if (status !== 0 && failed.length === 0)
    recordFailures(name, "Vitest", [`ended with ${error ?? signal ?? `exit status ${status}`}`]);
  return failed.map(({ file }) => file);
}

/**
 * Records a failure for each file of a job in which no test has run.
 * @param {import("./jobs.mjs").Job} job
 * @param {import("./results.mjs").FileResult[]} results the results of the job's Vitest process
 */
export function recordUnrunFiles({ name, files, asUser }, results) {
  const resultsByFile = new Map(results.map((result) => [result.file, result]));
  for (const file of files) {
    const result = resultsByFile.get(file);
    const isLeftToRoot = asUser && hasCasesForRoot(file);
    if (result === undefined) recordFailures(name, file, ["The file has no result."]);
    else if (result.passed + result.failures.length === 0 && !isLeftToRoot)
      recordFailures(name, file, ["The file skipped all of its tests."]);
  }
}
