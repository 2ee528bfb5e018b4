/**
 * @module Wraps Node's functions for creating, changing and removing files. No other module writes files on the
 * controller.
 *
 * Each wrapper first checks its paths against the boundary in `boundary.ts`, and reports a violation like a file system
 * error.
 */
import * as fs from "node:fs";
import { checkAccess, grantAccess } from "./file-access-boundary.ts";

/**
 * How to check each path argument of a file operation: `target` follows a symlink in the last component, and `entry`
 * checks the link itself.
 */
type PathArgumentChecks = readonly ("entry" | "target")[];
type Operation = (...args: never[]) => unknown;

function withBoundaryCheck<F extends Operation>(operation: F, ...subjects: PathArgumentChecks): F {
  return ((...args: never[]) => {
    for (const [index, subject] of subjects.entries()) {
      // A file descriptor was checked when it was opened.
      if (typeof args[index] !== "number") checkAccess(String(args[index]), "write", subject);
    }
    return operation(...args);
  }) as F;
}

function withBoundaryCheckAsync<F extends Operation>(operation: F, ...subjects: PathArgumentChecks): F {
  const run = withBoundaryCheck(operation, ...subjects);
  return (async (...args: never[]) => run(...args)) as F;
}

export const appendFile = withBoundaryCheckAsync(fs.promises.appendFile, "target");
export const link = withBoundaryCheckAsync(fs.promises.link, "target", "entry");
export const open = withBoundaryCheckAsync(fs.promises.open, "target");
export const rename = withBoundaryCheckAsync(fs.promises.rename, "entry", "entry");
export const rm = withBoundaryCheckAsync(fs.promises.rm, "entry");
export const truncate = withBoundaryCheckAsync(fs.promises.truncate, "target");
export const writeFile = withBoundaryCheckAsync(fs.promises.writeFile, "target");

export const appendFileSync = withBoundaryCheck(fs.appendFileSync, "target");
export const chmodSync = withBoundaryCheck(fs.chmodSync, "target");
export const mkdirSync = withBoundaryCheck(fs.mkdirSync, "entry");
export const openSync = withBoundaryCheck(fs.openSync, "target");
export const renameSync = withBoundaryCheck(fs.renameSync, "entry", "entry");
export const rmSync = withBoundaryCheck(fs.rmSync, "entry");
export const writeFileSync = withBoundaryCheck(fs.writeFileSync, "target");

/** Opens a directory read-only so that it can be synced. This modifies no file, so the boundary is not checked. */
export const openDirectory = (path: string): Promise<fs.promises.FileHandle> =>
  fs.promises.open(path === "" ? "." : path, fs.constants.O_RDONLY);

/**
 * Creates a private temporary directory and grants write access to it. `prefix` must not come from the configuration.
 */
export function mkdtempSync(prefix: string): string {
  grantAccess(prefix, "write", "file");
  const path = fs.mkdtempSync(prefix);
  grantAccess(path, "write", "directory");
  return path;
}
