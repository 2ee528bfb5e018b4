/**
 * @module Wraps Node's functions for creating, changing and removing files. All local file writes must go through this
 * module.
 * Each wrapper first checks that writing to the path is allowed (see `file-access-boundary.ts`), and otherwise throws
 * an error that looks like a file system error.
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
      // Skip file descriptors, because their paths were checked when they were opened.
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
export const writeFile = withBoundaryCheckAsync(fs.promises.writeFile, "target");

export const appendFileSync = withBoundaryCheck(fs.appendFileSync, "target");
export const chmodSync = withBoundaryCheck(fs.chmodSync, "target");
export const mkdirSync = withBoundaryCheck(fs.mkdirSync, "entry");
export const openSync = withBoundaryCheck(fs.openSync, "target");
export const renameSync = withBoundaryCheck(fs.renameSync, "entry", "entry");
export const rmSync = withBoundaryCheck(fs.rmSync, "entry");
export const writeFileSync = withBoundaryCheck(fs.writeFileSync, "target");

/** Creates a symbolic link at `path`. The target is not checked, because each access through the link is. */
export function symlinkSync(target: string, path: string): void {
  checkAccess(path, "write", "entry");
  fs.symlinkSync(target, path);
}

/**
 * Opens a directory read-only for `fsync`. It skips the check for write access, because it does not modify any files.
 */
export const openDirectory = (path: string): Promise<fs.promises.FileHandle> =>
  fs.promises.open(path === "" ? "." : path, fs.constants.O_RDONLY);

/**
 * Creates a private temporary directory and adds it to the paths that Conn3x may write to. Never pass a `prefix` from
 * the configuration, which may be untrusted.
 */
export function mkdtempSync(prefix: string): string {
  grantAccess(prefix, "write", "file");
  const path = fs.mkdtempSync(prefix);
  grantAccess(path, "write", "directory");
  return path;
}
