/** @module `npm run test:changed` runs the tests that the changes since a commit are most likely to break. */
import { spawnSync } from "node:child_process";
import { parseArgs } from "node:util";
import { findChangesSince, findMergeBase } from "./changes.mjs";
import { estimateSeconds } from "./durations.mjs";
import { isIn, tiers } from "./test-files.mjs";

const usage = "Usage: npm run test:changed -- [--since COMMIT] [--list]";
const { since, list, help } = readOptions();
if (help) {
  process.stdout.write(`${usage}\n`);
  process.exit();
}
const base = findMergeBase(since);
if (base === undefined) exitWithUsage(`"${since}" is not a commit that shares its history with this branch.`);
const files = [...findChangesSince(base).affected];
const minutes = Math.ceil(estimateSeconds(files) / 60);
process.stdout.write(files.map((file) => `${file}\n`).join(""));
process.stdout.write(`Test files for the changes since ${since}: ${files.length} (about ${minutes} min)\n`);
if (files.length === 0)
  process.stdout.write("To include committed changes, pass an earlier commit, such as --since HEAD~1.\n");
else if (!list) {
  if (files.some((file) => !isIn(file, [...tiers.unit, ...tiers.integration]))) run("npm", "run", "build");
  run("scripts/ci/offline.sh", "npx", "vitest", "run", ...files);
}

function readOptions() {
  try {
    return parseArgs({
      options: {
        since: { type: "string", default: "main" },
        list: { type: "boolean" },
        help: { type: "boolean" },
      },
    }).values;
  } catch (error) {
    exitWithUsage(error.message);
  }
}

function exitWithUsage(problem) {
  process.stderr.write(`${problem}\n${usage}\n`);
  process.exit(2);
}

function run(program, ...args) {
  const { status } = spawnSync(program, args, {
    stdio: "inherit",
    env: { CONN3X_TEST_ENGINE: "tofu", ...process.env },
  });
  if (status !== 0) process.exit(status ?? 1);
}
