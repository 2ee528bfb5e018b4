/**
 * @module Bundles a program for a test, as `scripts/build.mjs` bundles the real ones.
 */
import { copyFileSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildProvider } from "../../scripts/bundle.mjs";
import { sharedBundle } from "../../test/support/bundles.ts";

/**
 * @param entry path of the program's source, from the repository's root
 * @returns a new directory with the program in it as `terraform-provider-conn3x`; the caller removes the directory
 */
export async function bundleProvider(
  entry: string,
): Promise<{ readonly directory: string; readonly program: string }> {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-test-"));
  const program = join(directory, "terraform-provider-conn3x");
  const shared = await sharedBundle(entry, (target) => buildProvider(entry, target, "0.0.0"));
  copyFileSync(join(shared, "terraform-provider-conn3x"), program);
  return { directory, program };
}
