/** @module Checks which imports of a library may stay outside a published bundle. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { build, recordPackages } from "../../scripts/bundled-packages.mjs";

const directory = mkdtempSync(join(tmpdir(), "conn3x-bundle-"));
afterAll(() => rmSync(directory, { recursive: true }));

/** Bundles a library with this source for an editor that provides the package `vscode`. */
function bundleLibrary(source: string) {
  const library = join(directory, "node_modules/library");
  mkdirSync(library, { recursive: true });
  writeFileSync(join(library, "package.json"), '{ "name": "library", "version": "1.0.0" }');
  writeFileSync(join(library, "index.js"), source);
  const options = { absWorkingDir: directory, entryPoints: ["library"], external: ["vscode"] };
  return recordPackages(() => build({ ...options, bundle: true, platform: "node", write: false }));
}

test("a library may import a package that the build declares as external", async () => {
  expect(await bundleLibrary('require("vscode");')).toMatchObject([{ name: "library", version: "1.0.0" }]);
});

test("a library must not leave an optional package for Node.js to search for", async () => {
  await expect(bundleLibrary('try { require("optional"); } catch {}')).rejects.toThrow(
    'imports "optional", which is not bundled',
  );
});
