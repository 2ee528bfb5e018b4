/** @module Decides how urgently each test file has to run, from its last result and the changes since then. */
import { getLabel } from "./results.mjs";

/** The states of a file, starting with the most urgent. */
export const states = /** @type {const} */ (["red", "affected", "stale", "current"]);

/**
 * @typedef {object} Evidence
 * @property {Map<string, import("./memory.mjs").Outcome>} memory
 * @property {typeof import("./changes.mjs").findChangesSince} findChangesSince
 * @property {(file: string) => boolean} expectsOldWording whether a file expects a phrase that a recent commit has removed
 */

/**
 * @typedef {object} Standing what is known about a file in one job
 * @property {string} job
 * @property {string} file
 * @property {(typeof states)[number]} state
 * @property {number} age the number of commits since its last run, or Infinity if it has no result
 * @property {import("./memory.mjs").Outcome} [outcome]
 * @property {boolean} isFlaky whether it needed a retry, and no later change can have fixed that
 */

/**
 * Returns the standing of each file of each job.
 * @param {import("./jobs.mjs").Job[]} jobs
 * @param {Evidence} evidence
 * @returns {Standing[]}
 */
export function listStandings(jobs, evidence) {
  return jobs.flatMap(({ name: job, files }) =>
    files.map((file) => {
      const outcome = evidence.memory.get(getLabel({ job, file }));
      const changes = outcome && evidence.findChangesSince(outcome.commit);
      const sinceRetry = outcome?.retry && evidence.findChangesSince(outcome.retry.commit);
      return {
        job,
        file,
        state: decideState(file, outcome, changes, evidence),
        age: changes?.commits ?? Infinity,
        outcome,
        isFlaky: sinceRetry !== undefined && !sinceRetry.affected.has(file),
      };
    }),
  );
}

/**
 * @param {string} file
 * @param {import("./memory.mjs").Outcome | undefined} outcome
 * @param {import("./changes.mjs").Changes | undefined} changes the changes since that outcome
 * @param {Evidence} evidence
 * @returns {Standing["state"]}
 */
function decideState(file, outcome, changes, { expectsOldWording }) {
  if (outcome !== undefined && outcome.failures.length > 0) return "red";
  if (changes === undefined) return expectsOldWording(file) ? "affected" : "stale";
  if (changes.affected.has(file)) return "affected";
  if (!changes.isEmpty) return "stale";
  return "current";
}
