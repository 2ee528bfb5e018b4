/** @module Finds the test files that a change is most likely to break. */
import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { testCode } from "./removed-phrases.mjs";
import { findTestFiles, isIn, listSources, readSource, root, testFiles } from "./test-files.mjs";
import { testsByFolder } from "./tests-by-folder.mjs";

/**
 * Returns the test files for changed paths of the repository, which may have been deleted. A path selects the tests that
 * import it, the unit tests in its folder, the contract of its kind, and the closest entry in `tests-by-folder.mjs`.
 * @param {string[]} paths
 * @returns {string[]}
 */
export function findAffectedTests(paths) {
  const sources = paths.filter((path) => !path.endsWith(".test.ts"));
  const folders = sources.filter((path) => !isIn(path, ["test"])).map(dirname);
  const selected = new Set([
    ...addImporters(paths),
    ...sources.flatMap(findMappedTests),
    ...sources.flatMap(findContractTests),
  ]);
  return testFiles.filter((file) => selected.has(file) || folders.includes(dirname(file)));
}

let imports;

/** Adds the test code that imports or bundles one of the paths. Imports through the product are not followed, because they reach every test. */
export function addImporters(paths) {
  imports ??= listSources(["src", "provider", "test"])
    .filter((file) => testCode.test(file))
    .flatMap((file) =>
      [...readSource(file).matchAll(/"((?:\.\.?|test|provider)\/[^"]+\.\w+)"/g)].map(([, target]) => [
        file,
        target.startsWith(".") ? join(dirname(file), target) : target,
      ]),
    );
  const found = new Set(paths);
  for (const path of found) for (const [file, target] of imports) if (target === path) found.add(file);
  return found;
}

/** Returns the tests of the closest folder in the map. Data below `test` belongs to the closest folder that has tests. */
function findMappedTests(path) {
  if (path.startsWith("test/") && path.endsWith(".ts") && !isIn(path, Object.keys(testsByFolder))) return [];
  for (let folder = path; folder !== "." && folder !== "test"; folder = dirname(folder)) {
    if (Object.hasOwn(testsByFolder, folder))
      return findTestFiles(testsByFolder[folder].map((name) => `test/${name}`));
    const neighbours = testFiles.filter((file) => dirname(file) === folder);
    if (isIn(folder, ["test"]) && neighbours.length > 0) return neighbours;
  }
  return findTestFiles(["test/repo"]);
}

/** Returns the files that run the contract of the kind that a path belongs to, or none for another path. */
function findContractTests(path) {
  const kind = isIn(path, ["test/contract/kinds"])
    ? basename(path, ".ts")
    : /^src\/resources\/\w+\/(\w+)\//.exec(path)?.[1];
  const contract = [kind, kind?.replaceAll("_", "-")]
    .map((name) => `test/contract/kinds/${name}.ts`)
    .find((file) => existsSync(join(root, file)));
  if (contract === undefined) return [];
  const [, labTest] = /labTest: "(.+)"/.exec(readSource(contract)) ?? [];
  return [
    "test/contract/kinds.test.ts",
    "test/contract/checks.test.ts",
    ...(labTest ? [join("test/e2e", labTest)] : []),
  ];
}
