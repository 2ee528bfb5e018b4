/** @module Finds the test code that may still expect the old wording of a message. */
import { spawnSync } from "node:child_process";
import { listSources, readSource, root } from "./test-files.mjs";

/** Matches test files and their helpers, including those next to the product's code. */
export const testCode = /^test\/|\/testing\/|\.test[.-]/;

const productPaths = ["src", "provider", "circuits", ":!*.md", ":!*.test*", ":!*/testing/*"];

/** Matches the words of a string or pattern that has nothing else, or that starts with at least four words. */
const expectedPhrase = /(?<=[( ]["`/]\^?)[a-z]+(?:(?: [a-z]+){3,}|(?: [a-z]+)+(?=["`/]))/gi;

/**
 * Returns on how many lines of the product a removed phrase may remain and still identify a message. Many messages share a
 * short one, such as "out of service".
 */
const getMaxLines = (phrase) => (phrase.split(" ").length < 4 ? 0 : 10);

const searchProduct = (...args) =>
  spawnSync("git", [...args, "--", ...productPaths], { cwd: root, encoding: "utf8", maxBuffer: Infinity })
    .stdout;

const matchCode = (text, pattern) =>
  (text.match(pattern) ?? []).filter((line) => !/^\s*(?:\/\/|\/?\*|#)/.test(line));

/** Returns every sequence of two or more adjacent words in a line. */
const listPhrases = (line) =>
  (line.match(/[a-z]+(?: [a-z]+)+/gi) ?? [])
    .map((run) => run.split(" "))
    .flatMap((words) =>
      words.flatMap((_, start) =>
        words.slice(start + 1).map((_, i) => words.slice(start, start + i + 2).join(" ")),
      ),
    );

/**
 * Returns the test code that expects a phrase which one of the diffs removes and does not add in another place.
 * @param {string[]} diffs unified diffs of the product
 * @returns {string[]}
 */
export function findOutdatedWording(diffs) {
  const removed = new Set(
    diffs.flatMap((diff) => {
      const added = new Set(matchCode(diff, /(?<=^\+).*/gm).flatMap(listPhrases));
      return matchCode(diff, /(?<=^-).*/gm)
        .flatMap(listPhrases)
        .filter((phrase) => !added.has(phrase));
    }),
  );
  const isOutdated = (phrase) =>
    removed.has(phrase) &&
    matchCode(searchProduct("grep", "-hF", phrase), /.+/g).length <= getMaxLines(phrase);
  return listSources(["src", "provider", "test"]).filter(
    (file) => testCode.test(file) && readSource(file).match(expectedPhrase)?.some(isOutdated),
  );
}

/**
 * Returns the product's uncommitted changes and one diff for each commit. In a combined diff, the words that one commit
 * adds would hide those that another removes.
 * @param {string} commits an argument of `git log`, such as `main..` or `--max-count=50`
 * @returns {string[]}
 */
export const listDiffs = (commits) => [
  searchProduct("diff", "-U0", "HEAD"),
  ...searchProduct("log", "-U0", "--format=%x00", commits).split("\0"),
];
