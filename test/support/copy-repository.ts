/** @module Copies the repository for tests that run the build commands of the documentation. */
import { execFileSync } from "node:child_process";
import { cpSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";

const root = join(import.meta.dirname, "../..");

/**
 * Copies the sources and `dist`, and links `node_modules`. The copy's build script does nothing, because the real one
 * has produced `dist` before the lab tests start, and takes minutes.
 */
export function copyRepository(target: string): void {
  const files = execFileSync("git", ["ls-files", "-z", "--", ":!test"], { cwd: root, encoding: "utf8" });
  for (const file of files.split("\0").slice(0, -1)) cpSync(join(root, file), join(target, file));
  copyBuild(target);
  symlinkSync(join(root, "node_modules"), join(target, "node_modules"));
  writeFileSync(join(target, "scripts/build.mjs"), "");
}

/** Copies `dist` into a directory, without the code caches, which other tests write and rename at any time. */
export function copyBuild(target: string): void {
  cpSync(join(root, "dist"), join(target, "dist"), {
    recursive: true,
    filter: (path) => !basename(path).includes(".cache"),
  });
}
