/** @module Compares the work tree with an earlier commit, to find the tests that the differences may have broken. */
import { spawnSync } from "node:child_process";
import { findAffectedTests } from "./affected-tests.mjs";
import { findOutdatedWording, listDiffs } from "./removed-phrases.mjs";
import { root } from "./test-files.mjs";

/**
 * @typedef {object} Changes
 * @property {number} commits the number of later commits
 * @property {boolean} isEmpty whether the work tree equals the commit
 * @property {Set<string>} affected the test files that those commits and the uncommitted changes are most likely to break
 */

/** @type {Map<string, Changes | undefined>} */
const changesByCommit = new Map();

/**
 * @param {string} commit
 * @returns {Changes | undefined} undefined if this repository does not have the commit
 */
export function findChangesSince(commit) {
  return changesByCommit.getOrInsertComputed(commit, compareWith);
}

/**
 * @param {string} commit
 * @returns {Changes | undefined}
 */
function compareWith(commit) {
  const count = git("rev-list", "--count", `${commit}..HEAD`, "--");
  if (count.status !== 0) return undefined;
  const paths = [
    ...listPaths("diff", "--name-only", "--no-renames", commit, "--"),
    ...listPaths("ls-files", "--others", "--exclude-standard"),
  ];
  const reworded = findOutdatedWording(listDiffs(`${commit}..`));
  return {
    commits: Number(count.stdout),
    isEmpty: paths.length === 0,
    affected: new Set(findAffectedTests([...paths, ...reworded])),
  };
}

/**
 * Returns the commit at which the current branch has left another one, or undefined if there is none.
 * @param {string} branch
 * @returns {string | undefined}
 */
export function findMergeBase(branch) {
  const { status, stdout } = git("merge-base", branch, "HEAD");
  return status === 0 ? stdout.trim() : undefined;
}

/** @param {string[]} args */
function git(...args) {
  return spawnSync("git", args, { cwd: root, encoding: "utf8", maxBuffer: Infinity });
}

/**
 * @param {string} command
 * @param {string[]} args
 * @returns {string[]}
 */
function listPaths(command, ...args) {
  return git(command, "-z", ...args)
    .stdout.split("\0")
    .filter((path) => path !== "");
}
