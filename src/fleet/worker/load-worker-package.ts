/** @module Finds and loads the optional package `conn3x-worker`. */
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { version } from "../../core/index.ts";
import { BackendError } from "../../engine/state/state-backend.ts";

export type WorkerLibrary = typeof import("./worker-library.ts");

/**
 * Loads the package from the subdirectory `worker`, where a build and the release archive put it, or else from npm's
 * directories. The working directory is never searched.
 * @param directory the directory of the CLI's bundles
 * @throws BackendError if the package is missing, has another version or does not run on this machine
 */
export function loadWorkerPackage(directory: string): WorkerLibrary {
  const load = createRequire(join(directory, "conn3x.cjs"));
  const bundled = join(directory, "worker/index.cjs");
  let path: string;
  try {
    path = existsSync(bundled) ? bundled : load.resolve("conn3x-worker");
  } catch {
    throw createPackageError(
      "The package conn3x-worker is not installed. It contains the Temporal SDK, which only workers need.",
    );
  }
  let library: WorkerLibrary;
  try {
    library = load(path);
  } catch (error) {
    const [reason] = (error as Error).message.split("\n");
    throw createPackageError(
      `Could not load ${path}: ${reason}. Its native library needs macOS, or Linux with glibc.`,
    );
  }
  if (library.version === version) return library;
  throw createPackageError(`${path} has version ${library.version}, but Conn3x has version ${version}.`);
}

const createPackageError = (problem: string): BackendError =>
  new BackendError(
    "missing-worker-package",
    "Missing worker package",
    `${problem} If you installed Conn3x with npm, install conn3x-worker-${version}.tgz in the same way. Otherwise, extract conn3x-worker-${version}-${process.platform}-${process.arch}.tar.gz to the same directory as the archive of Conn3x.`,
  );
