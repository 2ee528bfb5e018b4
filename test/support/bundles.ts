/**
 * @module Bundles programs from the current sources once per test run and shares them between test files. Tests
 * therefore never run a stale build, and a concurrent build cannot replace a running program. This file is also a
 * Vitest global setup.
 */
import { chmodSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestProject } from "vitest/node";

export function setup(project: TestProject): (() => void) | undefined {
  // `.ci/run` provides a directory, so that its Vitest processes share the bundles.
  if (process.env.CONN3X_TEST_BUNDLES !== undefined) return undefined;
  const open = (): void => {
    process.env.CONN3X_TEST_BUNDLES = publicDirectory(join(tmpdir(), "conn3x-bundles-"));
  };
  const remove = (): void => rmSync(process.env.CONN3X_TEST_BUNDLES!, { recursive: true, force: true });
  open();
  project.onTestsRerun(() => {
    remove();
    open();
  });
  return remove;
}

/**
 * Returns the directory of the named bundle. It calls `build` to fill the directory, unless another test file has
 * already done so.
 */
export async function sharedBundle(
  name: string,
  build: (directory: string) => Promise<void>,
): Promise<string> {
  const root = join(process.env.CONN3X_TEST_BUNDLES!, `${process.getuid?.()}-${name.replaceAll("/", "-")}`);
  if (existsSync(root)) return join(root, "dist");
  const own = publicDirectory(`${root}-`);
  // The circuits must be next to a bundle's directory, as they are in the package.
  symlinkSync(join(import.meta.dirname, "../../circuits"), join(own, "circuits"));
  mkdirSync(join(own, "dist"));
  await build(join(own, "dist"));
  try {
    renameSync(own, root);
  } catch (error) {
    // The rename fails harmlessly if another worker has finished the same bundle first.
    if (!existsSync(root)) throw error;
  }
  return join(root, "dist");
}

/** Creates a world-readable temporary directory, because some tests run a program as another user. */
function publicDirectory(prefix: string): string {
  const directory = mkdtempSync(prefix);
  chmodSync(directory, 0o755);
  return directory;
}
