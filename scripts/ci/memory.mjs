/**
 * @module Reads the results of earlier runs on this machine.
 *
 * The memory is a directory with the result file of each run, named `TIME-COMMIT`. Vitest appends to that file whenever
 * a test file ends, so a run that is killed loses only the files that were in progress.
 */
import { globSync } from "node:fs";
import { join } from "node:path";
import { combineAttempts, getLabel, readResults } from "./results.mjs";

/**
 * @typedef {object} Outcome the most recent result of a file in one job
 * @property {string} commit the commit at which the file ran
 * @property {string[]} failures
 * @property {{ commit: string, failures: string[] }} [retry] the most recent failures that a retry has overcome
 */

/**
 * @param {string} directory
 * @returns {Map<string, Outcome>} the outcomes, by the label of the file and its job
 */
export function readMemory(directory) {
  const memory = new Map();
  for (const name of globSync("*-*", { cwd: directory }).sort()) {
    const [, commit] = name.split("-");
    for (const result of combineAttempts(readResults(join(directory, name)))) {
      const label = getLabel(result);
      const neededRetry = result.retriedFailures.length > 0;
      const retry = neededRetry ? { commit, failures: result.retriedFailures } : memory.get(label)?.retry;
      memory.set(label, { commit, failures: result.failures, retry });
    }
  }
  return memory;
}
