/** @module Hashes files on the controller, and reads a file only once even if many hosts and phases need its hash. */
import { createHash } from "node:crypto";
import type { Stats } from "node:fs";
import { stat } from "node:fs/promises";
import { checkAccess } from "../../platform/files/file-access-boundary.ts";
import { readChunksSync, streamFile } from "../../platform/files/read-regular.ts";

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
  const entry = { version, sha256: readHash(path, size) };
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

/** A file that fits into this buffer is read synchronously, because a stream would cost more than the hash. */
const smallFileBuffer = Buffer.allocUnsafeSlow(256 * 1024);

async function readHash(path: string, size: number): Promise<string> {
  const hash = createHash("sha256");
  if (size <= smallFileBuffer.length)
    for (const chunk of readChunksSync(path, smallFileBuffer)) hash.update(chunk);
  else for await (const chunk of streamFile(path)) hash.update(chunk as Buffer);
  return hash.digest("hex");
}
