/** @module Hashes files on the controller, and reads a file only once even if many hosts and phases need its hash. */
import { createHash } from "node:crypto";
import type { Stats } from "node:fs";
import { stat } from "node:fs/promises";
import { setImmediate } from "node:timers/promises";
import { checkAccess } from "../../platform/files/file-access-boundary.ts";
import { readChunksSync } from "../../platform/files/read-regular.ts";

/**
 * The minimum age, in milliseconds, of a file whose hash is kept. File timestamps are coarse, so a newer file could
 * change again without a new timestamp.
 */
const minCacheAgeMs = 2000;

const hashes = new Map<string, { readonly version: string; readonly sha256: Promise<string> }>();

/**
 * Returns the hexadecimal SHA-256 hash of a file. The result is reused while the file's inode, size and timestamps stay
 * the same.
 * @param stats the result of `stat`, if the caller already has it
 * @throws a file system error, or an error if `-untrusted` forbids reading the file
 */
export async function hashFile(path: string, stats?: Stats): Promise<string> {
  checkAccess(path, "read");
  const { dev, ino, size, mtimeMs, ctimeMs } = stats ?? (await stat(path));
  const version = `${dev} ${ino} ${size} ${mtimeMs} ${ctimeMs}`;
  const known = hashes.get(path);
  if (known?.version === version) return known.sha256;
  let isKept = Date.now() - ctimeMs > minCacheAgeMs;
  const entry = { version, sha256: readHash(path) };
  hashes.set(path, entry);
  try {
    return await entry.sha256;
  } catch (error) {
    isKept = false;
    throw error;
  } finally {
    if (!isKept && hashes.get(path) === entry) hashes.delete(path);
  }
}

/** The memory for all reads. Concurrent calls can share it, because each chunk is hashed as soon as it is read. */
const buffer = Buffer.allocUnsafeSlow(256 * 1024);

/** The number of chunks after which the event loop serves the connections. They take a few milliseconds. */
const chunksPerTurn = 16;

async function readHash(path: string): Promise<string> {
  const hash = createHash("sha256");
  let chunks = 0;
  for (const chunk of readChunksSync(path, buffer)) {
    hash.update(chunk);
    chunks++;
    if (chunks % chunksPerTurn === 0) await setImmediate();
  }
  return hash.digest("hex");
}
