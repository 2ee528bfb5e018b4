/** Writes the archive of the ready-made circuits for a module registry. */
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempDisposableSync, readdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

/**
 * Writes the archive to `directory`. It has no top-level directory, because engines use its root as the module.
 *
 * @param {ReadonlyMap<string, string>} files the result of `buildModulePackage`
 * @returns {string} the name of the archive
 */
export function writeModuleRelease(directory, version, files) {
  const name = `terraform-conn3x-circuits-${version}.tar.gz`;
  using temporary = mkdtempDisposableSync(join(tmpdir(), "conn3x-modules-"));
  const stage = temporary.path;
  for (const [path, text] of files) {
    mkdirSync(dirname(join(stage, path)), { recursive: true });
    writeFileSync(join(stage, path), text);
  }
  copyFileSync(join(import.meta.dirname, "../../LICENSE"), join(stage, "LICENSE"));
  const options = ["--owner=0", "--group=0", "-C", stage];
  execFileSync("tar", ["-czf", join(directory, name), ...options, ...readdirSync(stage)]);
  return name;
}
