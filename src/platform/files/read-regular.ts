/**
 * @module Reads only regular files, because a pipe or device could block forever or return endless data. Any file in a
 * checkout could be a link to one. The null device is allowed and is read as an empty file.
 */
import {
  closeSync,
  constants,
  createReadStream,
  fstatSync,
  openSync,
  type ReadStream,
  readFileSync,
  type Stats,
  statSync,
} from "node:fs";
import { open, stat } from "node:fs/promises";
import { devNull } from "node:os";
import { checkAccess } from "./file-access-boundary.ts";

/** The flags for opening a file. `O_NONBLOCK` prevents `open` from waiting for a writer if the path is a pipe. */
const flags = constants.O_RDONLY | (constants.O_NONBLOCK ?? 0);

export interface ReadRegularOptions {
  /** Whether to accept pipes. This is intended for command-line arguments such as `<(program)`. */
  readonly pipes?: boolean;
}

/**
 * Reads the content of a regular file.
 *
 * @throws the file system's error, or an error if the path is not a regular file or is outside the boundary
 */
export async function readRegular(path: string): Promise<Buffer> {
  checkAccess(path, "read");
  return readLoginFile(path);
}

/**
 * Like {@link readRegular}, but may read outside the repository. It is meant for SSH keys and configuration files,
 * whose paths `src/host/ssh` checks itself.
 */
export async function readLoginFile(path: string): Promise<Buffer> {
  const file = await open(path, flags);
  try {
    return isNullDevice(await file.stat()) ? Buffer.alloc(0) : await file.readFile();
  } finally {
    await file.close();
  }
}

/** Returns the size of a regular file in bytes. It throws the same errors as {@link readRegular}. */
export async function getRegularFileSize(path: string): Promise<number> {
  checkAccess(path, "read");
  const stats = await stat(path);
  return isNullDevice(stats) ? 0 : stats.size;
}

/** Opens a file that may be larger than memory. @throws an error for a path outside the boundary */
export function streamFile(path: string): ReadStream {
  checkAccess(path, "read");
  return createReadStream(path);
}

/** Like {@link readRegular}, but synchronous. */
export function readRegularSync(path: string, options: ReadRegularOptions = {}): Buffer {
  checkAccess(path, "read");
  return readLoginFileSync(path, options);
}

/** Like {@link readLoginFile}, but synchronous. */
export function readLoginFileSync(path: string, { pipes = false }: ReadRegularOptions = {}): Buffer {
  const file = openSync(path, pipes ? constants.O_RDONLY : flags);
  try {
    const stats = fstatSync(file);
    const isPipe = pipes && (stats.isFIFO() || stats.isSocket());
    return !isPipe && isNullDevice(stats) ? Buffer.alloc(0) : readFileSync(file);
  } finally {
    closeSync(file);
  }
}

/**
 * Checks whether a file is the null device. Returns false for regular files, and for directories, which fail when they
 * are read.
 *
 * @throws an error for any other type of file
 */
function isNullDevice(stats: Stats): boolean {
  if (stats.isFile() || stats.isDirectory()) return false;
  const nullDevice = statSync(devNull, { throwIfNoEntry: false });
  if (stats.isCharacterDevice() && stats.rdev === nullDevice?.rdev) return true;
  // The error imitates a system error, so that diagnostics show its message.
  throw Object.assign(new Error("the path is not a regular file"), { code: "EINVAL", syscall: "read" });
}
