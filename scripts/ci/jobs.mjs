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

/** Terraform and OpenTofu share the protocol, so Terraform only repeats functions, data sources, identities, the installation and some edits. */
const terraformFiles = findTestFiles([
  "test/engines/inventories",
  "test/engines/registry/install",
  "test/e2e/engines/data-sources",
  "test/e2e/engines/resource-identity",
  "test/e2e/stories/compared-edits",
]);

const contractFiles = findTestFiles(tiers.lab).filter((file) =>
  readSource(file).includes("labContractSuite("),
);

/**
 * Returns the jobs of a selection. They must run one after another, because integration tests read this machine's
 * facts, and the lab changes its network interfaces and mounts.
 * @param {import("./selection.mjs").Selection} selection
 * @returns {Job[]}
 */
export function listJobs({ files, hasFixedSet, hasMatrix }) {
  const select = (...paths) => files.filter((file) => isIn(file, paths.flat()));
  const hasCasesForRoot = (file) => /getuid|findPostgres/.test(readSource(file));
  // Building the image of another profile takes minutes, so such a file only runs in its slice.
  const needsOtherImage = (file) => readSource(file).includes(".useProfile(");
  const jobs = [
    { name: "unit", files: select(tiers.unit), asUser: true },
    { name: "integration", files: select(tiers.integration), asUser: true },
    { name: "cases for root", files: select(tiers.unit, tiers.integration).filter(hasCasesForRoot) },
    { name: "engines and lab", files: select(tiers.engines, tiers.lab) },
    {
      name: "life cycles",
      files: hasFixedSet
        ? contractFiles.filter((file) => !files.includes(file) && !needsOtherImage(file))
        : [],
      titlePattern: " contract > conn3x_.* creates the object, reverts drift",
    },
    {
      name: "OpenTofu 1.11",
      files: select(oldestTofuFiles),
      env: { PATH: `${oldestTofu}:${process.env.PATH}` },
    },
    {
      name: "Terraform",
      files: select(terraformFiles),
      titlePattern: "terraform",
      env: { CONN3X_TEST_ENGINE: "" },
    },
    {
      name: "both engines",
      files: select(findTestFiles(["test/engines/contract"])),
      titlePattern: "two engines",
      env: { CONN3X_TEST_ENGINE: "" },
    },
    ...["debian-13", "uutils", "sudo-rs", "busybox", "unstable"].map((profile) => ({
      name: `profile ${profile}`,
      files: hasMatrix ? contractFiles : [],
      titlePattern: " contract > conn3x_",
      env: { CONN3X_TEST_PROFILE: profile },
    })),
    { name: "virtual machine", files: select(tiers.vm) },
  ];
  return jobs.filter((job) => job.files.length > 0);
}
