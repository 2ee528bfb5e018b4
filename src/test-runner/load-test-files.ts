/** @module Finds and parses the test files of the module in the working directory. */
import { readdir } from "node:fs/promises";
import { join, normalize } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../diagnostics/diagnostic.ts";
import { decodeSourceFile, unreadableFileError } from "../diagnostics/source-bytes.ts";
import { suggestOrListChoices } from "../diagnostics/suggestions.ts";
import { checkConfiguredPath } from "../platform/files/file-access-boundary.ts";
import { readRegular } from "../platform/files/read-regular.ts";
import { parseTestFile } from "./parse-test-file.ts";
import { type TestFile, testFileSuffix } from "./test-file.ts";

/**
 * Loads the test files beside the module and in `tests`, in alphabetical order.
 *
 * @param filter the paths of the files to load. If it is empty, all files are loaded.
 */
export async function loadTestFiles(
  filter: readonly string[],
): Promise<{ readonly tests: readonly TestFile[]; readonly diagnostics: readonly Diagnostic[] }> {
  const diagnostics: Diagnostic[] = [];
  const found = [...(await listTestFiles(".", diagnostics)), ...(await listTestFiles("tests", diagnostics))];
  if (found.length === 0 && diagnostics.length === 0) return { tests: [], diagnostics: [noTestsError] };
  const selected = filter.map(normalize);
  for (const path of selected.filter((one) => !found.includes(one)))
    diagnostics.push(
      errorDiagnostic(
        "test-file-not-found",
        `Unknown test file "${path}"`,
        suggestOrListChoices(path, found),
      ),
    );
  const tests: TestFile[] = [];
  for (const path of found.filter((one) => selected.length === 0 || selected.includes(one))) {
    const file = await readRegular(path)
      .then((bytes) => decodeSourceFile(path, bytes))
      .catch((error) => void diagnostics.push(unreadableFileError(path, error)));
    if (file === undefined) continue;
    const parsed = parseTestFile(file);
    tests.push(parsed.test);
    diagnostics.push(...parsed.diagnostics);
  }
  return { tests, diagnostics };
}

async function listTestFiles(directory: string, diagnostics: Diagnostic[]): Promise<readonly string[]> {
  try {
    checkConfiguredPath(directory, "read");
    const names = await readdir(directory);
    // Editors keep their lock files and backups under names with a leading dot.
    return names
      .filter((name) => name.endsWith(testFileSuffix) && !name.startsWith("."))
      .map((name) => join(directory, name))
      .sort();
  } catch (error) {
    if (!["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? ""))
      diagnostics.push(unreadableFileError(directory, error));
    return [];
  }
}

const noTestsError = errorDiagnostic(
  "test-file-not-found",
  "No test files",
  `Neither this directory nor its folder tests has a file whose name ends in ${testFileSuffix}. Run the command in the directory of a module. To create a module with a test, run "conn3x init -module".`,
);
