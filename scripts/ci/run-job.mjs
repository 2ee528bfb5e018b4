/** @module Runs the Vitest process of a job, and repeats its failed files. */
import { spawnSync } from "node:child_process";
import { readResults, recordJobFailures } from "./results.mjs";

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
function runVitest({ name, files, asUser, titlePattern, env }, heading) {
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
  const failed = readResults()
    .slice(earlier)
    .filter(({ failures }) => failures.length > 0);
  if (status !== 0 && failed.length === 0)
    recordJobFailures(name, [`ended with ${error ?? signal ?? `exit status ${status}`}`]);
  return failed.map(({ file }) => file);
}
