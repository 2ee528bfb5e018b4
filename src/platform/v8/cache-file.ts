/**
 * @module Where code caches are kept. They are executable, so only a file that nobody but this user can write is read.
 */
import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  fsyncSync,
  lstatSync,
  readdirSync,
  readFileSync,
  type Stats,
  statSync,
} from "node:fs";
import { dirname, isAbsolute, join } from "node:path";
import { mkdirSync, openSync, renameSync, rmSync, writeFileSync } from "../files/write.ts";

/** Neither function throws. */
export interface CacheFile {
  read(): Buffer | undefined;
  /** @param content not called where nothing can be written */
  write(content: () => Buffer): void;
}

/** Caches in a user's directory, of a few megabytes each: older ones are of programs that were upgraded. */
const keptCaches = 8;

/** @param identity changes whenever the bundle does: V8 compares only its own version, its flags and the source's length */
export const cacheBeside = (bundle: string, identity: string): CacheFile =>
  cacheFile(`${bundle}.cache`, identity, () => true);

/** In `$XDG_CACHE_HOME/conn3x/code`, by default under `~/.cache`; undefined for a user without either. */
export function cacheOfUser(identity: string, environment = process.env): CacheFile | undefined {
  const base = environment.XDG_CACHE_HOME || join(environment.HOME ?? "", ".cache");
  if (!isAbsolute(base)) return undefined;
  const directory = join(base, "conn3x", "code");
  return cacheFile(join(directory, `${identity}.cache`), identity, () => {
    // Under `sudo -E` the home is somebody else's; and a home that is missing is not made.
    if (!isPrivate(statSync(existsSync(base) ? base : dirname(base)))) return false;
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    removeOldest(directory);
    return true;
  });
}

const isPrivate = ({ uid, mode }: Stats): boolean => uid === process.getuid?.() && (mode & 0o022) === 0;

function removeOldest(directory: string): void {
  const newestFirst = readdirSync(directory)
    .filter((name) => /\.cache(?:\.\d+)?$/.test(name))
    .map((name) => join(directory, name))
    .sort((one, other) => lstatSync(other).mtimeMs - lstatSync(one).mtimeMs);
  for (const path of newestFirst.slice(keptCaches - 1)) rmSync(path, { force: true });
}

/** @param prepare returns whether the file may be written */
function cacheFile(path: string, identity: string, prepare: () => boolean): CacheFile {
  // V8 copies a cache that does not begin at a multiple of eight bytes.
  const line = `${process.version} ${process.arch} ${identity}\n`;
  const stamp = Buffer.from(line.padEnd(8 * Math.ceil(line.length / 8)));
  return {
    read() {
      const bytes = readPrivate(path);
      return bytes?.subarray(0, stamp.length).equals(stamp) ? bytes.subarray(stamp.length) : undefined;
    },
    write(content) {
      try {
        if (prepare()) writeAtomically(path, () => Buffer.concat([stamp, content()]));
      } catch {
        // A read-only directory, or a full disk.
      }
    },
  };
}

function readPrivate(path: string): Buffer | undefined {
  try {
    const descriptor = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
    try {
      return isPrivate(fstatSync(descriptor)) ? readFileSync(descriptor) : undefined;
    } finally {
      closeSync(descriptor);
    }
  } catch {
    return undefined;
  }
}

/** Flushed, because V8 does not notice damaged bytecode; synchronous, because the process may be exiting. */
function writeAtomically(path: string, content: () => Buffer): void {
  const temporary = `${path}.${process.pid}`;
  const descriptor = openSync(temporary, "wx", 0o600);
  try {
    writeFileSync(descriptor, content());
    fsyncSync(descriptor);
    renameSync(temporary, path);
  } finally {
    closeSync(descriptor);
    rmSync(temporary, { force: true });
  }
}
