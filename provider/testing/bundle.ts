/** @module Bundles a provider for tests in the same way that `scripts/build.mjs` bundles the released one. */
import { copyFileSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildProvider } from "../../scripts/bundle.mjs";
import { sharedBundle } from "../../test/support/bundles.ts";

/**
 * Bundles a provider into a new temporary directory as `terraform-provider-conn3x`. The caller must remove the
 * directory.
 *
 * @param entry the path of the entry point, relative to the repository root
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
