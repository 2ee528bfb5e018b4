/**
 * @module Stores V8 code caches on disk. A cache contains executable code, so only a private file of the current user is
 * read. That also excludes a file that Git has checked out with the usual umask.
 */
import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  lstatSync,
  readdirSync,
  type Stats,
  statSync,
} from "node:fs";
import { dirname, isAbsolute, join } from "node:path";
import { crc32 } from "node:zlib";
import { mkdirSync, openSync, renameSync, rmSync, writeFileSync } from "../files/write.ts";
import { formatEntries, type IndexedEntries, openEntries } from "./indexed-entries.ts";

/** A file that stores a V8 code cache. Its methods never throw. */
export interface CodeCacheFile {
  /** Returns the intact entries of a valid cache. The file stays open, so another run can replace it at any time. */
  open(): IndexedEntries | undefined;
  /** Writes the cache. The `entries` callback is not called if the location is not writable. */
  write(entries: () => ReadonlyMap<string, Buffer>): void;
}

/**
 * The maximum number of cache files to keep per user. Each takes a few megabytes, and old files are usually left over
 * from previous Conn3x versions.
 */
const maxCaches = 8;

/**
 * Returns the V8 code cache file that is stored next to a bundled JavaScript file.
 * @param identity a string that changes whenever the bundle changes. It is needed because V8 validates a cache only by
 *   V8 version, flags and source length.
 */
export const createBundleCache = (bundle: string, identity: string): CodeCacheFile =>
  cacheFile(`${bundle}.cache`, identity, () => true);

/**
 * Returns a cache file in `$XDG_CACHE_HOME/conn3x/code` (by default in `~/.cache`), or undefined if the user has no
 * such directory.
 */
export function createUserCache(identity: string, environment = process.env): CodeCacheFile | undefined {
  const base = environment.XDG_CACHE_HOME || join(environment.HOME ?? "", ".cache");
  if (!isAbsolute(base)) return undefined;
  const directory = join(base, "conn3x", "code");
  return cacheFile(join(directory, `${identity}.cache`), identity, () => {
    // Do not write to another user's home directory, as would happen under `sudo -E`, and do not create a missing one.
    const { uid, mode } = statSync(existsSync(base) ? base : dirname(base));
    if (uid !== process.getuid?.() || (mode & constants.S_IWOTH) !== 0) return false;
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    if (!isPrivate(lstatSync(directory))) return false;
    removeOldest(directory);
    return true;
  });
}

const isPrivate = ({ uid, mode }: Stats): boolean => uid === process.getuid?.() && (mode & 0o077) === 0;

function removeOldest(directory: string): void {
  const newestFirst = readdirSync(directory)
    .filter((name) => /\.cache(?:\.\d+)?$/.test(name))
    .map((name) => join(directory, name))
    .sort((one, other) => lstatSync(other).mtimeMs - lstatSync(one).mtimeMs);
  for (const path of newestFirst.slice(maxCaches - 1)) rmSync(path, { force: true, recursive: true });
}

/**
 * Creates an object that reads and writes a cache file. `prepare` runs before each write, and can return false to skip
 * the write.
 */
function cacheFile(path: string, identity: string, prepare: () => boolean): CodeCacheFile {
  const stamp = Buffer.from(`${process.version} ${process.arch} ${identity}`);
  return {
    open: () => openValidCache(path, stamp),
    write(entries) {
      try {
        if (prepare()) writeAtomically(path, () => formatWithChecksums([...entries(), ["stamp", stamp]]));
      } catch {
        // The cache is optional, so errors such as a read-only directory or a full disk are ignored.
      }
    },
  };
}

function openValidCache(path: string, stamp: Buffer): IndexedEntries | undefined {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
    const entries = isPrivate(fstatSync(descriptor))
      ? withoutDamagedEntries(openEntries(descriptor))
      : undefined;
    if (entries?.get("stamp")?.equals(stamp)) return entries;
  } catch {
    // The file is missing, or its index is damaged.
  }
  if (descriptor !== undefined) closeSync(descriptor);
  return undefined;
}

const checksumSize = 4;

/** Includes the name, because a damaged index can assign intact bytecode to another module. */
const computeChecksum = (name: string, content: Buffer): number => crc32(content, crc32(name));

function formatWithChecksums(entries: readonly (readonly [string, Buffer])[]): Buffer {
  const checked = new Map<string, Buffer>();
  for (const [name, content] of entries) {
    const entry = Buffer.concat([content], content.length + checksumSize);
    entry.writeUInt32LE(computeChecksum(name, content), content.length);
    checked.set(name, entry);
  }
  return formatEntries(checked);
}

/**
 * Treats a damaged or unreadable entry as missing. Release builds of V8 do not verify bytecode, and crash if it is damaged.
 * NFS reports ESTALE after another machine has replaced the file.
 */
const withoutDamagedEntries = (entries: IndexedEntries): IndexedEntries => ({
  ...entries,
  get(name) {
    try {
      const entry = entries.get(name);
      if (entry === undefined) return undefined;
      const content = entry.subarray(0, -checksumSize);
      return entry.readUInt32LE(content.length) === computeChecksum(name, content) ? content : undefined;
    } catch {
      return undefined;
    }
  },
});

/**
 * Writes a cache file atomically, with synchronous I/O because the process may be exiting. It needs no `fsync`, because
 * the checksums detect a file that a power failure has left incomplete.
 */
function writeAtomically(path: string, content: () => Buffer): void {
  const temporary = `${path}.${process.pid}`;
  const descriptor = openSync(temporary, "wx", 0o600);
  try {
    writeFileSync(descriptor, content());
    // A rename replaces every other type of file.
    if (lstatSync(path, { throwIfNoEntry: false })?.isDirectory()) rmSync(path, { recursive: true });
    renameSync(temporary, path);
  } finally {
    closeSync(descriptor);
    rmSync(temporary, { force: true });
  }
}
