/** @module Converts the arguments of `.ci/run` to a selection of tests. */
import { relative } from "node:path";
import { parseArgs } from "node:util";
import { fixedSet } from "./fixed-set.mjs";
import { createLifeCycleJob, listJobs, matrixJobs, restrictJobs } from "./jobs.mjs";
import { selectShard } from "./shards.mjs";
import { findTestFiles, isIn, outsideGate, root, testFiles, tiers, unstableFolder } from "./test-files.mjs";

export const usage = `Usage: .ci/run [OPTION]… [FILE OR FOLDER]…

Without a selection, runs the gate, which is --fixed --stale --budget 25. Selections can be combined.

  --fixed            Select the checks and the fixed set.
  --stale            Select the files that have not passed at this commit: red, then affected, then the stalest.
  --matrix           The same for the additional host profiles, and for the tests on Debian unstable.
  --vm               The same for the virtual machine.
  --all              Select all of the above.
  --budget MINUTES   Start no file of --stale, --matrix or --vm that would end later than this.
  --shard N/COUNT    Run only this share of the files of --stale, --matrix and --vm.
  --snapshot COMMIT  Test a copy of the commit at low priority, instead of the work tree.
  --record           Update test/durations.json after the run.
  --list             Print the selected files in their order, instead of running them.
  --status           Report what is red, flaky or stale. Without a selection, this covers all tests.

Paths are relative to the repository. CONN3X_TEST_SEED sets the seed of the random tests.
`;

const options = /** @type {const} */ ({
  fixed: { type: "boolean" },
  stale: { type: "boolean" },
  matrix: { type: "boolean" },
  vm: { type: "boolean" },
  all: { type: "boolean" },
  budget: { type: "string" },
  shard: { type: "string" },
  snapshot: { type: "string" },
  record: { type: "boolean" },
  list: { type: "boolean" },
  status: { type: "boolean" },
  help: { type: "boolean" },
});

const gate = { fixed: true, stale: true, budget: "25" };
const everything = { fixed: true, stale: true, matrix: true, vm: true };

/**
 * @typedef {object} Selection
 * @property {string} title names the selected parts
 * @property {import("./jobs.mjs").Job[]} requiredJobs the jobs that run whatever their last results were
 * @property {import("./jobs.mjs").Job[]} queuedJobs the jobs whose files run by urgency, unless they have passed at this commit
 * @property {number} budgetSeconds the time from the start of the run within which the queued files must end
 * @property {{ fixed?: boolean, snapshot?: string, record?: boolean, list?: boolean, status?: boolean, help?: boolean }} flags
 */

/**
 * @param {string[]} args
 * @returns {Selection}
 * @throws Error for an unknown option or path, or an invalid value
 */
export function parseSelection(args) {
  const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
  const paths = positionals.map((path) => relative(root, path));
  const flags = { ...chooseDefaults(values, paths), ...values };
  if (flags.snapshot !== undefined && flags.record)
    throw new Error(
      "Invalid options. --record writes to the tested tree, so it cannot be used with --snapshot.",
    );

  const required = [...(flags.fixed ? fixedSet : []), ...findTestFiles(paths)];
  const requiredJobs = listJobs(required);
  if (flags.fixed) requiredJobs.push(createLifeCycleJob(required));

  let queuedJobs = listQueuedJobs(flags, required);
  if (flags.shard !== undefined) {
    const files = new Set(queuedJobs.flatMap((job) => job.files));
    queuedJobs = restrictJobs(queuedJobs, selectShard([...files], flags.shard));
  }
  const budgetSeconds = parseBudget(flags.budget);
  return { title: formatTitle(flags, paths), requiredJobs, queuedJobs, budgetSeconds, flags };
}

/**
 * @param {Record<string, string | boolean>} values the given options
 * @param {string[]} paths
 * @returns {Record<string, string | boolean>}
 */
function chooseDefaults(values, paths) {
  if (values.all) return everything;
  const hasSelection = paths.length > 0 || Object.keys(everything).some((name) => values[name]);
  if (hasSelection) return {};
  return values.status ? everything : gate;
}

/**
 * @param {{ stale?: boolean, matrix?: boolean, vm?: boolean }} flags
 * @param {string[]} required the files that run anyway
 * @returns {import("./jobs.mjs").Job[]}
 */
function listQueuedJobs({ stale, matrix, vm }, required) {
  const files = [];
  if (stale) files.push(...testFiles.filter((file) => !isIn(file, outsideGate)));
  if (matrix) files.push(...findTestFiles([unstableFolder]));
  if (vm) files.push(...findTestFiles(tiers.vm));
  const jobs = listJobs(files.filter((file) => !required.includes(file)));
  return matrix ? [...jobs, ...matrixJobs] : jobs;
}

/**
 * @param {string | undefined} minutes
 * @returns {number} seconds
 */
function parseBudget(minutes) {
  if (minutes === undefined) return Infinity;
  if (!/^\d+$/.test(minutes)) throw new Error(`Invalid budget "${minutes}". Use a whole number of minutes.`);
  return Number(minutes) * 60;
}

/**
 * @param {Record<string, string | boolean>} flags
 * @param {string[]} paths
 * @returns {string}
 */
function formatTitle({ fixed, stale, matrix, vm, budget, shard }, paths) {
  const parts = [];
  if (fixed) parts.push("the fixed set");
  parts.push(...paths);
  if (stale) parts.push("the stale files");
  if (matrix) parts.push("the host matrix");
  if (vm) parts.push("the virtual machine");
  if (shard !== undefined) parts.push(`shard ${shard}`);
  if (budget !== undefined) parts.push(`within ${budget} minutes`);
  return parts.join(", ");
}
