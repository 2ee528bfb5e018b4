/** @module Lists the test files of the repository and their tiers. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

export const root = join(import.meta.dirname, "../..");

/** The folders of each tier. */
export const tiers = {
  unit: ["src", "provider", "test/repo"],
  integration: ["test/integration", "test/contract", "test/differential"],
  engines: ["test/engines"],
  lab: ["test/e2e"],
  vm: ["test/vm"],
};

/** The tests that need the image of Debian unstable. It takes minutes to build and changes daily, so they belong to the matrix. */
export const unstableFolder = "test/e2e/unstable";

/** The folders that the gate never runs. */
export const outsideGate = [...tiers.vm, unstableFolder];

/** Reads a file by its path in the repository. */
export const readSource = (file) => readFileSync(join(root, file), "utf8");

/**
 * Returns the sorted paths of the TypeScript files below folders of the repository.
 * @param {string[]} folders
 * @returns {string[]}
 */
export function listSources(folders) {
  return folders
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true }).map((name) => join(folder, name)),
    )
    .filter((file) => file.endsWith(".ts"))
    .sort();
}

export const testFiles = listSources(Object.values(tiers).flat()).filter((file) => file.endsWith(".test.ts"));

/** Checks whether a file is one of the paths, or is below one of them. A path may omit `.test.ts`. */
export const isIn = (file, paths) =>
  paths.some((path) => file === path || file === `${path}.test.ts` || file.startsWith(`${path}/`));

/**
 * Returns the test files in the given paths, as {@link isIn} defines them.
 * @throws Error if a path has no test file, so that a renamed file cannot drop out of a selection unnoticed
 */
export function findTestFiles(paths) {
  const empty = paths.find((path) => !testFiles.some((file) => isIn(file, [path])));
  if (empty !== undefined) throw new Error(`No test file matches "${empty}".`);
  return testFiles.filter((file) => isIn(file, paths));
}
