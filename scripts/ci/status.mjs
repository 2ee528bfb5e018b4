/** @module Formats the report of `.ci/run --status`. */
import { estimateSeconds } from "./durations.mjs";
import { getLabel } from "./results.mjs";

/**
 * Lists the red and the flaky files, and counts the others by the commit at which they last passed.
 * @param {import("./standing.mjs").Standing[]} standings
 * @returns {{ lines: string[], isSuccess: boolean }}
 */
export function formatStatus(standings) {
  const red = standings.filter(({ state }) => state === "red");
  const flaky = standings.filter(({ isFlaky }) => isFlaky);
  const others = standings.filter(({ state }) => state !== "red").sort((a, b) => a.age - b.age || 0);
  const groups = Map.groupBy(others, describeLastPass);
  return {
    lines: [
      ...red.map((standing) => formatFailure("RED", standing, standing.outcome)),
      ...flaky.map((standing) => formatFailure("FLAKY", standing, standing.outcome.retry)),
      ...groups.entries().map(([lastPass, group]) => formatGroup(lastPass, group)),
      `${red.length} red, ${flaky.length} flaky`,
    ],
    isSuccess: red.length === 0 && flaky.length === 0,
  };
}

/**
 * @param {string} prefix
 * @param {import("./standing.mjs").Standing} standing
 * @param {{ commit: string, failures: string[] }} run
 * @returns {string}
 */
function formatFailure(prefix, standing, { commit, failures }) {
  return `${prefix} ${getLabel(standing)} at ${commit.slice(0, 9)}: ${failures[0]}`;
}

/**
 * @param {import("./standing.mjs").Standing} standing
 * @returns {string}
 */
function describeLastPass({ state, age, outcome }) {
  if (state === "current") return "Passed at this commit";
  if (age === Infinity) return "Not known to have passed";
  return `Passed at ${outcome.commit.slice(0, 9)} (HEAD is ${age} ahead)`;
}

/**
 * @param {string} lastPass
 * @param {import("./standing.mjs").Standing[]} group
 * @returns {string}
 */
function formatGroup(lastPass, group) {
  const files = [...new Set(group.map(({ file }) => file))];
  const affected = new Set(group.filter(({ state }) => state === "affected").map(({ file }) => file));
  const minutes = Math.ceil(estimateSeconds(files) / 60);
  const count = files.length === 1 ? "1 file" : `${files.length} files`;
  return `${lastPass}: ${count}, ${affected.size} affected, about ${minutes} min`;
}
