/** @module Assigns the selected test files to jobs. A job is one Vitest process with its own user and environment. */
import { homedir } from "node:os";
import { join } from "node:path";
import { findTestFiles, isIn, readSource, tiers } from "./test-files.mjs";

/**
 * @typedef {object} Job
 * @property {string} name
 * @property {string[]} files
 * @property {boolean} [asUser] whether an ordinary user runs the job instead of root
 * @property {string} [titlePattern] a regular expression that limits the job to some tests of its files
 * @property {Record<string, string>} [env]
 */

const oldestTofu = join(process.env.CONN3X_CACHE || join(homedir(), ".cache/conn3x"), "opentofu-1.11.5/bin");

/** These files cover the compiled output, `-engine`, saved plans, write-only settings and provider functions. */
const oldestTofuFiles = findTestFiles(
  ["differential/compiled-plans", "cli/engines", "plan-file", "write-only", "inventories"].map(
    (name) => `test/engines/${name}`,
  ),
);

/** Terraform and OpenTofu share the protocol, so Terraform only repeats functions, data sources, identities, queries, the installation and some edits. */
const terraformFiles = findTestFiles([
  "test/engines/inventories",
  "test/engines/registry/install",
  "test/e2e/engines/data-sources",
  "test/e2e/engines/query",
  "test/e2e/engines/resource-identity",
  "test/e2e/stories/compared-edits",
]);

const contractFiles = findTestFiles(tiers.lab).filter((file) =>
  readSource(file).includes("labContractSuite("),
);

/**
 * Checks whether a file has tests that an ordinary user skips.
 * @param {string} file
 * @returns {boolean}
 */
export const hasCasesForRoot = (file) => /getuid|findPostgres/.test(readSource(file));

/**
 * Returns the jobs that run the given files in full. Jobs must run one after another, because integration tests read this
 * machine's facts, and the lab changes its network interfaces and mounts.
 * @param {string[]} files
 * @returns {Job[]}
 */
export function listJobs(files) {
  const jobs = [
    { name: "unit", files: findTestFiles(tiers.unit), asUser: true },
    { name: "integration", files: findTestFiles(tiers.integration), asUser: true },
    {
      name: "cases for root",
      files: files.filter(
        (file) => isIn(file, [...tiers.unit, ...tiers.integration]) && hasCasesForRoot(file),
      ),
    },
    { name: "engines and lab", files: findTestFiles([...tiers.engines, ...tiers.lab]) },
    { name: "OpenTofu 1.11", files: oldestTofuFiles, env: { PATH: `${oldestTofu}:${process.env.PATH}` } },
    { name: "Terraform", files: terraformFiles, titlePattern: "terraform", env: { CONN3X_TEST_ENGINE: "" } },
    {
      name: "both engines",
      files: findTestFiles(["test/engines/contract"]),
      titlePattern: "two engines",
      env: { CONN3X_TEST_ENGINE: "" },
    },
    { name: "virtual machine", files: findTestFiles(tiers.vm) },
  ];
  return restrictJobs(jobs, files);
}

/**
 * Returns the job that runs the main life cycle of each kind on a lab host.
 * @param {string[]} excluded the files that run in full anyway
 * @returns {Job}
 */
export function createLifeCycleJob(excluded) {
  // Building the image of another profile takes minutes, so such a file only runs in full.
  const needsOtherImage = (file) => readSource(file).includes(".useProfile(");
  return {
    name: "life cycles",
    files: contractFiles.filter((file) => !excluded.includes(file) && !needsOtherImage(file)),
    titlePattern: " contract > conn3x_.* creates the object, reverts drift",
  };
}

/**
 * The jobs that run the contract suite on the additional host profiles.
 * @type {Job[]}
 */
export const matrixJobs = ["debian-13", "uutils", "sudo-rs", "busybox", "unstable"].map((profile) => ({
  name: `profile ${profile}`,
  files: contractFiles,
  titlePattern: " contract > conn3x_",
  env: { CONN3X_TEST_PROFILE: profile },
}));

/**
 * Limits jobs to the given files, and drops the jobs that have none of them.
 * @param {Job[]} jobs
 * @param {string[]} files
 * @returns {Job[]}
 */
export function restrictJobs(jobs, files) {
  const selected = new Set(files);
  return jobs
    .map((job) => ({ ...job, files: job.files.filter((file) => selected.has(file)) }))
    .filter((job) => job.files.length > 0);
}
