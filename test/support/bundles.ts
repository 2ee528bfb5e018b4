/**
 * @module Programs that are bundled from the present sources once for all files of a test run: a test never runs yesterday's
 * program, and no build replaces one while it runs. This file is also vitest's global setup.
 */
import { chmodSync, existsSync, mkdtempSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestProject } from "vitest/node";

export function setup(project: TestProject): () => void {
  const open = (): void => {
    process.env.CONN3X_TEST_BUNDLES = publicDirectory(join(tmpdir(), "conn3x-bundles-"));
    // Beside the directory of a bundle, as in the package.
    symlinkSync(
      join(import.meta.dirname, "../../circuits"),
      join(process.env.CONN3X_TEST_BUNDLES, "circuits"),
    );
  };
  const remove = (): void => rmSync(process.env.CONN3X_TEST_BUNDLES!, { recursive: true, force: true });
  open();
  project.onTestsRerun(() => {
    remove();
    open();
  });
  return remove;
}

/** @returns the directory that `build` has filled, in this test file or in another */
export async function sharedBundle(
  name: string,
  build: (directory: string) => Promise<void>,
): Promise<string> {
  const directory = join(process.env.CONN3X_TEST_BUNDLES!, name.replaceAll("/", "-"));
  if (existsSync(directory)) return directory;
  const own = publicDirectory(`${directory}-`);
  await build(own);
  try {
    renameSync(own, directory);
  } catch (error) {
    // Another worker was faster.
    if (!existsSync(directory)) throw error;
  }
  return directory;
}

/** Some tests run a program as another user. */
function publicDirectory(prefix: string): string {
  const directory = mkdtempSync(prefix);
  chmodSync(directory, 0o755);
  return directory;
}
