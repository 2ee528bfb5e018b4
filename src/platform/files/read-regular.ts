/**
 * @module Reads files, but rejects pipes and devices, which could block forever or return endless data. An untrusted
 * repository could contain symbolic links to them. `/dev/null` is allowed and is treated as an empty file.
 */
import {
  closeSync,
  constants,
  createReadStream,
  fstatSync,
  openSync,
  type ReadStream,
  readFileSync,
  readSync,
  type Stats,
  statSync,
} from "node:fs";
import { open, stat } from "node:fs/promises";
import { devNull } from "node:os";
import { applyReadFilter, checkAccess } from "./file-access-boundary.ts";
import { readUnsavedFile } from "./unsaved-files.ts";

/** The flags for opening a file. `O_NONBLOCK` prevents `open` from waiting for a writer if the path is a pipe. */
const flags = constants.O_RDONLY | (constants.O_NONBLOCK ?? 0);

/** The size of each read from a streamed file. Every read has a fixed cost, which dominates at the default of 64 KiB. */
const streamChunkBytes = 512 * 1024;

export interface ReadRegularOptions {
  /** Whether to accept pipes. This is intended for command-line arguments such as `<(program)`. */
  readonly pipes?: boolean;
}

/**
 * Reads the content of a regular file.
 * @throws a file system error, or an error if the path is not a regular file, is too large, or `-untrusted` forbids it
 */
export async function readRegular(path: string): Promise<Buffer> {
  checkAccess(path, "read");
  return readUnsavedFile(path) ?? readLoginFile(path);
}

/**
 * Like {@link readRegular}, but can also read files outside the repository. Use it only for SSH keys and SSH
 * configuration files, whose paths are validated in `src/host/ssh`.
 */
export async function readLoginFile(path: string): Promise<Buffer> {
  applyReadFilter(path);
  await using file = await open(path, flags);
  const stats = await file.stat();
  checkSize(stats);
  return isNullDevice(stats) ? Buffer.alloc(0) : await file.readFile();
}

/** Returns the size of a regular file in bytes. It throws the same errors as {@link readRegular}. */
export async function getRegularFileSize(path: string): Promise<number> {
  checkAccess(path, "read");
  const stats = await stat(path);
  return isNullDevice(stats) ? 0 : stats.size;
}

/**
 * Opens a file as a stream, so that it does not have to fit in memory.
 * @throws an error if `-untrusted` forbids reading the file
 */
export function streamFile(path: string): ReadStream {
  checkAccess(path, "read");
  return createReadStream(path, { highWaterMark: streamChunkBytes });
}

/** Like {@link readRegular}, but synchronous. */
export function readRegularSync(path: string, options: ReadRegularOptions = {}): Buffer {
  checkAccess(path, "read");
  return readUnsavedFile(path) ?? readLoginFileSync(path, options);
}

/**
 * Synchronously reads a file in chunks. For many small files, this takes a fraction of the time of {@link streamFile}.
 * It throws the same errors as {@link readRegular}.
 * @param buffer the memory for the chunks, which each chunk overwrites
 */
export function* readChunksSync(path: string, buffer: Buffer): Generator<Buffer> {
  checkAccess(path, "read");
  const file = openSync(path, flags);
  try {
    if (isNullDevice(fstatSync(file))) return;
    for (let length = readSync(file, buffer); length > 0; length = readSync(file, buffer))
      yield buffer.subarray(0, length);
  } finally {
    closeSync(file);
  }
}

/**
 * Returns the metadata of a file, and its content if one read returns all of it. This is the cheapest way to read
 * thousands of small files. It throws the same errors as {@link readRegular}, and `ELOOP` for a symbolic link.
 * @param buffer the memory for the content, which the next call overwrites
 */
export function readSmallFileSync(
  path: string,
  buffer: Buffer,
): { readonly stats: Stats; readonly content: Buffer | undefined } {
  checkAccess(path, "read");
  const file = openSync(path, flags | (constants.O_NOFOLLOW ?? 0));
  try {
    const stats = fstatSync(file);
    const isRead =
      isNullDevice(stats) ||
      (stats.size < buffer.length && readSync(file, buffer, 0, buffer.length, 0) === stats.size);
    return { stats, content: isRead ? buffer.subarray(0, stats.size) : undefined };
  } finally {
    closeSync(file);
  }
}

/** Synchronously reads a file such as an SSH key, which may be outside the repository. See {@link readLoginFile}. */
export function readLoginFileSync(path: string, { pipes = false }: ReadRegularOptions = {}): Buffer {
  applyReadFilter(path);
  const file = openSync(path, pipes ? constants.O_RDONLY : flags);
  try {
    const stats = fstatSync(file);
    checkSize(stats);
    const isPipe = pipes && (stats.isFIFO() || stats.isSocket());
    return !isPipe && isNullDevice(stats) ? Buffer.alloc(0) : readFileSync(file);
  } finally {
    closeSync(file);
  }
}

/** @throws an error in the form of a system error if Node.js cannot read the file at once */
function checkSize({ size }: Stats): void {
  if (size < 2 ** 31) return;
  const message = "the file is too large, because Conn3x can only load files below 2 GiB";
  throw Object.assign(new Error(message), { code: "ERR_FS_FILE_TOO_LARGE", syscall: "read" });
}

/**
 * Returns true for `/dev/null`, and false for a regular file or a directory. Directories are not rejected here, because
 * reading them fails anyway.
 * @throws an error for any other type of file
 */
function isNullDevice(stats: Stats): boolean {
  if (stats.isFile() || stats.isDirectory()) return false;
  const nullDevice = statSync(devNull, { throwIfNoEntry: false });
  if (stats.isCharacterDevice() && stats.rdev === nullDevice?.rdev) return true;
  // Make this look like a Node.js system error, so that its message is shown to the user.
  throw Object.assign(new Error("the path is not a regular file"), { code: "EINVAL", syscall: "read" });
}
