/** @module Reads and updates `test/durations.json`, which has the seconds for which each test file occupies a worker. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { isIn, readSource, root, testFiles, tiers } from "./test-files.mjs";

const tableFile = "test/durations.json";

/** @type {Record<string, number>} */
const table = JSON.parse(readSource(tableFile));

/** Returns the recorded seconds of a file, or a typical value for a new file. */
export const getDuration = (file) => table[file] ?? (isIn(file, tiers.unit) ? 1 : 60);

/** Estimates the seconds that files add to a run on two cores, which are enough for three lab tests or two others at full speed. */
export const estimateSeconds = (files) =>
  files.reduce(
    (sum, file) => sum + getDuration(file) / (isIn(file, [...tiers.engines, ...tiers.lab]) ? 3 : 2),
    0,
  );

/** The seconds in which a Vitest process starts, bundles the programs, and opens and removes its labs. */
const jobOverheadSeconds = 15;

/**
 * Estimates the seconds that jobs take one after another. A job cannot end before its longest file.
 * @param {import("./jobs.mjs").Job[]} jobs
 * @returns {number}
 */
export function estimateJobSeconds(jobs) {
  let seconds = 0;
  for (const { files } of jobs)
    seconds += jobOverheadSeconds + Math.max(estimateSeconds(files), ...files.map(getDuration));
  return seconds;
}

/**
 * Stores the durations of the files that passed, and drops those of deleted files. A file that ran in several jobs
 * gets the sum.
 * @param {import("./results.mjs").FileResult[]} results
 */
export function recordDurations(results) {
  const entries = testFiles.map((file) => {
    const passed = results.filter((result) => result.file === file && result.failures.length === 0);
    const seconds = passed.reduce((sum, result) => sum + result.seconds, 0);
    return [file, passed.length === 0 ? table[file] : Number(seconds.toFixed(1))];
  });
  writeFileSync(join(root, tableFile), `${JSON.stringify(Object.fromEntries(entries), null, 2)}\n`);
}
