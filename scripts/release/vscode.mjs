/** Packages the VS Code extension in editors/vscode. */
import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { build, recordPackages } from "../bundled-packages.mjs";
import { writeNotices } from "../notices.mjs";

const root = join(import.meta.dirname, "../..");

/**
 * Builds the extension in a copy at `stage`, where npm downloads its dependencies, and writes the package to `target`.
 * @returns the name of the package file
 */
export async function writeExtensionRelease(stage, target, version) {
  const run = (program, ...args) => execFileSync(program, args, { cwd: stage, stdio: "pipe" });
  const filter = (path) => basename(path) !== "node_modules";
  cpSync(join(root, "editors/vscode"), stage, { recursive: true, filter });
  cpSync(join(root, "LICENSE"), join(stage, "LICENSE"));
  run("npm", "ci", "--include=dev");

  const options = {
    absWorkingDir: stage,
    entryPoints: ["extension.js"],
    bundle: true,
    platform: "node",
    target: "node20",
    external: ["vscode"],
  };
  const packages = await recordPackages(() => build({ ...options, outdir: "dist" }));
  writeNotices(join(stage, "dist"), "conn3x-vscode", packages);

  const manifestPath = join(stage, "package.json");
  const manifest = { ...JSON.parse(readFileSync(manifestPath, "utf8")), version };
  writeFileSync(manifestPath, JSON.stringify(manifest, undefined, 2));
  const name = `conn3x-${version}.vsix`;
  const flags = ["--no-dependencies", "--allow-missing-repository"];
  run(join(stage, "node_modules/.bin/vsce"), "package", ...flags, "--out", join(target, name));
  return name;
}
