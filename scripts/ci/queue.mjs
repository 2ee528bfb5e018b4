/** @module Orders the test files that have not passed at this commit, and divides them into rounds that fit a time budget. */
import { hash } from "node:crypto";
import { estimateJobSeconds, estimateSeconds } from "./durations.mjs";
import { restrictJobs } from "./jobs.mjs";
import { states } from "./standing.mjs";

/** A round runs its longest files first, so the order of the queue holds only between rounds. Each round ends with idle workers. */
const maxRoundSeconds = 1800;

/**
 * Returns the red files, the affected ones and the others, as one group each. A group starts with its stalest file.
 * @param {import("./standing.mjs").Standing[]} standings
 * @param {string} commit the commit ID, which orders equally stale files, so that machines without a memory test different ones
 * @returns {string[][]}
 */
export function orderQueue(standings, commit) {
  const ordered = standings
    .filter(({ state }) => state !== "current")
    .map(({ file, state, age }) => ({
      file,
      rank: states.indexOf(state),
      age,
      lot: hash("sha1", commit + file),
    }))
    .sort((a, b) => a.rank - b.rank || compare(b.age, a.age) || compare(a.lot, b.lot));
  // A file that runs in several jobs takes its most urgent place.
  const ranks = new Map();
  for (const { file, rank } of ordered) ranks.getOrInsert(file, rank);
  return [...Map.groupBy(ranks.keys(), (file) => ranks.get(file)).values()];
}

/**
 * Runs the files of a queue until the deadline. A file that would end after the deadline is left for another run.
 * @param {string[][]} queue
 * @param {import("./jobs.mjs").Job[]} jobs
 * @param {object} runner
 * @param {() => number} runner.getSecondsLeft
 * @param {(job: import("./jobs.mjs").Job) => void} runner.runJob
 */
export function runQueue(queue, jobs, { getSecondsLeft, runJob }) {
  for (let waiting of queue) {
    while (true) {
      const round = selectRound(waiting, jobs, getSecondsLeft());
      if (round.length === 0) break;
      for (const job of restrictJobs(jobs, round)) runJob(job);
      waiting = waiting.filter((file) => !round.includes(file));
    }
  }
}

/**
 * @param {string[]} waiting
 * @param {import("./jobs.mjs").Job[]} jobs
 * @param {number} secondsLeft
 * @returns {string[]}
 */
function selectRound(waiting, jobs, secondsLeft) {
  const round = [];
  for (const file of waiting) {
    const seconds = estimateJobSeconds(restrictJobs(jobs, [...round, file]));
    if (seconds <= secondsLeft) round.push(file);
    if (estimateSeconds(round) >= maxRoundSeconds) break;
  }
  return round;
}

/**
 * Compares two strings or two numbers. A subtraction would not work for two infinite ages.
 * @template {string | number} T
 * @param {T} a
 * @param {T} b
 * @returns {number}
 */
function compare(a, b) {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}
